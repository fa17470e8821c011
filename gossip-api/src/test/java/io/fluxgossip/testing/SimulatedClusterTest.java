package io.fluxgossip.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.MemberEvent;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.TestNodes;
import io.fluxgossip.model.Detection;
import io.fluxgossip.model.Mode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/** The test kit injects faults, advances virtual time, and gives the same run for the same seed. */
class SimulatedClusterTest {

    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final TopicSpec<String, String> FLAGS = TopicSpec.of("flags", Codec.utf8(), Codec.utf8());

    private static void put(Topic<String, String> topic, String key, String value) {
        Objects.requireNonNull(topic.put(key, value).block());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void writesOnBothSidesOfAPartitionConvergeAfterHealing(boolean sync) {
        try (SimulatedCluster cluster = SimulatedCluster.of(5, 42)) {
            List<Topic<String, String>> flags = cluster.topics(FLAGS.mode(sync ? Mode.sync() : Mode.async(SECOND)));
            cluster.advance(SECOND);
            cluster.partition("n1", "n2");
            put(flags.get(0), "a", "left");
            put(flags.get(4), "b", "right");
            cluster.advance(Duration.ofSeconds(5));
            assertThat(flags.get(1).get("a")).isEqualTo("left");
            assertThat(flags.get(3).get("a")).isNull();
            cluster.heal();
            assertThat(cluster.runUntilConverged()).isLessThan(Duration.ofMinutes(1));
            assertThat(flags).allSatisfy(topic -> {
                assertThat(topic.get("a")).isEqualTo("left");
                assertThat(topic.get("b")).isEqualTo("right");
            });
        }
    }

    @Test
    void crashedNodeIsDetectedAndCatchesUpAfterRestart() {
        try (SimulatedCluster cluster = SimulatedCluster.of(3, 1)) {
            List<String> events = new ArrayList<>();
            List<Topic<String, String>> flags = cluster.topics(FLAGS);
            cluster.node("n1").members().subscribe(event -> events.add(event.toString()));
            put(flags.get(2), "k", "v");
            cluster.runUntilConverged();
            cluster.crash("n3");
            assertThat(cluster.nodes()).hasSize(2);
            cluster.advance(Duration.ofSeconds(30));
            assertThat(events).anyMatch(event -> event.startsWith("Failed") && event.contains("n3"));
            assertThatThrownBy(() -> cluster.restart("n2")).hasMessageContaining("n2 is up");

            Topic<String, String> restarted = cluster.restart("n3").topic(FLAGS);
            assertThat(restarted.get("k")).isNull();
            cluster.runUntilConverged();
            assertThat(restarted.get("k")).isEqualTo("v");
        }
    }

    @Test
    void pausedNodeReceivesUpdateAfterThePause() {
        try (SimulatedCluster cluster = SimulatedCluster.of(3, 1)) {
            List<Topic<String, String>> flags = cluster.topics(FLAGS);
            cluster.advance(SECOND);
            cluster.pause("n3", Duration.ofSeconds(2));
            put(flags.get(0), "k", "v");
            cluster.advance(SECOND);
            assertThat(flags.get(1).get("k")).isEqualTo("v");
            assertThat(flags.get(2).get("k")).isNull();
            cluster.advance(Duration.ofSeconds(2));
            assertThat(flags.get(2).get("k")).isEqualTo("v");
        }
    }

    @Test
    void sameSeedGivesTheSameRun() {
        assertThat(changesOfARun(7)).isEqualTo(changesOfARun(7)).isNotEqualTo(changesOfARun(8));
    }

    private static List<String> changesOfARun(long seed) {
        List<String> seen = new ArrayList<>();
        try (SimulatedCluster cluster =
                SimulatedCluster.of(4, seed).loss(0.3).latency(Duration.ofMillis(1), Duration.ofMillis(200))) {
            List<Topic<String, String>> flags = cluster.topics(FLAGS);
            flags.get(3).changes().subscribe(change -> seen.add(cluster.time() + " " + change.getClass()));
            for (int i = 0; i < 20; i++) {
                put(flags.get(i % 3), "k" + i, "v");
                cluster.advance(Duration.ofMillis(100));
            }
            cluster.runUntilConverged();
        }
        return seen;
    }

    @Test
    void convergenceTimeoutNamesTheDifferingNodesAndTopic() {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
            List<Topic<String, String>> flags = cluster.topics(FLAGS);
            cluster.partition("n1");
            put(flags.get(0), "k", "v");
            assertThatThrownBy(cluster::runUntilConverged)
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageMatching(
                            "node n1@.* and node n2@.* differ in topic 'flags' after PT10M of virtual time");
        }
    }

