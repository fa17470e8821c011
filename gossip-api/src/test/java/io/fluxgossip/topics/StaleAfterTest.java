package io.fluxgossip.topics;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.GossipMeter;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Put;
import io.fluxgossip.ReadableTopic;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Distances;
import io.fluxgossip.model.Detection;
import io.fluxgossip.model.Mode;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.testing.SimulatedCluster;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;

/** A node is stale within the limit when it lacks old writes, and not otherwise. */
@Tag("virtual-time")
class StaleAfterTest {

    private static final TopicSpec<String, String> SPEC = TopicSpec.of("flags", Codec.utf8(), Codec.utf8());
    private static final Duration LIMIT = ofSeconds(30);
    private static final Duration JUST_OVER_LIMIT = LIMIT.plusMillis(10);

    private final MeterRegistry meters = new SimpleMeterRegistry();

    @AutoClose
    private SimulatedCluster cluster = SimulatedCluster.of(1, 1);

    private List<Topic<String, String>> topics = List.of();
    private int writes;

    private void start(int nodes, IntFunction<TopicSpec<String, String>> specs) {
        start(nodes, specs, node -> node);
    }

    private void start(int nodes, IntFunction<TopicSpec<String, String>> specs, UnaryOperator<NodeSpec> settings) {
        cluster.close();
        cluster = SimulatedCluster.of(nodes, 1, node -> settings.apply(node.meters(meters)))
                .latency(ofMillis(1));
        topics = IntStream.rangeClosed(1, nodes)
                .mapToObj(number -> cluster.node("n" + number).topic(specs.apply(number)))
                .toList();
        cluster.advance(ofSeconds(5));
    }

    private void start(int nodes) {
        start(nodes, number -> SPEC);
    }

    private static List<Boolean> watch(ReadableTopic<?, ?> topic, Ack who) {
        List<Boolean> elements = new ArrayList<>();
        topic.staleAfter(LIMIT, who).subscribe(elements::add);
        return elements;
    }

    private List<List<Boolean>> watchAll(Ack who) {
        return topics.stream().map(topic -> watch(topic, who)).toList();
    }

    /** The first node writes ten times a second. */
    private void write(Duration time, int keys) {
        for (long left = time.toMillis(); left > 0; left -= 100) {
            topics.get(0).put("key" + writes % keys, "value" + writes++).subscribe();
            cluster.advance(ofMillis(Math.min(left, 100)));
        }
    }

    private void write(Duration time) {
        write(time, 50);
    }

    private long messages() {
        return cluster.nodes().stream()
                .mapToLong(node -> cluster.counts(node.id().name()).messages())
                .sum();
    }

    private double age() {
        return meters.get(GossipMeter.STALENESS).tag("node", "n1").gauge().value();
    }

    // Stale

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nodeThatIsCutOffIsStaleWithinTheLimitAndFreshAfterTheHealing(boolean isSilent) {
        start(3);
        List<List<Boolean>> stale = watchAll(Ack.holders());
        write(ofSeconds(15));

        Distances.cut(cluster, List.of("n3"), List.of("n1", "n2"), isSilent);
        write(JUST_OVER_LIMIT);
        assertThat(stale).containsExactly(List.of(false), List.of(false), List.of(false, true));

        write(ofMinutes(2));
        cluster.heal();
        cluster.runUntil(() -> stale.get(2).size() > 2);
        assertThat(topics.get(2).snapshot()).isEqualTo(topics.get(0).snapshot());
        write(ofMinutes(1));
        assertThat(stale).containsExactly(List.of(false), List.of(false), List.of(false, true, false));
    }

