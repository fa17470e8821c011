package io.fluxgossip.limits;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.EventSpec;
import io.fluxgossip.EventTopic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.ChildJvm;
import io.fluxgossip.fixtures.Internals;
import io.fluxgossip.fixtures.PrivateFields;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.internal.Hashing;
import io.fluxgossip.protocol.event.EventKey;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.store.EntryRules;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.testing.SimulatedCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Flux;

/** Kept events are few objects, and take their charged heap or less. Each case has a process of its own. */
@Tag("long")
@Tag("virtual-time")
class EventHeapTest {

    private static final EventSpec<String> TICKS = TopicSpec.events("ticks", Codec.utf8());
    private static final String KILOBYTE = "x".repeat(1_000);

    /** The most by which a packed event takes less than the fixed part of its charge and its key. */
    private static final int MAX_SAVED_BYTES = 170;

    /** The timers and publishing times of a sender that publishes once a second, which are not charged. */
    private static final int SENDER_BYTES = 10_000;

    @ParameterizedTest
    @CsvSource({
        "objects, Serial, 256",
        "chunks, Serial, 256",
        "gap, Serial, 256",
        "orders, Serial, 256",
        "steady, Serial, 256",
        "restamped, Serial, 256",
        "bursts, G1, 128",
        "full, Z, 128",
        "full, G1, 128",
        "full, Z, 512",
        "full, G1, 512"
    })
    void heapStaysWithinItsBound(String name, String collector, int megabytes)
            throws IOException, InterruptedException {
        List<String> options =
                List.of("-Xmx" + megabytes + "m", "-XX:+Use" + collector + "GC", "-XX:MarkSweepDeadRatio=0");
        Process process =
                ChildJvm.of(getClass(), options, name).redirectErrorStream(true).start();
        List<String> output = process.inputReader().lines().toList();

        assertThat(process.waitFor()).as("%s", output).isZero();
    }

    public static void main(String[] arguments) {
        try (SimulatedCluster cluster = SimulatedCluster.of(
                1, 1, node -> node.heapBudget(Runtime.getRuntime().maxMemory() * 2 / 3))) {
            switch (arguments[0]) {
                case "objects" -> busySenderTakesFewObjects(cluster);
                case "chunks" -> largeEventsFillChunksThatG1DoesNotCopy(cluster);
                case "gap" -> eventsBehindAGapAreKeptOnce(cluster);
                case "orders" -> noOrderOfArrivalExceedsTheCharge();
                case "steady" -> noSizeExceedsTheCharge(cluster);
                case "restamped" -> restampedEventsAreKeptOnce(cluster);
                case "bursts" -> expiredBurstsFreeTheirHeap(cluster);
                case "full" -> fullTopicsFitTheHeap(cluster);
                default -> throw new IllegalArgumentException(arguments[0]);
            }
        }
    }

    private static List<EventTopic<String>> open(SimulatedCluster cluster, int count) {
        List<EventTopic<String>> topics = IntStream.range(0, count)
                .mapToObj(number -> cluster.node("n1").topic(TopicSpec.events("t" + number, Codec.utf8())))
                .toList();
        // This fills the structures of a fixed size.
        publish(cluster, topics, 1, 1_100, number -> "");
        cluster.advance(ofSeconds(40));
        return topics;
    }

    private static void publish(
            SimulatedCluster cluster,
            List<EventTopic<String>> topics,
            int seconds,
            int rate,
            Function<Integer, String> payloads) {
        for (int second = 0; second < seconds; second++) {
            Flux<String> events = Flux.range(second * rate, rate).map(payloads);
            topics.forEach(topic -> topic.publishAll(events).block());
            cluster.advance(ofSeconds(1));
        }
    }

    /** The topics must be on different nodes, since each reports the budget of its whole node. */
    private static double chargeOf(List<EventTopic<String>> topics) {
        return topics.stream().mapToDouble(EventHeapTest::chargeOfNode).sum();
    }

