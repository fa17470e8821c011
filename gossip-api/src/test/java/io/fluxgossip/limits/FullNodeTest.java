package io.fluxgossip.limits;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.fluxgossip.Codec;
import io.fluxgossip.EventTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.TestNodes;
import io.fluxgossip.model.GossipException;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Reconciliation;
import io.fluxgossip.model.Topology;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.WriteRefusedException;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A node that refuses entries for lack of room does not become ready without them, and causes no loss on others. */
@Tag("virtual-time")
class FullNodeTest {

    private static final TopicSpec<String, String> SPEC = TopicSpec.of("t", Codec.utf8(), Codec.utf8());
    /** Number of times that the limits of a topic apply to received entries, among four members. */
    private static final int SHARES = 5;

    private static final String VALUE = "v".repeat(1_000);

    private UnaryOperator<NodeSpec> tuning = UnaryOperator.identity();

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(4, 1, node -> tuning.apply(node));

    /** The limits, each for a given number of values. */
    enum Limit {
        MAX_KEYS("maxKeys"),
        MAX_BYTES("maxBytes"),
        HEAP_BUDGET("heapBudget");

        private final String setting;

        Limit(String setting) {
            this.setting = setting;
        }

        /** Returns the limit, in values, with which a node accepts so many from other members. */
        int toReceive(int values) {
            return this == HEAP_BUDGET ? values : values / SHARES;
        }
    }

    private Topic<String, String> restartWithRoomFor(
            String name, int values, Limit limit, TopicSpec<String, String> spec) {
        tuning = node -> limit == Limit.HEAP_BUDGET ? node.heapBudget(values * 1_250L) : node;
        cluster.crash(name);
        return cluster.restart(name)
                .topic(
                        switch (limit) {
                            case MAX_KEYS -> spec.maxKeys(values);
                            case MAX_BYTES -> spec.maxBytes(values * 1_010L);
                            case HEAP_BUDGET -> spec;
                        });
    }

    private static void fill(Topic<String, String> topic, String prefix, int count) {
        IntStream.range(0, count)
                .forEach(i -> topic.put(prefix + i, VALUE)
                        .onErrorComplete(WriteRefusedException.class)
                        .block());
    }