    @Test
    void minorityIsStaleWithAQuorumButNotWithTheHolders() {
        start(5);
        List<List<Boolean>> byQuorum = watchAll(Ack.of(3));
        List<List<Boolean>> byHolders = watchAll(Ack.holders());
        write(ofSeconds(5));

        cluster.partition("n4", "n5");
        write(JUST_OVER_LIMIT);

        assertThat(byQuorum.subList(0, 3)).containsOnly(List.of(false));
        assertThat(byQuorum.subList(3, 5)).containsOnly(List.of(false, true));
        assertThat(byHolders).containsOnly(List.of(false));
        cluster.heal();
        write(ofMinutes(1));
        assertThat(byQuorum.subList(3, 5)).containsOnly(List.of(false, true, false));
    }

    @Test
    void nodeIsStaleAtOnceAfterALongerPause() {
        start(5);
        List<List<Boolean>> stale = watchAll(Ack.of(3));
        write(ofSeconds(5));

        cluster.pause("n5", ofSeconds(40));
        write(ofSeconds(40).plusMillis(1));
        assertThat(stale.get(4)).startsWith(false, true);

        write(ofSeconds(20));
        assertThat(stale.get(4)).containsExactly(false, true, false);
        assertThat(stale.subList(0, 4)).containsOnly(List.of(false));
    }

    @Test
    @Tag("slow")
    void nodeBehindAThinLineIsStaleUntilItHasCaughtUp() {
        start(5);
        List<List<Boolean>> stale = watchAll(Ack.of(3));
        cluster.bandwidth("n5", 20_000).advance(ofSeconds(5));

        burst(2_000);
        cluster.advance(JUST_OVER_LIMIT);
        assertThat(stale.get(4)).containsExactly(false, true);

        cluster.runUntil(() -> stale.get(4).size() > 2);
        assertThat(topics.get(4).size()).isEqualTo(2_000);
        cluster.advance(ofMinutes(1));
        assertThat(stale.get(4)).containsExactly(false, true, false);
        assertThat(stale.subList(0, 4)).containsOnly(List.of(false));
    }

    private void burst(int keys) {
        topics.get(0)
                .putAll(Flux.range(0, keys).map(key -> Map.entry("key" + key, "x".repeat(1_000))))
                .subscribe();
    }