    private static double chargeOfNode(EventTopic<String> topic) {
        return Internals.replicaOf(topic).capacity().occupancy().heapBytes();
    }

    private static void busySenderTakesFewObjects(SimulatedCluster cluster) {
        List<EventTopic<String>> topics = open(cluster, 1);
        long before = LiveHeap.objects();
        publish(cluster, topics, 10, 10_000, String::valueOf);
        assertThat(LiveHeap.objects() - before).isLessThan(topics.get(0).size() / 4);
    }

    private static void largeEventsFillChunksThatG1DoesNotCopy(SimulatedCluster cluster) {
        List<EventTopic<String>> topics = open(cluster, 1);
        publish(cluster, topics, 60, 600, number -> KILOBYTE.repeat(3));
        Map<?, ?> chunks = (Map<?, ?>)
                PrivateFields.read(Internals.replicaOf(topics.get(0)).packedEvents(), "chunks");
        assertThat(chunks.size())
                .as("chunks of 2 MiB have 690 events")
                .isBetween(1, topics.get(0).size() / 200);
    }

    private static void eventsBehindAGapAreKeptOnce(SimulatedCluster cluster) {
        List<Integer> received = new ArrayList<>();
        cluster.add("n2").topic(TICKS).payloads().subscribe(payload -> received.add(payload.length()));
        List<EventTopic<String>> topics = cluster.topics(TICKS);
        publish(cluster, topics.subList(0, 1), 5, 1, number -> "");
        long before = LiveHeap.bytes();
        cluster.loss(1);
        topics.get(0).publish("lost").block();
        cluster.advance(ofMillis(5));
        cluster.loss(0).cutSilently("n2", "n1");
        for (int batch = 0; batch < 1_000; batch++) {
            topics.get(0).publishAll(Flux.just(KILOBYTE).repeat(19)).block();
            cluster.advance(ofMillis(1));
        }
        assertThat(topics.get(1).size() - received.size()).isGreaterThan(19_000);
        assertThat((LiveHeap.bytes() - before) / chargeOf(topics)).isLessThan(1.1);
        cluster.heal();
        cluster.advance(ofSeconds(10));
        assertThat(received).hasSize(20_006).isSorted();
    }

    private static void noOrderOfArrivalExceedsTheCharge() {
        List<Comparator<Integer>> orders = List.of(
                Comparator.naturalOrder(),
                Comparator.reverseOrder(),
                Comparator.comparingInt(index -> -index / 4),
                Comparator.comparingLong(index -> Hashing.mix(index)));
        for (Comparator<Integer> order : orders) {
            for (int count : List.of(1, 200)) {
                List<NodeId> senders = IntStream.rangeClosed(1, count)
                        .mapToObj(segment -> new NodeId("sender", segment))
                        .toList();
                Replica replica = Replica.empty(TopicConfig.of("ticks"), new NodeId("self", 1), EntryRules.EVENTS);
                long before = LiveHeap.bytes();
                IntStream.range(0, 60_000).boxed().sorted(order).forEach(index -> {
                    NodeId sender = senders.get(index % count);
                    long number = index / count + 1L;
                    Entry event = new Entry(
                            EventKey.of(EventKey.prefixOf(sender), number),
                            Bytes.wrap(new byte[64]),
                            new Version(number, sender),
                            1_000);
                    replica.apply(
                            new Segment(sender, number - 1, number, List.of(event)), Long.MAX_VALUE, new ArrayList<>());
                });
                long chargePerEvent = 182 + replica.bytes() / 60_000;
                assertThat((LiveHeap.bytes() - before) / 60_000.0).isLessThan(1.1 * chargePerEvent);
                assertThat(replica.size()).isEqualTo(60_000);
                replica.checkConsistency();
            }
        }
    }

    /** Events a second, and their sizes. One in a hundred has the rare size. */
    private record Shape(int rate, int usualBytes, int rareBytes) {}

