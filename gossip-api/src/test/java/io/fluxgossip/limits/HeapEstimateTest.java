package io.fluxgossip.limits;

import static java.time.Duration.ofHours;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.MergingSpec;
import io.fluxgossip.Put;
import io.fluxgossip.ReadableTopic;
import io.fluxgossip.ReplicatedTopic;
import io.fluxgossip.SetTopic;
import io.fluxgossip.SiblingsTopic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.ChildJvm;
import io.fluxgossip.fixtures.TestNodes;
import io.fluxgossip.node.topic.LocalTopic;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * The heap budget counts within 20 % of the heap that each kind of topic really takes, with and without a subscriber.
 * It counts at least the heap of events, and up to five times that of tiny ones, which are packed.
 * Each collector is measured in a process of its own.
 */
@Tag("long")
@Tag("virtual-time")
class HeapEstimateTest {

    private static final int SMALL_VALUES = 20_000;

    /** Total size of the large values of one measurement. It must be many times a page of ZGC, which has 2 MB. */
    private static final int LARGE_KILOBYTES = 24_000;

    private static final int WARM_UP_VALUES = 1_000;

    /** The replica of the last measurement, which threads may refer to for a moment after its node is closed. */
    private static WeakReference<Object> previous = new WeakReference<>(null);

    @ParameterizedTest
    @ValueSource(strings = {"Serial", "G1", "Z"})
    void estimateIsWithinAFifthOfTheRealHeap(String collector) throws IOException, InterruptedException {

        Process process = ChildJvm.of(
                        getClass(),
                        List.of("-Xmx256m", "-XX:+Use" + collector + "GC", "-XX:MarkSweepDeadRatio=0", "-XX:-UseTLAB"))
                .redirectErrorStream(true)
                .start();
        List<String> lines = process.inputReader()
                .lines()
                .filter(line -> line.startsWith("ratio"))
                .toList();
        lines.forEach(line -> System.err.println(collector + " " + line));

        assertThat(process.waitFor()).isZero();
        assertThat(lines)
                .hasSize(28)
                .allSatisfy(line -> assertThat(Integer.parseInt(line.split(" ", -1)[1]))
                        .as(line)
                        .isBetween(line.endsWith("events") ? 100 : 80, line.endsWith("tiny-events") ? 500 : 120));
    }

    public static void main(String[] arguments) {
        TopicSpec<String, String> spec = TopicSpec.of("t", Codec.utf8(), Codec.utf8());
        String text = "v".repeat(500);
        measure("warm-up", WARM_UP_VALUES, node -> node.topic(spec), (topic, i) -> topic.put("k" + i, "v"));
        measure("plain", SMALL_VALUES, node -> node.topic(spec), (topic, i) -> topic.put("user-" + i, "v"));
        measure(
                "expiring",
                SMALL_VALUES,
                node -> node.topic(spec),
                (topic, i) -> topic.put("user-" + i, "v", Put.expiring(ofHours(1))));
        measure(
                "owned",
                SMALL_VALUES,
                node -> node.topic(spec),
                (topic, i) -> topic.put("user-" + i, text, Put.owned()));
        measure(
                "short-owned",
                SMALL_VALUES,
                node -> node.topic(spec),
                (topic, i) -> topic.put("user-" + i, "v", Put.owned()));
        for (int kilobytes : List.of(200, 530, 900)) {
            measure(
                    kilobytes + "kB",
                    LARGE_KILOBYTES / kilobytes,
                    node -> node.topic(spec.maxEntryBytes(950_000)),
                    (topic, i) -> topic.put("k" + i, "v".repeat(kilobytes * 1_000)));
        }
        measure(
                "counters",
                SMALL_VALUES,
                node -> node.topic(TopicSpec.counter("t", Codec.utf8())),
                (topic, i) -> topic.add("user-" + i, 1));
        MergingSpec<SetTopic<String, String>> sets = TopicSpec.set("t", Codec.utf8(), Codec.utf8());
        measure("small-sets", SMALL_VALUES, node -> node.topic(sets), (topic, i) -> topic.add("user-" + i, "v"));
        measure(
                "large-sets",
                SMALL_VALUES,
                node -> node.topic(sets),
                (topic, i) -> topic.add("room-" + i % 200, "user-" + i));
        MergingSpec<SiblingsTopic<String, String>> siblings = TopicSpec.siblings("t", Codec.utf8(), Codec.utf8());
        measure("siblings", SMALL_VALUES, node -> node.topic(siblings), (topic, i) -> topic.put("user-" + i, "v"));
        measure(
                "long-siblings",
                SMALL_VALUES,
                node -> node.topic(siblings),
                (topic, i) -> topic.put("user-" + i, text));
        measure(
                "tiny-events",
                SMALL_VALUES,
                node -> node.topic(TopicSpec.events("t", Codec.utf8())),
                (topic, i) -> topic.publish("v"));
        for (int bytes : List.of(1_500, 4_000, 5_000)) {
            measure(
                    bytes + "B-events",
                    SMALL_VALUES / 2,
                    node -> node.topic(TopicSpec.events("t", Codec.utf8())),
                    (topic, i) -> topic.publish("v".repeat(bytes)));
        }
    }

    /** Prints the estimate in percent of the real heap, before and after a subscriber has received all values. */
    private static <T extends ReplicatedTopic> void measure(
            String kind, int count, Function<GossipNode, T> open, BiFunction<T, Integer, Mono<?>> write) {
        for (int attempt = 0; attempt < 100 && previous.get() != null; attempt++) {
            System.gc();
        }
        try (GossipNode node = TestNodes.start(Schedulers.boundedElastic())) {
            T topic = open.apply(node);
            LongSupplier heap = count < WARM_UP_VALUES ? LiveHeap::used : LiveHeap::bytes;
            long before = heap.getAsLong();
            IntStream.range(0, count).forEach(i -> write.apply(topic, i).block());
            LocalTopic<?, ?> local = (LocalTopic<?, ?>) topic;
            previous = new WeakReference<>(local.replica());
            long estimate = local.replica().capacity().occupancy().heapBytes();
            String label = kind.equals("warm-up") ? "ignored " : "ratio ";
            System.out.println(label + 100 * estimate / (heap.getAsLong() - before) + " % " + kind);
            if (topic instanceof ReadableTopic<?, ?> readable) {
                CompletableFuture<Void> caughtUp = new CompletableFuture<>();
                readable.changes().ofType(Change.CaughtUp.class).subscribe(marker -> caughtUp.complete(null));
                caughtUp.join();
                System.out.println(
                        label + 100 * estimate / (heap.getAsLong() - before) + " % " + kind + ", subscribed");
            }
        }
    }
}