    @Test
    void nodeThatRestartsWhileItIsCutOffStaysStaleAfterItHasBegunACluster() {
        start(3);
        write(ofSeconds(5));
        cluster.cutSilently(List.of("n3"), List.of("n1", "n2"));
        cluster.crash("n3");
        Topic<String, String> empty = cluster.restart("n3", spec -> spec.joinUnansweredWithin(ofMinutes(2)))
                .topic(SPEC);
        List<Boolean> stale = watch(empty, Ack.holders());
        List<Boolean> orAlone = watch(empty, Ack.holders().orAlone());
        cluster.advance(ofMinutes(10));
        assertThat(stale).containsExactly(true);
        assertThat(orAlone).containsExactly(true, false);

        cluster.heal();
        cluster.runUntil(() -> stale.size() > 1);
        assertThat(empty.snapshot()).isEqualTo(topics.get(0).snapshot());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("long")
    void newMemberThatFetchesForMinutesMakesNoOtherStale(boolean isAsync) {
        TopicSpec<String, String> spec = isAsync ? SPEC.mode(Mode.async(ofSeconds(1))) : SPEC;
        start(3, number -> spec);
        topics.get(0)
                .putAll(Flux.range(0, 20_000).map(key -> Map.entry("key" + key, "x".repeat(300))))
                .subscribe();
        cluster.advance(ofSeconds(10));
        List<List<Boolean>> stale = watchAll(Ack.holders());
        GossipNode joiner = cluster.add("new");
        cluster.bandwidth("new", 50_000);
        Topic<String, String> fetched = joiner.topic(spec);

        write(ofSeconds(110), 20_000);

        assertThat(fetched.size()).isBetween(10_000, 19_999);
        assertThat(stale).containsOnly(List.of(false));
    }

    /** The member that lags has no digest that shows the last write, since it lacks the one before. */
    @Test
    void writeThatAFailedMemberHasLeftOnlyWithAMemberThatLagsCounts() {
        TopicSpec<String, String> spec = SPEC.mode(Mode.sync().repairEvery(ofMinutes(10)));
        start(3, number -> number == 2 ? spec.maxEntryBytes(500).partial() : spec);
        topics.get(2).put("large", "x".repeat(1_000)).subscribe();
        List<Boolean> stale = watch(topics.get(0), Ack.holders());
        cluster.advance(ofSeconds(40));

        cluster.cutSilently(List.of("n1"), List.of("n3"));
        topics.get(2).put("last", "1").subscribe();
        cluster.advance(ofMillis(5));
        cluster.crash("n3");
        assertThat(topics.get(1).containsKey("last")).isTrue();
        cluster.advance(JUST_OVER_LIMIT.plusSeconds(5));

        assertThat(topics.get(0).containsKey("last") || stale.contains(true)).isTrue();
    }

    /** The paused member receives the value when it runs again, and its lifetime begins there only then. */
    @Test
    void valueThatHasExpiredAndBeenPurgedHereIsNotWaitedFor() {
        start(3, number -> SPEC.tombstoneTtl(ofSeconds(10)));
        cluster.pause("n2", ofSeconds(90));
        topics.get(0).put("k", "v", Put.expiring(ofMinutes(1))).subscribe();
        cluster.runUntil(() -> topics.get(1).containsKey("k"));
        assertThat(topics).extracting(topic -> topic.containsKey("k")).containsExactly(false, true, false);
        cluster.advance(ofSeconds(5));

        List<Boolean> stale = watch(topics.get(0), Ack.holders());
        cluster.advance(JUST_OVER_LIMIT);
        assertThat(stale).containsExactly(false);
    }

    @Test
    void callerThatPollsSendsNoMoreThanASubscriber() {
        start(5);
        long before = messages();
        List<Boolean> stale = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            topics.get(0).staleAfter(LIMIT, Ack.holders()).next().subscribe(stale::add);
            cluster.advance(ofMillis(10));
        }

        assertThat(stale).hasSize(1_000).containsOnly(false);
        assertThat(messages() - before).isLessThan(200);
    }

    @Test
    void subscribersThatRetryRecoverFromAPredicateThatHasThrownOnce() {
        start(2);
        AtomicBoolean isBroken = new AtomicBoolean();
        Ack who = Ack.members(member -> {
            if (isBroken.getAndSet(false)) {
                throw new IllegalStateException("broken");
            }
            return true;
        });
        List<Throwable> failures = new ArrayList<>();
        List<Boolean> stale = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            topics.get(0)
                    .staleAfter(LIMIT, who)
                    .doOnError(failures::add)
                    .retry(5)
                    .subscribe(stale::add);
        }
        cluster.advance(ofSeconds(1));
        isBroken.set(true);
        cluster.advance(ofMinutes(1));

