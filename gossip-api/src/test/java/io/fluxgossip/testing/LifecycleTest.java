package io.fluxgossip.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Ack;
import io.fluxgossip.Agreement;
import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.EventSpec;
import io.fluxgossip.EventTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.NotHeldException;
import io.fluxgossip.Put;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.Watch;
import io.fluxgossip.model.Address;
import io.fluxgossip.model.Detection;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NotHandedOverException;
import io.fluxgossip.model.NotReadyException;
import io.fluxgossip.model.Rights;
import io.fluxgossip.model.Scope;
import io.fluxgossip.model.Version;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The guarantees of single calls in docs/reference/lifecycle.md. {@code LifecycleStormTest} makes the calls in random
 * order.
 */
class LifecycleTest {

    private static final TopicSpec<String, String> SPEC = TopicSpec.of("t", Codec.utf8(), Codec.utf8());
    private static final Duration LATENCY = Duration.ofMillis(10);

    /** Default time after which a node forms its own cluster if no process listens at its seeds. */
    private static final Duration JOIN_WITHIN = Duration.ofSeconds(10);

    private static final Duration JOIN_UNANSWERED_WITHIN = Duration.ofMinutes(2);

    private final MemoryStorage storage = new MemoryStorage(1);
    private final SimulatedCluster cluster =
            SimulatedCluster.of(3, 1, node -> node.storage(storage)).latency(LATENCY);

    @AfterEach
    void close() {
        cluster.close();
    }

    private static Address at(String name) {
        return VirtualTransport.addressOf(name);
    }

    /** Starts a node, which takes no virtual time. */
    private GossipNode start(String name, UnaryOperator<NodeSpec> own) {
        cluster.starting(name, own).subscribe();
        return cluster.node(name);
    }

    private GossipNode start(String name) {
        return start(name, UnaryOperator.identity());
    }

    /** The outcome of a call, when it has ended. */
    private static final class Outcome {

        @Nullable
        Throwable failure;

        boolean ended;

        static Outcome of(Mono<?> call) {
            Outcome outcome = new Outcome();
            call.subscribe(
                    null,
                    failure -> {
                        outcome.failure = failure;
                        outcome.ended = true;
                    },
                    () -> outcome.ended = true);
            return outcome;
        }
    }

    private Duration until(Outcome outcome) {
        return cluster.runUntil(() -> outcome.ended);
    }

    private List<Topic<String, String>> topicsWithKeys(int keys) {
        List<Topic<String, String>> topics = cluster.topics(SPEC);
        IntStream.range(0, keys).forEach(i -> topics.get(0).put("k" + i, "v").subscribe());
        cluster.runUntilConverged();
        return topics;
    }

    // Start, write, leave

    @Test
    void aWriteOfAShortLivedNodeIsOnTheOthersWhenItHasLeft() {
        List<Topic<String, String>> topics = topicsWithKeys(0);
        Duration begun = cluster.time();
        GossipNode job = start("job");
        job.topic(SPEC).put("result", "42").subscribe();
        Outcome left = Outcome.of(job.leave(Duration.ofSeconds(10)));
        until(left);
        assertThat(left.failure).isNull();
        assertThat(cluster.time().minus(begun)).isLessThanOrEqualTo(Duration.ofMillis(300));
        assertThat(topics).allSatisfy(topic -> assertThat(topic.get("result")).isEqualTo("42"));
    }

    @Test
    void leaveWithATimeLimitFailsIfTheOthersLackSomething() {
        topicsWithKeys(10);
        cluster.partition("n1");
        cluster.node("n1").topic(SPEC).put("last", "v").subscribe();
        Outcome left = Outcome.of(cluster.node("n1").leave(Duration.ofSeconds(8)));
        assertThat(until(left)).isLessThanOrEqualTo(Duration.ofSeconds(8));
        assertThat(left.failure).isInstanceOf(NotHandedOverException.class);
        assertThat(cluster.node("n1").isDisposed()).isTrue();
    }

    @Test
    void leaveWithATimeLimitFailsIfAllOtherMembersHaveFailed() {
        topicsWithKeys(10);
        cluster.partition("n1");
        cluster.advance(Duration.ofMinutes(1));
        cluster.node("n1").topic(SPEC).put("last", "v").subscribe();
        Outcome left = Outcome.of(cluster.node("n1").leave(Duration.ofSeconds(8)));
        until(left);
        assertThat(left.failure).isInstanceOf(NotHandedOverException.class).hasMessageContaining("have failed");
    }

