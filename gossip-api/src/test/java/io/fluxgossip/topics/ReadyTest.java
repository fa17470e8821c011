package io.fluxgossip.topics;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeClosedException;
import io.fluxgossip.model.Rights;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/**
 * Checks that a topic becomes ready soon after, but not before, the node holds the state that existed when it joined.
 */
class ReadyTest {

    private static final TopicSpec<String, String> SPEC = TopicSpec.of("t", Codec.utf8(), Codec.utf8());

    /** Number of keys. {@code -Dgossip.keys=20000 -Dgossip.restarts=50} runs a larger test than the build does. */
    private static final int KEYS = Integer.getInteger("gossip.keys", 3_000);

    private static final int RESTARTS = Integer.getInteger("gossip.restarts", SampleSize.of(5, 25));

    private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(3);

    /** Runs the cluster until the topic is ready, and returns the virtual time that this took. */
    private static Duration timeToReady(SimulatedCluster cluster, Topic<?, ?> topic) {
        AtomicReference<@Nullable Duration> at = new AtomicReference<>();
        Duration start = cluster.time();
        topic.ready().doOnSuccess(done -> at.set(cluster.time())).subscribe();
        cluster.runUntil(() -> at.get() != null);
        return Objects.requireNonNull(at.get()).minus(start);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 4, 20})
    void restartedNodeIsReadyOnceItHoldsExistingState(int nodes) {
        try (SimulatedCluster cluster = SimulatedCluster.of(nodes, 7)) {
            Topic<String, String> writing = cluster.topics(SPEC).get(0);
            for (int i = 0; i < KEYS; i++) {
                writing.put("k" + i, "v").block();
            }
            cluster.runUntilConverged();
            Duration longest = Duration.ZERO;
            for (int restart = 0; restart < RESTARTS; restart++) {
                cluster.crash("n2");
                cluster.advance(Duration.ofMillis(restart * 2_400L / Math.max(1, RESTARTS - 1)));
                writing.put("k" + restart, "v" + restart).block();
                cluster.advance(Duration.ofMillis(5));
                Map<String, String> there = new HashMap<>();
                writing.states().next().subscribe(state -> there.putAll(state.entries()));
                Topic<String, String> topic = cluster.restart("n2").topic(SPEC);
                Duration took = timeToReady(cluster, topic);
                assertThat(there).hasSize(KEYS);
                assertThat(there)
                        .allSatisfy((key, value) -> assertThat(topic.get(key)).isEqualTo(value));
                assertThat(took).isLessThan(Duration.ofSeconds(2));
                longest = took.compareTo(longest) > 0 ? took : longest;
            }
            System.err.printf("%d nodes, %d keys: ready after %s at most%n", nodes, KEYS, longest);
        }
    }

    @Test
    void aNodeThatIsAloneIsReadyAtOnce() {
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 7)) {
            assertThat(timeToReady(cluster, cluster.topics(SPEC).get(0))).isLessThan(Duration.ofMillis(100));
        }
    }

    @Test
    void nodeWithSilentSeedsIsReadyAfterJoinTimeout() {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 7, spec -> spec.joinWithin(JOIN_TIMEOUT))) {
            cluster.crash("n1");
            cluster.crash("n2");
            GossipNode node = cluster.restart("n1");
            List<Health.State> health = new ArrayList<>();
            node.health().map(Health::state).subscribe(health::add);
            assertThat(timeToReady(cluster, node.topic(SPEC))).isBetween(JOIN_TIMEOUT, JOIN_TIMEOUT.plusSeconds(2));
            assertThat(health).containsExactly(Health.State.JOINING, Health.State.UP);
        }
    }

    @Test
    void readyFailsIfNodeIsClosedFirst() {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 7)) {
            cluster.crash("n1");
            cluster.crash("n2");
            GossipNode node = cluster.restart("n1");
            node.topic(SPEC);
            AtomicReference<Throwable> failure = new AtomicReference<>();
            node.ready().subscribe(done -> {}, failure::set);
            node.dispose();
            cluster.advance(Duration.ofSeconds(1));
            assertThat(failure.get()).isInstanceOf(NodeClosedException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 20})
    void newNodesThatAreCutOffTogetherDuringTheirDownloadAreNotReady(int members) {
        try (SimulatedCluster cluster = SimulatedCluster.of(members, 1)) {
            Topic<String, String> writing = cluster.topics(SPEC).get(0);
            for (int i = 0; i < 300; i++) {
                writing.put("k" + i, "v".repeat(2_000)).block();
            }
            cluster.runUntilConverged();
            cluster.latency(Duration.ofMillis(50));
            Topic<String, String> topic = cluster.add("x").topic(SPEC);
            cluster.add("y").topic(SPEC);
            CompletableFuture<@Nullable Integer> keysWhenReady =
                    topic.ready().then(Mono.fromSupplier(topic::size)).toFuture();
            cluster.runUntil(() -> topic.size() > 0);

            cluster.partition("x", "y");
            cluster.advance(Duration.ofSeconds(3));
            cluster.heal();
            cluster.advance(Duration.ofSeconds(15));

            assertThat(keysWhenReady).isCompletedWithValue(300);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 40})
    @Tag("slow")
    void nodeThatStartsJustAfterACrashIsReadyInASecondWithWhatADistantHolderHolds(int members) {
        TopicSpec<String, String> spec =
                TopicSpec.of("late", Codec.utf8(), Codec.utf8()).mode(Mode.async(Duration.ofMinutes(10)));
        try (SimulatedCluster large = SimulatedCluster.of(members, 1)) {
            List<Topic<String, String>> holders = large.topics(spec);
            large.advance(Duration.ofSeconds(15));
            large.crash("n5");
            large.advance(Duration.ofSeconds(1));
            holders.subList(5, members)
                    .forEach(holder ->
                            holder.put("k" + holders.indexOf(holder), "v").subscribe());
            Topic<String, String> joined = large.add("n1-new").topic(spec);

            assertThat(large.runUntil(joined.ready().toFuture()::isDone)).isLessThan(Duration.ofMillis(1_500));
            assertThat(joined.size()).isEqualTo(members - 5);
        }
    }

    @Test
    void memberThatMayOnlyReadAndHoldsMoreIsNotWaitedFor() {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1, node -> node.rights(Rights.readOnly("n2"::equals)))) {
            cluster.topics(SPEC).get(0).put("k", "v").subscribe();
            cluster.runUntilConverged();
            cluster.crash("n1");

            assertThat(timeToReady(cluster, cluster.restart("n1").topic(SPEC))).isLessThan(Duration.ofSeconds(2));
        }
    }
}