    @Test
    void badArgumentsAreRefused() {
        assertThatThrownBy(() -> SimulatedCluster.of(0, 1)).hasMessageContaining("1 node or more, was 0");
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1)) {
            assertThatThrownBy(() -> cluster.node("n9")).hasMessageContaining("no node is called 'n9'; there are [n1]");
            assertThatThrownBy(() -> cluster.partition("n9")).hasMessageContaining("no node is called 'n9'");
            assertThatThrownBy(() -> cluster.loss(2)).hasMessageContaining("loss must be 0 to 1");
        }
    }

    @Test
    void maximumLifetimeDoesNotStallVirtualTime() {
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1)) {
            Topic<String, String> flags = cluster.topics(FLAGS).get(0);
            Objects.requireNonNull(flags.put("k", "v", Put.expiring(Duration.ofMillis(Long.MAX_VALUE)))
                    .block());
            cluster.advance(SECOND);
            assertThat(flags.get("k")).isEqualTo("v");
        }
    }

    @Test
    void convergenceIncludesTheOwnedValuesOfANodeThatHasReturned() {
        try (SimulatedCluster cluster = SimulatedCluster.of(3, 1)) {
            List<Topic<String, String>> flags = cluster.topics(FLAGS);
            flags.get(0).put("k", "v", Put.owned()).block();
            cluster.runUntilConverged();
            cluster.partition("n1");
            cluster.advance(Duration.ofMinutes(1));
            assertThat(cluster.runUntilConverged()).isZero();

            cluster.heal();
            cluster.runUntilConverged();

            assertThat(flags).allMatch(topic -> topic.containsKey("k"));
        }
    }

    @Test
    void writeOfAStrictNodeWithinConcatMapAdvancesTimeOnlyUntilTheCheck() {
        try (SimulatedCluster strict = SimulatedCluster.of(2, 1, NodeSpec::strict)) {
            strict.topics(TestNodes.SPEC).get(0).put("k", "v").block();
            Topic<String, String> unchecked = strict.add("new").topic(TestNodes.SPEC);
            Duration start = strict.time();

            Flux.range(0, 3).concatMap(key -> unchecked.put("k" + key, "v")).subscribe();

            assertThat(unchecked.size()).isEqualTo(4);
            assertThat(strict.time().minus(start)).isLessThan(Duration.ofSeconds(1));
        }
    }

    @Test
    void pausedNodeSendsItsWritesOnlyAfterThePause() {
        try (SimulatedCluster two = SimulatedCluster.of(2, 1)) {
            List<Topic<String, String>> copies = two.topics(TopicSpec.of("t", Codec.utf8(), Codec.utf8()));
            two.advance(Duration.ofSeconds(1));
            two.pause("n1", Duration.ofSeconds(3));
            copies.get(0).put("k", "v").subscribe();

            two.advance(Duration.ofSeconds(2));
            assertThat(copies.get(1).get("k")).isNull();
            two.advance(Duration.ofSeconds(2));
            assertThat(copies.get(1).get("k")).isEqualTo("v");
        }
    }

    @Test
    void pauseOfAllNodesDoesNotDelayDetectionByHeartbeats() {
        try (SimulatedCluster three = SimulatedCluster.of(3, 1, node -> node.detection(Detection.heartbeats()))) {
            three.advance(Duration.ofMinutes(1));
            List.of("n1", "n2", "n3").forEach(name -> three.pause(name, Duration.ofHours(8)));
            three.advance(Duration.ofHours(8).plusSeconds(20));
            CompletableFuture<?> failed = three.node("n1")
                    .members()
                    .ofType(MemberEvent.Failed.class)
                    .next()
                    .toFuture();

            three.cutSilently(List.of("n3"), List.of("n1", "n2"));

            assertThat(three.runUntil(failed::isDone)).isBetween(Duration.ofSeconds(10), Duration.ofSeconds(45));
        }
    }
}