        assertThat(failures).hasSize(2);
        assertThat(stale).hasSize(4).containsOnly(false);
    }

    @Test
    @Tag("slow")
    void fullNodeIsStaleUntilItHasRoomAndMakesNoOtherStale() {
        start(3, number -> number == 3 ? SPEC.maxKeys(10).partial() : SPEC);
        List<List<Boolean>> stale = watchAll(Ack.holders());
        write(ofSeconds(5), 10);

        write(ofSeconds(2), 20);
        write(LIMIT, 20);
        assertThat(stale.get(2)).containsExactly(false, true);
        write(ofMinutes(3), 20);
        assertThat(stale).containsExactly(List.of(false), List.of(false), List.of(false, true));

        IntStream.range(5, 20).forEach(key -> topics.get(0).remove("key" + key).subscribe());
        write(ofMinutes(2), 5);
        assertThat(stale).containsExactly(List.of(false), List.of(false), List.of(false, true, false));
    }

    @Test
    @Tag("slow")
    void survivorOfTwoStaysStaleAlsoAfterItHasForgottenTheOtherUnlessItMayBeAlone() {
        Detection detection = Detection.probing().withForgetAfter(ofHours(SampleSize.of(2, 24)));
        start(2, number -> SPEC, node -> node.detection(detection));
        List<Boolean> withHolders = watch(topics.get(0), Ack.holders());
        List<Boolean> orAlone = watch(topics.get(0), Ack.holders().orAlone());
        cluster.advance(ofSeconds(1));

        cluster.crash("n2");
        cluster.advance(detection.forgetAfter().plusMinutes(10));
        assertThat(withHolders).containsExactly(false, true);

        cluster.restart("n2").topic(SPEC);
        cluster.advance(ofSeconds(20));
        assertThat(withHolders).containsExactly(false, true, false);
        assertThat(orAlone).containsExactly(false);
    }

    @Test
    void firstElementIsTrueAfterTheLimitIfNoCheckSucceeds() {
        start(2);
        List<Boolean> stale = watch(topics.get(0), Ack.of(3));

        cluster.advance(LIMIT);
        assertThat(stale).isEmpty();
        cluster.advance(ofMillis(10));
        assertThat(stale).containsExactly(true);

        List<Boolean> later = watch(topics.get(0), Ack.of(3));
        cluster.advance(ofMillis(1));
        assertThat(later).containsExactly(true);
    }

    @Test
    void mergingTopicIsStaleToo() {
        start(3);
        List<CounterTopic<String>> counters = cluster.topics(TopicSpec.counter("hits", Codec.utf8()));
        List<Boolean> stale = watch(counters.get(2), Ack.holders());
        counters.get(0).add("page", 1).subscribe();
        cluster.advance(ofSeconds(1));

        cluster.partition("n3");
        cluster.advance(JUST_OVER_LIMIT);

        assertThat(stale).containsExactly(false, true);
    }

    // No false alarm

    static Stream<Arguments> healthyClusters() {
        Mode async = Mode.async(ofSeconds(1));
        return Stream.of(
                Arguments.of(1, Mode.sync()),
                Arguments.of(2, Mode.sync()),
                Arguments.of(5, Mode.sync(ofSeconds(1))),
                Arguments.of(SampleSize.of(6, 12), async));
    }

    @ParameterizedTest
    @MethodSource("healthyClusters")
    @Tag("slow")
    void constantWritesAndARollingUpdateRaiseNoAlarm(int nodes, Mode mode) {
        start(nodes, number -> SPEC.mode(mode));
        List<List<Boolean>> stale = new ArrayList<>(watchAll(Ack.holders()));
        write(ofMinutes(1));

        for (int old = 2; old <= nodes; old++) {
            stale.add(watch(cluster.add("new" + old).topic(SPEC.mode(mode)), Ack.holders()));
            write(ofSeconds(5));
            cluster.node("n" + old).leave().subscribe();
            write(ofSeconds(5));
        }
        write(ofMinutes(1));

        assertThat(stale).containsOnly(List.of(false));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5})
    void crashRaisesNoAlarm(int secondsAfterACheck) {
        start(3);
        List<List<Boolean>> stale = watchAll(Ack.holders());
        write(ofSeconds(secondsAfterACheck).plusMillis(100));

        cluster.cutSilently(List.of("n3"), List.of("n1", "n2"));
        cluster.pause("n3", ofHours(1));
        write(LIMIT.multipliedBy(SampleSize.of(2, 4)));

        assertThat(stale.subList(0, 2)).containsOnly(List.of(false));
    }

    @Test
    void membersThatLackTheTopicOrCannotBeReachedDirectlyRaiseNoAlarm() {
        start(3);
        cluster.add("other");
        List<List<Boolean>> stale = watchAll(Ack.holders());

        cluster.cut(List.of("n2"), List.of("n3"));
        write(LIMIT.multipliedBy(SampleSize.of(3, 6)));

        assertThat(stale).containsOnly(List.of(false));
    }

    @Test
    void subscriberWithAShorterLimitRaisesNoAlarm() {
        start(3);
        topics.get(0).staleAfter(ofHours(1), Ack.holders()).subscribe();
        cluster.advance(ofMinutes(10));

        List<Boolean> stale = watch(topics.get(0), Ack.holders());
        cluster.advance(ofMinutes(2));

        assertThat(stale).containsExactly(false);
    }

    @Test
    @Tag("long")
    void largeClusterRaisesNoAlarmButForTheNodeThatIsCutOff() {
        int nodes = SampleSize.of(20, 40);
        start(nodes, number -> SPEC, node -> node.maxLinks(SampleSize.of(6, 16)));
        cluster.advance(ofSeconds(90));
        assertThat(cluster.counts("n" + nodes).connections()).isLessThan(nodes - 1);
        List<List<Boolean>> stale = watchAll(Ack.holders());
        write(ofSeconds(30));

        cluster.partition("n" + nodes);
        write(ofMinutes(1));

        assertThat(stale.subList(0, nodes - 1)).containsOnly(List.of(false));
        assertThat(stale.get(nodes - 1)).containsExactly(false, true);
    }

    // Reports

    @Test
    void gaugeShowsTheAgeAndHealthTheReasonWhileThereIsASubscriber() {
        start(2);
        Disposable subscription = topics.get(0).staleAfter(LIMIT, Ack.of(2)).subscribe();
        cluster.advance(ofSeconds(1));
        assertThat(age()).isEqualTo(1_000);

        topics.get(1).leave().subscribe();
        cluster.advance(ofSeconds(39));
        assertThat(age()).isEqualTo(40_000);
        assertThat(cluster.node("n1").currentHealth().state()).isEqualTo(Health.State.UP);
        assertThat(cluster.node("n1").currentHealth().reasons())
                .containsExactly(
                        "topic 'flags' is stale: this node may lack writes that 2 members held more than 30 s ago");

        subscription.dispose();
        cluster.advance(ofMillis(1));
        assertThat(age()).isZero();
        assertThat(cluster.node("n1").currentHealth().reasons()).isEmpty();
    }

    @Test
    void streamCompletesWhenTheTopicOrTheNodeIsClosed() {
        start(3);
        List<CompletableFuture<List<Boolean>>> streams = topics.stream()
                .map(topic -> topic.staleAfter(LIMIT, Ack.of(9)).collectList().toFuture())
                .toList();
        cluster.advance(ofSeconds(31));

        topics.get(0).leave().subscribe();
        cluster.node("n2").leave().subscribe();
        cluster.node("n3").dispose();
        cluster.advance(ofSeconds(30));

        streams.forEach(stream -> assertThat(stream).isCompletedWithValue(List.of(true)));
        assertThat(cluster.node("n1").currentHealth().reasons()).noneMatch(reason -> reason.contains("stale"));
    }

    @Test
    void predicateThatThrowsFailsOnlyItsOwnStream() {
        start(2);
        List<Boolean> other = watch(topics.get(0), Ack.holders());

        CompletableFuture<@Nullable Boolean> failing = topics.get(0)
                .staleAfter(LIMIT, Ack.members(member -> {
                    throw new IllegalStateException("no zone");
                }))
                .next()
                .toFuture();
        cluster.advance(ofMinutes(1));

        assertThat(failing).isCompletedExceptionally();
        assertThat(other).containsExactly(false);
    }

    @Test
    void limitBelowAMillisecondIsRefusedAndTheLongestIsAccepted() {
        start(2);
        assertThatIllegalArgumentException().isThrownBy(() -> topics.get(0).staleAfter(Duration.ZERO, Ack.all()));

        CompletableFuture<@Nullable Boolean> first = topics.get(0)
                .staleAfter(ofSeconds(Long.MAX_VALUE), Ack.all())
                .next()
                .toFuture();
        cluster.advance(ofSeconds(1));

        assertThat(first).isCompletedWithValue(false);
    }

    // Costs

    @Test
    void subscribersShareChecksAndNothingIsSentWithoutOne() {
        start(3);
        long idle = messagesOfFiveMinutes();

        Disposable.Composite subscriptions = Disposables.composite();
        subscriptions.add(topics.get(0).staleAfter(LIMIT, Ack.holders()).subscribe());
        assertThat(messagesOfFiveMinutes() - idle).isBetween(200L, 340L);

        for (int i = 0; i < 100; i++) {
            Ack who = i % 2 == 0 ? Ack.of(3) : Ack.members(member -> true);
            subscriptions.add(
                    topics.get(0).staleAfter(LIMIT.plusSeconds(i), who).subscribe());
        }
        cluster.advance(LIMIT);
        assertThat(messagesOfFiveMinutes() - idle).isBetween(200L, 340L);

        subscriptions.dispose();
        assertThat(messagesOfFiveMinutes() - idle).isBetween(-20L, 20L);
    }

    private long messagesOfFiveMinutes() {
        long before = messages();
        cluster.advance(ofMinutes(5));
        return messages() - before;
    }

    static Stream<Mode> modes() {
        return Stream.of(Mode.sync(), Mode.async(ofSeconds(1)));
    }

    @ParameterizedTest
    @MethodSource("modes")
    @Tag("slow")
    void checksSlowTheCatchingUpOnAThinLineByAtMostATenth(Mode mode) {
        assertThat(secondsToCatchUp(mode, true)).isLessThan(1.1 * secondsToCatchUp(mode, false));
    }

    private double secondsToCatchUp(Mode mode, boolean areWatched) {
        start(5, number -> SPEC.mode(mode));
        cluster.bandwidth("n5", 20_000);
        if (areWatched) {
            watchAll(Ack.holders());
        }
        int keys = SampleSize.of(1_500, 3_000);
        burst(keys);
        return cluster.runUntil(() -> topics.get(4).size() == keys).toMillis() / 1e3;
    }

    // A node that is alone

    @ParameterizedTest
    @CsvSource({"n1:1, 10, true", "n1:1, 5, true", "n1:1, 0, true", "'late:1,n1:1', 10, true", "late:1, 10, false"})
    void nodeWhoseOtherSeedsRefuseConnectionsIsStale(String seeds, int joinSeconds, boolean isStale) {
        start(2);
        cluster.runUntil(cluster.node("n1").leave().toFuture()::isDone);
        GossipNode late = cluster.add(
                "late", node -> node.seeds(Seeds.fixed(seeds.split(",", -1))).joinWithin(ofSeconds(joinSeconds)));
        List<Boolean> stale = watch(late.topic(SPEC), Ack.holders());

        cluster.advance(ofMinutes(5));

        assertThat(stale).containsExactly(isStale);
    }

    @ParameterizedTest
    @CsvSource({"30, true", "90, false"})
    @Tag("slow")
    void lastInstanceIsStaleOnlyIfAnotherHasCrashedWithinTheHour(int minutesSinceCrash, boolean isStale) {
        start(3);
        cluster.crash("n3");
        cluster.advance(ofMinutes(minutesSinceCrash));
        List<List<Boolean>> ofPresentMembers = Stream.of(Ack.holders(), Ack.all())
                .map(who -> watch(topics.get(0), who))
                .toList();
        List<Boolean> ofTwo = watch(topics.get(0), Ack.of(2));

        cluster.runUntil(cluster.node("n2").leave().toFuture()::isDone);
        cluster.advance(ofMinutes(5));

        assertThat(ofPresentMembers).allSatisfy(stale -> assertThat(stale).endsWith(isStale));
        assertThat(ofTwo).endsWith(true);
    }
}