    @Test
    void writeAcceptedWhileLeavingIsHandedOver() {
        List<Topic<String, String>> topics =
                cluster.topics(TopicSpec.of("rare", Codec.utf8(), Codec.utf8()).mode(Mode.async(Duration.ofHours(1))));
        Outcome left = Outcome.of(cluster.node("n1").leave(Duration.ofSeconds(10)));
        List<String> taken = new ArrayList<>();
        for (int i = 0; !left.ended; i++) {
            String key = "late" + i;
            topics.get(0).put(key, "v".repeat(20_000)).subscribe(version -> taken.add(key), refused -> {});
            cluster.advance(Duration.ofMillis(1));
        }
        assertThat(left.failure).isNull();
        assertThat(taken).isNotEmpty();
        assertThat(topics.get(1).keys()).containsAll(taken);
    }

    /** Event topics have no final comparison of keys, so the digests alone must confirm the handover. */
    @Test
    void eventAcceptedWhileLeavingIsHandedOver() {
        List<EventTopic<String>> topics = cluster.topics(
                TopicSpec.events("rare", Codec.utf8()).keep(Duration.ofHours(6)).mode(Mode.async(Duration.ofHours(1))));
        cluster.advance(Duration.ofSeconds(1));
        Outcome left = Outcome.of(cluster.node("n1").leave(Duration.ofSeconds(10)));
        List<Version> taken = new ArrayList<>();
        while (!left.ended) {
            topics.get(0).publish("v".repeat(20_000)).subscribe(taken::add, refused -> {});
            cluster.advance(Duration.ofMillis(1));
        }
        assertThat(left.failure).isNull();
        assertThat(taken).isNotEmpty().hasSize(topics.get(1).size());
    }

    @Test
    void leaveWithoutATimeLimitEndsAfter15Seconds() {
        topicsWithKeys(10);
        cluster.partition("n1");
        cluster.node("n1").topic(SPEC).put("last", "v").subscribe();
        Outcome left = Outcome.of(cluster.node("n1").leave());
        assertThat(until(left)).isLessThan(Duration.ofSeconds(17));
        assertThat(left.failure).isNull();
    }

    @Test
    void aNodeWhoseLeaveIsCancelledIsClosed() {
        topicsWithKeys(10);
        cluster.partition("n1");
        Disposable leave = cluster.node("n1").leave().subscribe();
        cluster.advance(Duration.ofMillis(100));
        leave.dispose();
        cluster.advance(Duration.ofMillis(10));
        assertThat(cluster.node("n1").isDisposed()).isTrue();
        assertThat(cluster.isListening("n1")).isFalse();
    }

    // Forming a cluster

    @Test
    void nodeWaitsLongerForSilentSeedsThanForSeedsThatRefuse() {
        cluster.partition("n1", "n2", "n3");
        GossipNode silent = start("silent", node -> node.seeds(Seeds.fixed(at("n1"), at("n2"))));
        GossipNode closed = start("closed", node -> node.seeds(Seeds.fixed(at("a"), at("b"))));
        cluster.advance(JOIN_WITHIN.plusSeconds(1));
        assertThat(closed.currentHealth().state()).isEqualTo(Health.State.UP);
        assertThat(silent.currentHealth().state()).isEqualTo(Health.State.JOINING);
        cluster.advance(JOIN_UNANSWERED_WITHIN);
        assertThat(silent.currentHealth().state()).isEqualTo(Health.State.UP);
    }

    @Test
    void configuredJoinTimeoutAlsoAppliesToSilentSeeds() {
        cluster.partition("n1", "n2", "n3");
        GossipNode node = start("silent", spec -> spec.joinWithin(Duration.ofSeconds(3)));
        cluster.advance(Duration.ofSeconds(4));
        assertThat(node.currentHealth().state()).isEqualTo(Health.State.UP);
    }

    @Test
    void silentSeedDoesNotDelayJoiningThroughAnotherSeed() {
        cluster.partition("n1", "n2", "n3");
        GossipNode late = start(
                "late", node -> node.seeds(Seeds.fixed(at("n1"), at("soon"))).joinWithin(Duration.ofMinutes(5)));
        cluster.advance(Duration.ofSeconds(1));
        start("soon", node -> node.seeds(Seeds.none()));
        Outcome ready = Outcome.of(late.topic(SPEC).ready());
        assertThat(until(ready)).isLessThan(Duration.ofSeconds(3));
        assertThat(late.currentMembers()).hasSize(1);
    }

