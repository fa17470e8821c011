package io.fluxgossip.limits;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Internals;
import io.fluxgossip.fixtures.PrivateFields;
import io.fluxgossip.fixtures.SlowSlices;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.simulation.MessageTally;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/** Repairs between two members on which each slice of a sketch takes time, as on a very busy machine. */
@Tag("virtual-time")
class LongRepairsTest {

    private static final long SLICE_MILLIS = 500;

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(1, 1).latency(ofMillis(2));

    private final MessageTally tally = new MessageTally(message -> 1);

    LongRepairsTest() {
        for (String name : List.of("holder", "lacking")) {
            cluster.add(name, node -> node.timers(new SlowSlices(cluster.scheduler(), SLICE_MILLIS)));
        }
        cluster.hooks().onMessage(tally);
    }

    private Topic<String, String> open(String node, String topic) {
        return cluster.node(node)
                .topic(TopicSpec.of(topic, Codec.utf8(), Codec.utf8()).maxKeys(200_000));
    }

    private void fill(String topic, int keys) {
        open("holder", topic)
                .putAll(Flux.range(0, keys).map(key -> Map.entry("item-" + key, "12.50")))
                .block();
    }

    /** Fills topics on both members, and then removes a write from one that its digest goes on covering. */
    private List<Topic<String, String>> diverged(int topics, int keys) {
        List<Topic<String, String>> lacking = IntStream.range(0, topics)
                .mapToObj(number -> open("lacking", "t" + number))
                .toList();
        lacking.forEach(topic -> fill(topic.name(), keys));
        cluster.runUntilConverged();
        for (Topic<String, String> topic : lacking) {
            Replica replica = Internals.replicaOf(topic);
            replica.discard(
                    Objects.requireNonNull(replica.get(Bytes.utf8("item-7"))).version());
        }
        return lacking;
    }

    @Test
    void walksThatOutlastTheTimeoutOfOtherStreamsRepairWithTheFirstSketch() {
        Topic<String, String> lacking = diverged(1, 100_000).get(0);

        Duration untilRepair = cluster.runUntil(() -> lacking.containsKey("item-7"));

        assertThat(untilRepair).isBetween(ofSeconds(20), ofSeconds(60));
        assertThat(tally.messages(Message.StateSketchRequest.class))
                .as("one of each member")
                .isLessThanOrEqualTo(2);
    }

    @Test
    @Tag("slow")
    void sketchesOfManyTopicsLeaveAStreamToATopicThatIsOpened() {
        fill("further", 10_000);
        diverged(10, 10_000);
        cluster.runUntil(() -> tally.messages(Message.StateSketchRequest.class) >= 16);

        Topic<String, String> further = open("lacking", "further");

        assertThat(cluster.runUntil(() -> further.size() == 10_000)).isLessThan(ofMillis(SLICE_MILLIS));
    }

    @ParameterizedTest
    @ValueSource(strings = {"repair", "crash", "connection", "topic"})
    @Tag("long")
    void snapshotsAreReleasedHoweverTheSketchEnds(String end) {
        Topic<String, String> lacking = diverged(1, 20_000).get(0);
        Replica ofHolder = Internals.replicaOf(open("holder", "t0"));
        cluster.runUntil(() -> openSnapshots(ofHolder) == 2);

        switch (end) {
            case "crash" -> cluster.crash("lacking");
            case "connection" -> cluster.partition("lacking");
            case "topic" -> lacking.leave().subscribe();
            default -> cluster.runUntil(() -> lacking.containsKey("item-7"));
        }
        cluster.advance(ofSeconds(20));

        assertThat(openSnapshots(ofHolder)).isZero();
    }

    private static int openSnapshots(Replica replica) {
        return replica.histories().values().stream()
                .mapToInt(history -> ((List<?>) PrivateFields.read(history, "snapshots")).size())
                .sum();
    }
}
