package io.fluxgossip.benchmarks.storm;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.EventTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Put;
import io.fluxgossip.ReadableTopic;
import io.fluxgossip.ReplicatedTopic;
import io.fluxgossip.SetTopic;
import io.fluxgossip.SiblingsTopic;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.benchmarks.jvm.RetainedHeap;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.store.Capacity;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Mono;

/**
 * Compares what a topic charges to the heap budget with the heap that its entries really add to a node. The budget
 * leaves out what an empty topic takes, so that has a bound of its own.
 */
@Tag("long")
@Tag("virtual-time")
class AgedHeapEstimateTest {

    private static final int KEYS = 300;

    /** An event topic also has a buffer of fixed size, which is not charged. */
    private static final int EVENTS = 5_000;

    private static final int MAX_EMPTY_TOPIC_BYTES = 26_000;

    /** What is written. */
    enum Kind {
        VALUES,
        EXPIRING,
        EVENTS,
        COUNTERS,
        SETS,
        ONE_SET,
        SIBLINGS
    }

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(1, 1);

    private static ReplicatedTopic open(GossipNode node, Kind kind, String name) {
        Duration ttl = Duration.ofSeconds(20);
        return switch (kind) {
            case VALUES, EXPIRING ->
                node.topic(TopicSpec.of(name, Codec.utf8(), Codec.utf8()).tombstoneTtl(ttl));
            case EVENTS -> node.topic(TopicSpec.events(name, Codec.utf8()).keep(Duration.ofHours(1)));
            case COUNTERS -> node.topic(TopicSpec.counter(name, Codec.utf8()).tombstoneTtl(ttl));
            case SETS, ONE_SET ->
                node.topic(TopicSpec.set(name, Codec.utf8(), Codec.utf8()).tombstoneTtl(ttl));
            case SIBLINGS ->
                node.topic(TopicSpec.siblings(name, Codec.utf8(), Codec.utf8()).tombstoneTtl(ttl));
        };
    }

    @SuppressWarnings("unchecked")
    private static Mono<Version> write(ReplicatedTopic topic, Kind kind, String key, String value) {
        return switch (kind) {
            case VALUES -> ((Topic<String, String>) topic).put(key, value);
            case EXPIRING -> ((Topic<String, String>) topic).put(key, value, Put.expiring(Duration.ofHours(1)));
            case EVENTS -> ((EventTopic<String>) topic).publish(value);
            case COUNTERS -> ((CounterTopic<String>) topic).add(key, 1);
            case SETS -> ((SetTopic<String, String>) topic).add(key, value);
            case ONE_SET -> ((SetTopic<String, String>) topic).add("all", key + value);
            case SIBLINGS -> ((SiblingsTopic<String, String>) topic).put(key, value);
        };
    }

    private GossipNode start(String name, Kind kind) {
        GossipNode node = cluster.add(name);
        open(node, kind, "t");
        cluster.runUntil(node.ready().toFuture()::isDone);
        return node;
    }

    @ParameterizedTest(name = "{0} of {1} B, {2} writers, {3} replacements")
    @CsvSource({
        "VALUES, 8, 1, 0",
        "VALUES, 500, 1, 5",
        "EXPIRING, 8, 1, 0",
        "EVENTS, 8, 1, 0",
        "EVENTS, 500, 1, 2",
        "COUNTERS, 0, 1, 0",
        "COUNTERS, 0, 6, 0",
        "COUNTERS, 0, 1, 5",
        "COUNTERS, 0, 1, 40",
        "SETS, 8, 1, 0",
        "SETS, 500, 1, 0",
        "SETS, 8, 4, 0",
        "SETS, 8, 1, 16",
        "ONE_SET, 8, 1, 0",
        "ONE_SET, 8, 1, 16",
        "SIBLINGS, 8, 1, 0",
        "SIBLINGS, 8, 4, 0",
        "SIBLINGS, 500, 1, 0",
        "SIBLINGS, 8, 1, 16"
    })
    void estimateIsWithinAFifthOfTheRealHeap(Kind kind, int valueBytes, int writers, int replacements) {
        open(cluster.node("n1"), kind, "t");
        open(cluster.node("n1"), kind, "empty");
        List<GossipNode> running = List.of();
        for (int round = 0; round <= replacements; round++) {
            running.forEach(node -> cluster.runUntil(node.leave().toFuture()::isDone));
            String prefix = "w" + round + "-";
            running = IntStream.range(0, writers)
                    .mapToObj(i -> start(prefix + i, kind))
                    .toList();
            for (GossipNode node : running) {
                ReplicatedTopic topic = open(node, kind, "t");
                for (int key = 0; key < (kind == Kind.EVENTS ? EVENTS : KEYS); key++) {
                    write(topic, kind, "key-" + key, "v".repeat(valueBytes)).subscribe();
                }
            }
            cluster.advance(Duration.ofSeconds(10));
        }
        cluster.advance(Duration.ofMinutes(15));
        GossipNode reader = cluster.add("reader", node -> node.heapBudget(1L << 30));
        cluster.advance(Duration.ofMinutes(1));
        long withoutTopics = RetainedHeap.bytesOf(reader);
        open(reader, kind, "empty");
        cluster.advance(Duration.ofMinutes(1));
        long emptyTopic = RetainedHeap.bytesOf(reader) - withoutTopics;
        long withoutEntries = withoutTopics + 2 * emptyTopic;

        ReplicatedTopic topic = open(reader, kind, "t");
        cluster.advance(Duration.ofMinutes(1));
        double unread = RetainedHeap.bytesOf(reader) - withoutEntries;
        if (topic instanceof ReadableTopic<?, ?> readable) {
            assertThat(readable.snapshot()).isNotEmpty();
        }
        double read = RetainedHeap.bytesOf(reader) - withoutEntries;

        long[] charged = {0};
        RetainedHeap.forEach(reader, object -> {
            if (object instanceof Capacity capacity) {
                charged[0] = Math.max(charged[0], capacity.occupancy().heapBytes());
            }
        });

        assertThat(emptyTopic).isLessThan(MAX_EMPTY_TOPIC_BYTES);
        // A packed event takes its value and at least 40 B, and is charged 1.1 times its value and key, and 180 B.
        double maxRatio = kind == Kind.EVENTS ? 1.1 * (valueBytes + 210) / (valueBytes + 40) : 1.2;
        assertThat(List.of(charged[0] / unread, charged[0] / read))
                .allSatisfy(ratio -> assertThat(ratio).isBetween(0.8, Math.max(1.2, maxRatio)));
    }
}