    @Test
    void joiningNodesThatReachOnlyEachOtherAreNotReady() {
        topicsWithKeys(10);
        cluster.partition("n1", "n2", "n3");
        GossipNode a = start("a", node -> node.seeds(Seeds.fixed(at("n1"), at("n2"), at("n3"), at("b"))));
        GossipNode b = start("b", node -> node.seeds(Seeds.fixed(at("n1"), at("n2"), at("n3"), at("a"))));
        Outcome ready = Outcome.of(
                Mono.firstWithSignal(a.topic(SPEC).ready(), b.topic(SPEC).ready()));
        cluster.advance(Duration.ofMinutes(1));
        assertThat(a.currentMembers()).hasSize(1);
        assertThat(ready.ended).isFalse();
    }

    @Test
    void expectedMembersBeginAClusterWhenTheySeeEachOther() {
        UnaryOperator<NodeSpec> three =
                node -> node.seeds(Seeds.fixed(at("a"), at("b"), at("c"))).expectedMembers(3);
        GossipNode a = start("a", three);
        GossipNode b = start("b", three);
        cluster.advance(Duration.ofMinutes(10));
        assertThat(a.currentHealth().state()).isEqualTo(Health.State.JOINING);
        assertThat(a.currentHealth().reasons()).containsExactly("2 of 3 expected members are there");
        start("c", three);
        cluster.advance(Duration.ofSeconds(10));
        assertThat(a.currentHealth().state()).isEqualTo(Health.State.UP);
        assertThat(b.currentHealth().state()).isEqualTo(Health.State.UP);
    }

    @Test
    void refusedNodeKeepsJoiningAndReportsTheReason() {
        UnaryOperator<NodeSpec> guarded =
                node -> node.seeds(Seeds.none()).rights(Rights.ALL.among(name -> !name.equals("stranger")));
        start("guard", guarded);
        GossipNode stranger = start("stranger", node -> node.seeds(Seeds.fixed(at("guard"))));
        cluster.advance(Duration.ofHours(1));
        Health health = stranger.currentHealth();
        assertThat(health.state()).isEqualTo(Health.State.JOINING);
        assertThat(health.reasons())
                .singleElement()
                .asString()
                .contains("guard:1 refuses this node")
                .contains("its rights do not allow stranger to be a member");
    }