    private static void noSizeExceedsTheCharge(SimulatedCluster cluster) {
        List<EventTopic<String>> topics = open(cluster, 10);
        // This also loads the classes of the assertion below, which take 80 kB of heap.
        assertThat(chargeOfNode(topics.get(0))).as("%s", "charge at the start").isBetween(0.0, 1_000.0);
        long before = LiveHeap.bytes();
        for (Shape shape : List.of(
                new Shape(10, 3_000, 3_000),
                new Shape(70, 20, 4_000),
                new Shape(70, 20, 9_000),
                new Shape(10, 500, 500),
                new Shape(20, 4_000, 4_000),
                new Shape(50, 20, 20),
                new Shape(50, 100, 100),
                new Shape(50, 250, 250),
                new Shape(50, 1_000, 1_000),
                new Shape(100, 2_000, 2_000),
                new Shape(9, 100, 100),
                new Shape(5, 100, 100))) {
            for (int seconds : List.of(70, 7, 7)) {
                publish(
                        cluster,
                        topics,
                        seconds,
                        shape.rate,
                        number -> "x".repeat(number % 100 == 0 ? shape.rareBytes : shape.usualBytes));
                double heap = (double) (LiveHeap.bytes() - before);
                long events = topics.stream().mapToLong(EventTopic::size).sum();
                double charge = chargeOfNode(topics.get(0));
                assertThat(heap)
                        .as("%s", shape)
                        .isBetween(charge / 1.1 - events * MAX_SAVED_BYTES, charge + topics.size() * SENDER_BYTES);
            }
        }
    }

    private static void restampedEventsAreKeptOnce(SimulatedCluster cluster) {
        List<EventTopic<String>> topics = cluster.topics(TICKS.keep(ofMinutes(30)));
        cluster.add("n2");
        cluster.setClock("n1", ofMinutes(10));
        cluster.setClock("n2", ofMinutes(10));
        cluster.advance(ofMinutes(1));
        long before = LiveHeap.bytes();
        publish(cluster, topics, 1, 20_000, number -> KILOBYTE);
        NodeId writer = Internals.replicaOf(topics.get(0)).writer();
        cluster.setClock("n1", Duration.ZERO);
        cluster.setClock("n2", Duration.ZERO);
        publish(cluster, topics, 60, 1, number -> "");
        assertThat(Internals.replicaOf(topics.get(0)).writer()).isNotEqualTo(writer);
        assertThat(topics.get(0).size()).isEqualTo(20_060);
        assertThat((LiveHeap.bytes() - before) / chargeOf(topics)).isLessThan(1.2);
    }

    private static void expiredBurstsFreeTheirHeap(SimulatedCluster cluster) {
        List<EventTopic<String>> topics = open(cluster, 60);
        publish(cluster, topics, 35, 10, String::valueOf);
        long before = LiveHeap.bytes();
        for (EventTopic<String> topic : topics) {
            publish(cluster, List.of(topic), 1, 25_000, number -> KILOBYTE);
            publish(cluster, topics, 31, 10, String::valueOf);
        }
        publish(cluster, topics, 65, 10, String::valueOf);
        assertThat(LiveHeap.bytes() - before).isLessThan(5_000_000);
    }

    private static void fullTopicsFitTheHeap(SimulatedCluster cluster) {
        List<EventTopic<String>> topics = open(cluster, 2);
        long before = LiveHeap.used();
        // Events may take 7/16 of the budget. Each of two topics keeps them for 30 s, and is charged 1.2 kB for one.
        int rate = (int) Math.min(2_000, Runtime.getRuntime().maxMemory() * 2 / 3 * 7 / 16 / 2 / 32 / 1_200);
        for (int seconds : List.of(60, 13, 13, 13)) {
            publish(cluster, topics, seconds, rate, number -> KILOBYTE);
            assertThat((LiveHeap.used() - before) / chargeOfNode(topics.get(0))).isBetween(0.8, 1.1);
        }
    }
}