    private boolean becomesReady(Topic<?, ?> topic) {
        CompletableFuture<@Nullable Void> ready = topic.ready().toFuture();
        cluster.advance(ofMinutes(2));
        return ready.isDone() && !ready.isCompletedExceptionally();
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void nodeThatHoldsLessThanAMemberIsNotReadyUntilThereIsRoom(Limit limit) {
        Topic<String, String> first = cluster.topics(SPEC).get(0);
        fill(first, "k", 3_000);
        cluster.runUntilConverged();

        Topic<String, String> small = restartWithRoomFor("n4", limit.toReceive(1_000), limit, SPEC);

        assertThat(becomesReady(small)).isFalse();
        Health health = cluster.node("n4").currentHealth();
        assertThat(health.state()).isEqualTo(Health.State.DEGRADED);
        assertThat(health.reasons().get(0)).contains("topic 't' is not ready", limit.setting);

        IntStream.range(0, 2_500).forEach(i -> first.remove("k" + i).block());
        assertThat(becomesReady(small)).isTrue();
        assertThat(small.size()).isEqualTo(500);
        assertThat(cluster.node("n4").currentHealth().state()).isEqualTo(Health.State.UP);
    }

    @Test
    @Tag("slow")
    void smallNodesThatAreCutOffTogetherAreReadyOnlyWhenTheLargerOnesHaveLeft() {
        fill(cluster.topics(SPEC).get(0), "k", 300);
        cluster.runUntilConverged();
        restartWithRoomFor("n3", 100 / SHARES, Limit.MAX_KEYS, SPEC);
        Topic<String, String> small = restartWithRoomFor("n4", 100 / SHARES, Limit.MAX_KEYS, SPEC);
        assertThat(becomesReady(small)).isFalse();

        cluster.partition("n3", "n4");
        assertThat(becomesReady(small)).isFalse();

        cluster.heal();
        cluster.advance(ofMinutes(1));
        cluster.node("n1").leave().onErrorComplete().subscribe();
        cluster.node("n2").leave().onErrorComplete().subscribe();
        assertThat(becomesReady(small)).isTrue();
    }

    @Test
    void nodeThatRefusesALargeEntryIsNotReadyUntilItIsDeleted() {
        Topic<String, String> first = cluster.topics(SPEC).get(0);
        first.put("large", VALUE).block();
        cluster.crash("n4");
        Topic<String, String> strict = cluster.restart("n4").topic(SPEC.maxEntryBytes(100));

        assertThat(becomesReady(strict)).isFalse();
        assertThat(cluster.node("n4").currentHealth().reasons().get(0)).contains("100 bytes", "maxEntryBytes");
        first.remove("large").block();
        assertThat(becomesReady(strict)).isTrue();
    }

    @Test
    void nodeBecomesReadyWhenTheRefusedValuesHaveExpired() {
        Topic<String, String> first = cluster.topics(SPEC).get(0);
        fill(first, "k", 10);
        first.put("token", "v", Put.expiring(ofMinutes(3))).block();
        Topic<String, String> small = restartWithRoomFor("n4", 10 / SHARES, Limit.MAX_KEYS, SPEC);
        assertThat(becomesReady(small)).isFalse();

        cluster.advance(ofMinutes(2));
        assertThat(becomesReady(small)).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void partialNodeIsReadyWithWhatFits(Limit limit) {
        fill(cluster.topics(SPEC).get(0), "k", 300);
        Topic<String, String> small = restartWithRoomFor("n4", 100, limit, SPEC.partial());

        assertThat(becomesReady(small)).isTrue();
        assertThat(small.size()).isBetween(80, 110);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void topicThatIsEquallyFullEverywhereBlocksOnlyASmallerNode(Limit limit) {
        List<String> names = List.of("n1", "n2", "n3", "n4");
        List<Topic<String, String>> topics = names.stream()
                .map(name -> restartWithRoomFor(name, 200, limit, SPEC))
                .toList();
        cluster.runUntilConverged();
        cluster.partition("n1", "n2");
        fill(topics.get(0), "a", 300);
        fill(topics.get(2), "b", 300);
        cluster.heal();
        cluster.advance(ofMinutes(1));

        assertThat(becomesReady(restartWithRoomFor("n4", 200, limit, SPEC))).isTrue();
        assertThat(becomesReady(restartWithRoomFor("n4", limit.toReceive(150), limit, SPEC)))
                .isFalse();
    }

    @Test
    void valuesThatHaveGrownIntoTheReserveFitOnANewNodeWithTheSameBudget() {
        cluster.crash("n3");
        cluster.crash("n2");
        Topic<String, String> first = restartWithRoomFor("n1", 1_000, Limit.HEAP_BUDGET, SPEC);
        assertThat(becomesReady(first)).isTrue();
        fill(first, "k", 2_000);
        IntStream.range(0, 30).forEach(i -> first.put("k" + i, VALUE + VALUE).block());

        Topic<String, String> second = restartWithRoomFor("n4", 1_000, Limit.HEAP_BUDGET, SPEC);

        assertThat(becomesReady(second)).isTrue();
        assertThat(second.size()).isEqualTo(first.size());
    }

    /** With more unrelated deletes than are remembered exactly, only the refusal itself protects the value. */
    @ParameterizedTest
    @CsvSource({"1, 1", "2000, 1", "1, 5000", "2000, 5000"})
    @Tag("long")
    void refusedUpdateThatIsLostWithItsWriterDeletesNothing(int refusedKeys, int unrelatedDeletes) {
        TopicSpec<String, String> spec = SPEC.tombstoneTtl(ofMinutes(1));
        Topic<String, String> first = cluster.node("n1").topic(spec);
        Topic<String, String> second = cluster.node("n2").topic(spec);
        cluster.node("n3").topic(spec.maxKeys(1).partial());
        Topic<String, String> crashing = cluster.node("n4").topic(spec);
        first.put("held", "v").block();
        cluster.advance(ofSeconds(2));
        fill(first, "k", refusedKeys);
        cluster.advance(ofSeconds(2));

        cluster.partition("n3", "n4");
        fill(crashing, "k", refusedKeys);
        cluster.advance(ofMillis(500));
        cluster.crash("n4");
        cluster.heal();
        cluster.advance(ofSeconds(20));
        IntStream.range(0, unrelatedDeletes)
                .forEach(i -> first.remove("other" + i).block());
        cluster.advance(ofMinutes(5));

        assertThat(first.size()).isEqualTo(refusedKeys + 1);
        assertThat(second.size()).isEqualTo(refusedKeys + 1);
    }

    @ParameterizedTest
    @CsvSource({"1, true", "1, false", "2, true", "2, false"})
    void joinersWithoutRoomStayUnreadyWhileTheOnlyCompleteMemberIsAbsent(int joiners, boolean crashes) {
        try (SimulatedCluster one = SimulatedCluster.of(1, 1)) {
            fill(one.node("n1").topic(SPEC), "k", 300);
            List<CompletableFuture<Void>> ready = IntStream.range(0, joiners)
                    .mapToObj(i ->
                            one.add("j" + i).topic(SPEC.maxKeys(25)).ready().toFuture())
                    .toList();
            one.advance(ofSeconds(20));
            if (crashes) {
                one.crash("n1");
            } else {
                one.partition("n1");
            }
            one.advance(ofMinutes(3));
            assertThat(ready).noneMatch(CompletableFuture::isDone);

            if (crashes) {
                one.restart("n1").topic(SPEC.maxKeys(100));
            } else {
                one.heal();
                IntStream.range(0, 250)
                        .forEach(i -> one.node("n1").topic(SPEC).remove("k" + i).block());
            }
            one.advance(ofMinutes(3));
            assertThat(ready).allMatch(future -> future.isDone() && !future.isCompletedExceptionally());
        }
    }

    @Test
    @Tag("slow")
    void joinerThatGainsRoomDoesNotWaitForACrashedMember() {
        fill(cluster.topics(SPEC).get(0), "k", 300);
        cluster.runUntilConverged();
        Topic<String, String> small = restartWithRoomFor("n4", 100 / SHARES, Limit.MAX_KEYS, SPEC);
        assertThat(becomesReady(small)).isFalse();

        cluster.crash("n1");
        IntStream.range(0, 250)
                .forEach(i -> cluster.node("n2").topic(SPEC).remove("k" + i).block());
        assertThat(becomesReady(small)).isTrue();
    }

    @Test
    void entryThatExceedsALimitByItselfIsRefusedAtOnceAndForGood() {
        Topic<String, String> topic = cluster.node("n1").topic(SPEC.maxBytes(500));
        topic.put("k", "v", Put.expiring(ofMinutes(1))).block();
        EventTopic<String> events =
                cluster.node("n1").topic(TopicSpec.events("e", Codec.utf8()).maxBytes(500));
        Duration before = cluster.time();

        for (Mono<Version> write : List.of(topic.put("large", VALUE), events.publish(VALUE))) {
            assertThatExceptionOfType(WriteRefusedException.class)
                    .isThrownBy(write::block)
                    .withMessageContaining("would hold more than 500 bytes")
                    .matches(refused -> !refused.isTransient());
        }
        assertThat(cluster.time()).isEqualTo(before);
    }

    @Test
    void refusalIsTransientOnlyIfValuesWillExpire() {
        Topic<String, String> topic = cluster.node("n1").topic(SPEC.maxKeys(1));
        topic.put("k", "v").block();
        assertThatExceptionOfType(WriteRefusedException.class)
                .isThrownBy(topic.put("other", "v")::block)
                .matches(refused -> !refused.isTransient());

        topic.put("k", "v", Put.expiring(ofMinutes(1))).block();
        assertThatExceptionOfType(WriteRefusedException.class)
                .isThrownBy(topic.put("other", "v")::block)
                .matches(GossipException::isTransient);
    }

    @Test
    void nodeBehindAFullNeighbourFetchesARefusedEntryAtItsNextCheckForRoom() {
        TopicSpec<String, String> inLine =
                TestNodes.SPEC.topology(Topology.line()).mode(Mode.async(Duration.ofMinutes(10)));
        try (SimulatedCluster line = SimulatedCluster.of(3, 1)) {
            line.node("n2")
                    .topic(inLine.maxKeys(1).partial())
                    .put("middle", "v")
                    .block();
            Topic<String, String> last = line.node("n3").topic(inLine.maxKeys(2).partial());
            last.put("brief", "v", Put.expiring(Duration.ofSeconds(10))).block();
            line.advance(Duration.ofSeconds(2));
            line.node("n1").topic(inLine).put("far", "v").block();
            line.advance(Duration.ofSeconds(2));
            assertThat(last.keys()).containsOnly("middle", "brief");

            line.advance(Duration.ofSeconds(35));

            assertThat(last.keys()).containsOnly("middle", "far");
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 12", "5, 4", "40, 1"})
    @Tag("slow")
    void newNodeHasRoomForWhatMembersWithTheSameBudgetHold(int smallTopics, int valuesOfEach) {
        try (SimulatedCluster own = SimulatedCluster.of(2, 1, node -> node.heapBudget(2 << 20))) {
            Topic<String, String> large = own.topics(TopicSpec.of("sessions", Codec.utf8(), Codec.utf8()))
                    .get(0);
            writeUntilRefused(large, 1_000, Integer.MAX_VALUE);
            writeUntilRefused(large, 1_200, Integer.MAX_VALUE);
            IntStream.range(0, smallTopics)
                    .forEach(i -> writeUntilRefused(
                            own.topics(TopicSpec.of("flags" + i, Codec.utf8(), Codec.utf8()))
                                    .get(0),
                            1_000,
                            valuesOfEach));
            own.advance(ofSeconds(5));

            GossipNode next = own.add("n3");
            IntStream.range(0, smallTopics)
                    .forEach(i -> next.topic(TopicSpec.of("flags" + i, Codec.utf8(), Codec.utf8())));
            own.advance(ofSeconds(5));
            Topic<String, String> copy = next.topic(TopicSpec.of("sessions", Codec.utf8(), Codec.utf8()));
            CompletableFuture<@Nullable Void> ready = next.ready().toFuture();
            own.advance(ofSeconds(5));

            assertThat(ready).isCompleted();
            assertThat(copy.size())
                    .isEqualTo(large.size())
                    .isEqualTo(own.node("n2")
                            .topic(TopicSpec.of("sessions", Codec.utf8(), Codec.utf8()))
                            .size());
        }
    }

    private static void writeUntilRefused(Topic<String, String> topic, int bytes, int atMost) {
        Flux.range(0, atMost)
                .concatMap(i -> topic.put("k" + i, "x".repeat(bytes)))
                .onErrorComplete(WriteRefusedException.class)
                .blockLast(ofSeconds(5));
    }

    @Test
    void nodeThatExchangesWholeDigestsIsNotReadyWithoutTheEntriesThatItHasRefused() {
        try (SimulatedCluster own = SimulatedCluster.of(2, 1)) {
            TopicSpec<String, String> spec = SPEC.reconciliation(Reconciliation.handshake());
            IntStream.range(0, 5)
                    .forEach(i -> own.topics(spec).get(0).put("k" + i, "v").block(ofSeconds(5)));
            own.advance(ofSeconds(5));

            Topic<String, String> small = own.add("n3").topic(spec.maxKeys(1));
            own.advance(ofSeconds(10));
            CompletableFuture<@Nullable Void> ready = small.ready().toFuture();
            own.advance(ofMinutes(2));

            assertThat(ready).isNotDone();
        }
    }
}