    /** Names are not resolved for 30 s from the beginning; an old node is stopped when a new one is ready. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aRollingUpdateWithoutDnsKeepsAllDataOnTwoNodes(int atOnce) {
        topicsWithKeys(100);
        Duration resolvedFrom = cluster.time().plusSeconds(30);
        List<String> names = new ArrayList<>(List.of("n1", "n2", "n3"));
        Seeds seeds = Seeds.lookedUp("cluster", Mono.fromCallable(() -> {
            if (cluster.time().compareTo(resolvedFrom) < 0) {
                throw new UnknownHostException("cluster");
            }
            return names.stream().map(LifecycleTest::at).toList();
        }));
        for (int next = 1; next <= 3; next += atOnce) {
            List<String> batch =
                    IntStream.range(next, next + atOnce).mapToObj(i -> "m" + i).toList();
            names.addAll(batch);
            batch.forEach(name -> start(name, node -> node.seeds(seeds)));
            for (String name : batch) {
                until(Outcome.of(cluster.node(name).topic(SPEC).ready()));
                Outcome left = Outcome.of(cluster.node(names.remove(0)).leave());
                cluster.runUntil(() -> {
                    assertThat(holdersOf(100)).isGreaterThanOrEqualTo(2);
                    return left.ended;
                });
            }
        }
        assertThat(cluster.time()).isLessThan(resolvedFrom.plusSeconds(60));
        assertThat(holdersOf(100)).isEqualTo(3);
    }

    private long holdersOf(int keys) {
        return cluster.nodes().stream()
                .filter(node -> node.topic(SPEC).size() == keys)
                .count();
    }

    @Test
    void nodesThatStartWithoutDnsAreReadySoonAfterItsReturn() {
        topicsWithKeys(100);
        AtomicBoolean isDown = new AtomicBoolean(true);
        Seeds seeds = Seeds.lookedUp("cluster", Mono.fromCallable(() -> {
            if (isDown.get()) {
                throw new UnknownHostException("cluster");
            }
            return List.of(at("n1"), at("n2"), at("n3"));
        }));
        List<GossipNode> started = new ArrayList<>();
        for (String name : List.of("m1", "m2", "m3")) {
            started.add(start(name, node -> node.seeds(seeds)));
        }
        Outcome ready = Outcome.of(
                Mono.when(started.stream().map(node -> node.topic(SPEC).ready()).toList()));
        cluster.advance(Duration.ofSeconds(30));
        assertThat(ready.ended).isFalse();
        isDown.set(false);
        assertThat(until(ready)).isLessThan(Duration.ofSeconds(10));
        assertThat(started)
                .allSatisfy(node -> assertThat(node.topic(SPEC).size()).isEqualTo(100));
    }

    // Ready, and conditions

    @Test
    void aNodeIsReadyWhenItHoldsAllOfManyTopics() {
        List<TopicSpec<String, String>> specs = IntStream.range(0, 300)
                .mapToObj(
                        i -> TopicSpec.of("t" + i, Codec.utf8(), Codec.utf8()).mode(Mode.async(Duration.ofSeconds(5))))
                .toList();
        GossipNode old = cluster.node("n1");
        specs.forEach(spec -> old.topic(spec).put("k", "v").subscribe());
        GossipNode late = start("late", node -> node.seeds(Seeds.fixed(at("n1"))));
        specs.forEach(late::topic);
        until(Outcome.of(late.ready()));
        assertThat(specs)
                .allSatisfy(spec -> assertThat(late.topic(spec).get("k")).isEqualTo("v"));
    }

    @Test
    void putIfAbsentOnAJoiningNodeDoesNotReplaceTheClustersValue() {
        topicsWithKeys(1);
        Outcome written = Outcome.of(
                start("late").topic(SPEC).put("k0", "default", Put.plain().ifAbsent()));
        until(written);
        assertThat(written.failure).isNotNull();
        assertThat(cluster.node("late").topic(SPEC).get("k0")).isEqualTo("v");
    }

    @Test
    void aConditionalWriteFailsIfTheTopicIsNotReadyInTime() {
        cluster.partition("n1", "n2", "n3");
        Outcome written = Outcome.of(
                start("late").topic(SPEC).put("k", "default", Put.plain().ifAbsent()));
        assertThat(until(written)).isLessThanOrEqualTo(Duration.ofSeconds(31));
        assertThat(written.failure).isInstanceOf(NotReadyException.class).hasMessageContaining("JOINING");
    }

    // Acknowledgements

    private static Version put(Topic<String, String> topic, String key) {
        List<Version> versions = new ArrayList<>();
        topic.put(key, "v").subscribe(versions::add);
        return versions.get(0);
    }

    @Test
    void aConditionThatMatchesNoMemberFailsAtOnce() {
        Topic<String, String> topic = topicsWithKeys(0).get(0);
        Outcome held = Outcome.of(topic.whenHeldBy(
                put(topic, "k"), Ack.members(member -> member.name().equals("typo")), Duration.ofMinutes(1)));
        assertThat(until(held)).isZero();
        assertThat(held.failure)
                .isInstanceOf(NotHeldException.class)
                .hasMessageContaining("cannot be held, since no member matches");
    }

    @Test
    void joiningNodeAloneSatisfiesNeitherAckAllNorMajority() {
        cluster.partition("n1", "n2", "n3");
        Topic<String, String> topic = start("late").topic(SPEC);
        Version version = put(topic, "k");
        for (Ack wanted : List.of(Ack.all(), Ack.majority())) {
            Outcome held = Outcome.of(topic.whenHeldBy(version, wanted, Duration.ofSeconds(5)));
            until(held);
            assertThat(held.failure).isInstanceOf(NotHeldException.class);
        }
    }

    @Test
    void isolatedNodeAloneDoesNotSatisfyAckAll() {
        Topic<String, String> topic = topicsWithKeys(0).get(0);
        cluster.partition("n1");
        cluster.advance(Duration.ofMinutes(1));
        Outcome held = Outcome.of(topic.whenHeldBy(put(topic, "k"), Ack.all(), Duration.ofSeconds(5)));
        until(held);
        assertThat(held.failure).isInstanceOf(NotHeldException.class);
    }

    @Test
    void isolatedNodeReportsNoCompleteAgreement() {
        Topic<String, String> topic = topicsWithKeys(10).get(0);
        cluster.partition("n1");
        cluster.advance(Duration.ofMinutes(1));
        List<Agreement> received = new ArrayList<>();
        topic.agreement().subscribe(received::add);
        cluster.advance(Duration.ofSeconds(10));
        assertThat(received).isNotEmpty().noneMatch(Agreement::isComplete);
    }

    // Subscriptions and expiring values

    @Test
    void updatesOnlySubscriberReceivesWritesMadeRightAfterSubscribing() {
        Topic<String, String> topic = topicsWithKeys(10).get(0);
        List<String> received = new ArrayList<>();
        topic.changes(Watch.<String>matching(key -> true).updatesOnly())
                .ofType(Change.Put.class)
                .subscribe(change -> received.add(String.valueOf(change.key())));
        topic.put("k0", "w").subscribe();
        topic.put("new", "v").subscribe();
        cluster.advance(Duration.ofMillis(10));
        assertThat(received).containsExactlyInAnyOrder("k0", "new");
    }

    @Test
    @SuppressWarnings("NullAway") // on JDK 25 it misses the nullable types of a lambda for update
    void anUpdateKeepsTheRemainingLifetime() {
        Topic<String, String> topic = topicsWithKeys(0).get(0);
        topic.put("lease", "v", Put.expiring(Duration.ofSeconds(10))).subscribe();
        cluster.advance(Duration.ofSeconds(6));
        topic.update("lease", value -> value + "+").subscribe();
        cluster.advance(Duration.ofSeconds(3));
        assertThat(topic.get("lease")).isEqualTo("v+");
        cluster.advance(Duration.ofSeconds(2));
        assertThat(topic.get("lease")).isNull();
    }

    // Durable topics

    @Test
    void aDurableTopicCanBeLeftOpenedAgainAndDropped() {
        TopicSpec<String, String> durable =
                TopicSpec.of("durable", Codec.utf8(), Codec.utf8()).durable();
        GossipNode alone = start("alone", node -> node.seeds(Seeds.none()).detection(Detection.probing()));
        alone.topic(durable).put("k", "v").subscribe();
        until(Outcome.of(alone.topic(durable).leave()));
        assertThat(alone.storedTopics()).containsExactly("durable");
        assertThat(alone.topic(durable).get("k")).isEqualTo("v");
        Outcome refused = Outcome.of(alone.dropTopic("durable"));
        until(refused);
        assertThat(refused.failure).isInstanceOf(IllegalArgumentException.class).hasMessageContaining("is open");
        until(Outcome.of(alone.topic(durable).leave()));
        until(Outcome.of(alone.dropTopic("durable")));
        assertThat(alone.storedTopics()).isEmpty();
        assertThat(alone.topic(durable).get("k")).isNull();
    }

    @Test
    void durableTopicReopenedAfterALongTimeIsReadFromDisk() {
        TopicSpec<String, String> durable =
                TopicSpec.of("durable", Codec.utf8(), Codec.utf8()).durable();
        GossipNode alone = start("alone", node -> node.seeds(Seeds.none()));
        alone.topic(durable).put("k", "v").subscribe();
        until(Outcome.of(alone.topic(durable).leave()));
        cluster.advance(Duration.ofMinutes(20));
        assertThat(alone.topic(durable).get("k")).isEqualTo("v");
    }

    @Test
    void aCancelledStartFreesPortAndJournal() {
        LockingStorage slow = new LockingStorage(storage);
        slow.latency(Duration.ofSeconds(1), cluster.scheduler());
        Disposable start = cluster.starting("late", node -> node.storage(slow)).subscribe();
        cluster.advance(Duration.ofMillis(500));
        assertThat(slow.isInUse("late")).isTrue();
        start.dispose();
        cluster.advance(Duration.ofSeconds(3));
        assertThat(slow.isInUse("late")).isFalse();
        assertThat(cluster.isListening("late")).isFalse();
        assertThatThrownBy(() -> cluster.node("late")).isInstanceOf(IllegalArgumentException.class);
    }

    /** Events have no keys to compare, so digests alone decide. */
    @Test
    void readyAndLeaveWaitForABacklogOfEvents() {
        EventSpec<String> spec = TopicSpec.events("e", Codec.utf8()).keep(Duration.ofMinutes(5));
        try (SimulatedCluster two = SimulatedCluster.of(2, 1, node -> node.deltaBytes(4_096))) {
            two.latency(Duration.ofMillis(20));
            EventTopic<String> sender = two.node("n1").topic(spec);
            Flux<Version> backlog = Flux.range(0, 300).concatMap(i -> sender.publish("x".repeat(200)));
            sender.switchTo(Mode.async(Duration.ofMinutes(1)), Scope.CLUSTER).block();
            backlog.blockLast();
            two.advance(Duration.ofSeconds(5));
            Mono<Integer> received = Mono.fromSupplier(two.node("n2").topic(spec)::size);
            CompletableFuture<Integer> whenReady =
                    two.node("n2").topic(spec).ready().then(received).toFuture();
            two.runUntil(whenReady::isDone);
            assertThat(whenReady).isCompletedWithValue(300);
            backlog.blockLast();
            two.loss(0.1);
            CompletableFuture<Integer> whenLeft =
                    two.node("n1").leave(Duration.ofMinutes(2)).then(received).toFuture();
            two.runUntil(whenLeft::isDone);
            assertThat(whenLeft).isCompletedWithValue(600);
        }
    }
}
