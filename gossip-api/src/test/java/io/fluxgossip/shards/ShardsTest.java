package io.fluxgossip.shards;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Distances;
import io.fluxgossip.fixtures.NoNetwork;
import io.fluxgossip.fixtures.TestNodes;
import io.fluxgossip.model.Detection;
import io.fluxgossip.model.Mode;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.testing.SimulatedCluster;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.util.context.Context;

/** Tests when singletons and shards start, stop and move their work. The storm of all features checks for overlaps. */
class ShardsTest {

    private static final TopicSpec<String, String> SPEC = TestNodes.SPEC.maxKeys(200_000);

    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(5, 1, node -> node.meters(meters));

    private final List<String> log = new ArrayList<>();

    /** How often each row runs now, and the highest of these numbers so far. */
    private final Map<String, Integer> running = new HashMap<>();

    private int mostRunning;

    private Mono<Void> logged(GossipNode node, Mono<?> work) {
        return work.doFirst(() -> log.add("start " + node.id().name()))
                .doFinally(end -> log.add(end + " " + node.id().name()))
                .then();
    }

    private List<String> holders() {
        return cluster.nodes().stream()
                .filter(node -> node.runningWork().getOrDefault("job", 0) > 0)
                .map(node -> node.id().name())
                .toList();
    }

    @Test
    void leaveWaitsForTheWorkAndCancelsItAfterTheLimit() {
        cluster.nodes()
                .forEach(node -> node.singleton("job")
                        .stopWithin(ofSeconds(2))
                        .run(stop -> logged(node, Mono.never()))
                        .subscribe());
        cluster.advance(ofSeconds(5));
        String first = holders().get(0);
        assertThat(meters.get("flux.gossip.work.running")
                        .tags("node", first, "name", "job")
                        .gauge()
                        .value())
                .isOne();
        log.clear();
        cluster.node(first).leave().subscribe();
        cluster.advance(ofMillis(1_900));
        assertThat(log).isEmpty();
        cluster.advance(ofMillis(200));
        assertThat(log).containsExactly("cancel " + first, "start " + holders().get(0));
    }

    @Test
    void nodeThatIsNotReadyGetsNoWork() {
        Topic<String, String> full = cluster.node("n1").topic(SPEC);
        full.putAll(Map.of("a", "longer than the limit", "b", "2")).block();
        cluster.add("small").topic(SPEC.maxBytes(2));
        cluster.node("small").singleton("job").run(stop -> stop).subscribe();
        cluster.advance(ofSeconds(30));
        assertThat(holders()).isEmpty();

        full.remove("a").block();
        cluster.advance(ofSeconds(30));
        assertThat(holders()).containsExactly("small");
    }

    @Test
    void theSmallerSideStopsAndTheSurvivorOfAnOverlapRestarts() {
        cluster.nodes()
                .forEach(node -> node.singleton("job")
                        .atLeast(3)
                        .run(stop -> logged(node, stop))
                        .subscribe());
        cluster.advance(ofSeconds(5));
        String first = holders().get(0);
        cluster.partition(first);
        cluster.advance(ofSeconds(30));
        assertThat(holders()).hasSize(1).doesNotContain(first);
        cluster.heal();
        cluster.advance(ofSeconds(30));
        assertThat(holders()).containsExactly(first);
        assertThat(log).last().isEqualTo("start " + first);
    }

    @Test
    void failedWorkIsStartedAgainWithABackoffAndCompletedWorkIsNot() {
        List<Long> startMillis = new ArrayList<>();
        cluster.node("n1")
                .singleton("job")
                .run(stop -> {
                    startMillis.add(cluster.time().toMillis());
                    if (startMillis.size() == 1) {
                        throw new StackOverflowError();
                    }
                    return startMillis.size() < 4 ? Mono.error(new IOException("no database")) : Mono.empty();
                })
                .subscribe();
        cluster.advance(Duration.ofMinutes(2));
        assertThat(startMillis)
                .extracting(millis -> millis - startMillis.get(0))
                .containsExactly(0L, 100L, 300L, 700L);
    }

    @Test
    void aFailedViewHandsItsRowsOverAndReachesTheSubscriber() {
        GossipNode node = cluster.node("n1");
        Topic<String, String> rows = node.topic(SPEC);
        rows.put("a", "1").block();
        CompletableFuture<@Nullable Void> end = node.shards("job")
                .run(
                        rows.view().mapValues((key, value) -> Integer.valueOf(value)),
                        (key, value, stop) -> logged(node, stop))
                .toFuture();
        cluster.advance(ofSeconds(3));
        rows.put("b", "no number").block();
        cluster.runUntil(end::isDone);
        assertThat(end).isCompletedExceptionally();
        assertThat(log).containsExactly("start n1", "onComplete n1");
        assertThat(node.runningWork()).isEmpty();
    }

    @Test
    void workThatBlocksDelaysNoOtherRow() {
        CompletableFuture<Void> released = new CompletableFuture<>();
        try (GossipNode node = Objects.requireNonNull(
                NodeSpec.of("test", "n").start(new NoNetwork()).block(ofSeconds(30)))) {
            Topic<String, String> rows = node.topic(SPEC);
            rows.putAll(Map.of("a", "", "b", "", "c", "", "d", "")).block(ofSeconds(30));
            AtomicInteger started = new AtomicInteger();
            node.shards("job")
                    .run(rows.view(), (key, value, stop) -> {
                        if (started.incrementAndGet() == 4) {
                            released.complete(null);
                        }
                        released.join();
                        return stop;
                    })
                    .subscribe();
            assertThat(released).succeedsWithin(ofSeconds(30));
        }
    }

    private Disposable runSingleton(GossipNode node, int atLeast) {
        return node.singleton("job")
                .atLeast(atLeast)
                .run(stop -> logged(node, stop))
                .subscribe();
    }

    /** Lets all nodes run these many rows, and returns the nodes on which each row has started since they settled. */
    private Map<String, List<String>> runRows(int rowCount, int atLeast, Function<String, Mono<?>> afterStop) {
        cluster.topics(SPEC)
                .get(0)
                .putAll(Flux.range(0, rowCount).map(i -> Map.entry("k" + i, "v")))
                .block();
        Map<String, List<String>> starts = new TreeMap<>();
        cluster.nodes().forEach(node -> runRows(node, atLeast, starts, afterStop));
        cluster.advance(ofSeconds(10));
        starts.values().forEach(nodes -> nodes.subList(0, nodes.size() - 1).clear());
        return starts;
    }

    private void runRows(
            GossipNode node, int atLeast, Map<String, List<String>> starts, Function<String, Mono<?>> afterStop) {
        node.shards("job")
                .atLeast(atLeast)
                .stopWithin(Duration.ofMinutes(2))
                .run(node.topic(SPEC).view(), (key, value, stop) -> {
                    starts.computeIfAbsent(key, absent -> new ArrayList<>())
                            .add(node.id().name());
                    mostRunning = Math.max(mostRunning, running.merge(key, 1, Integer::sum));
                    return stop.then(Mono.defer(() -> afterStop.apply(key)))
                            .doFinally(end -> running.merge(key, -1, Integer::sum));
                })
                .subscribe();
    }

    @Test
    void survivorThatSubscribesAfterTheCrashOfAllOthersRunsTheWork() {
        runSingleton(cluster.node("n1"), 1);
        cluster.advance(ofSeconds(5));
        List.of("n1", "n2", "n3", "n4").forEach(cluster::crash);
        cluster.advance(ofSeconds(1));
        GossipNode survivor = cluster.node("n5");
        runSingleton(survivor, 1);
        survivor.singleton("other").run(stop -> stop).subscribe();
        cluster.runUntil(() -> survivor.currentMembers().isEmpty());
        cluster.advance(ofSeconds(1));
        assertThat(survivor.runningWork()).isEqualTo(Map.of("job", 1, "other", 1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void newInstanceThatCannotConnectToOneMemberRunsTheWorkUnlessThatOneDoes(boolean isCandidate) {
        if (isCandidate) {
            runSingleton(cluster.node("n2"), 1);
        }
        cluster.advance(ofSeconds(2));
        GossipNode added = cluster.add("new", spec -> spec.seeds(Seeds.fixed("n1:1")));
        cluster.cut(List.of("new"), List.of("n2"));
        runSingleton(added, 1);
        cluster.advance(ofSeconds(25));
        assertThat(log).containsExactly(isCandidate ? "start n2" : "start new");
    }

    static List<Mode> slowModes() {
        return List.of(Mode.async(Duration.ofMinutes(5)), Mode.sync(ofSeconds(30)));
    }

    @ParameterizedTest
    @MethodSource("slowModes")
    void successorHoldsWhatItsPredecessorHasWritten(Mode mode) {
        List<String> read = new ArrayList<>();
        Map<String, Disposable> candidates = new HashMap<>();
        for (Topic<String, String> cursors : cluster.topics(SPEC.mode(mode))) {
            GossipNode node = cluster.nodes().get(candidates.size());
            candidates.put(
                    node.id().name(),
                    node.singleton("job")
                            .run(stop -> {
                                read.add(String.valueOf(cursors.get("cursor")));
                                return cursors.put("cursor", "begun")
                                        .then(stop)
                                        .then(cursors.put("cursor", "" + read.size()));
                            })
                            .subscribe());
        }
        for (int i = 0; i < 4; i++) {
            cluster.advance(ofSeconds(2));
            Objects.requireNonNull(candidates.get(holders().get(0))).dispose();
        }
        cluster.advance(ofSeconds(2));
        assertThat(read).containsExactly("null", "1", "2", "3", "4");
    }

    @Test
    void pauseRestartsOnlyTheRowsOfThePausedInstanceOnce() {
        Map<String, List<String>> starts = runRows(100, 1, key -> Mono.empty());
        cluster.pause("n3", ofSeconds(40));
        cluster.advance(ofSeconds(90));
        assertThat(starts.values())
                .anyMatch(nodes -> nodes.contains("n3"))
                .allSatisfy(nodes -> assertThat(nodes)
                        .hasSize(nodes.get(0).equals("n3") ? 3 : 1)
                        .endsWith(nodes.get(0)));
    }

    @Test
    void pauseOfAStandbyRestartsNothing() {
        cluster.nodes().forEach(node -> runSingleton(node, 1));
        cluster.advance(ofSeconds(5));
        log.clear();
        cluster.pause(holders().contains("n1") ? "n2" : "n1", ofSeconds(40));
        cluster.advance(ofSeconds(90));
        assertThat(log).isEmpty();
    }

    @Test
    void smallerSideGetsItsRowsBackByAnOrdinaryHandOver() {
        cluster.latency(ofMillis(1), ofMillis(40));
        Map<String, List<String>> starts = runRows(100, 3, key -> Mono.delay(ofMillis(500), cluster.scheduler()));
        cluster.partition("n1", "n2");
        cluster.advance(ofSeconds(60));
        mostRunning = 0;
        cluster.heal();
        cluster.advance(ofSeconds(30));
        assertThat(mostRunning).isOne();
        assertThat(starts.values())
                .allSatisfy(
                        nodes -> assertThat(nodes).hasSize(Set.of("n1", "n2").contains(nodes.get(0)) ? 3 : 1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rowThatIsSlowToStopDelaysOnlyItself(boolean doesItsInstanceLeave) {
        Set<String> slow = new HashSet<>();
        Function<String, Mono<?>> afterStop =
                key -> slow.contains(key) ? Mono.delay(ofSeconds(60), cluster.scheduler()) : Mono.empty();
        Map<String, List<String>> starts = runRows(200, 1, afterStop);
        starts.keySet().stream().filter(key -> key.endsWith("0")).forEach(slow::add);
        if (doesItsInstanceLeave) {
            cluster.node("n1").completeStreams();
        }
        runRows(cluster.add("new"), 1, starts, afterStop);
        cluster.advance(ofSeconds(5));
        assertThat(running).hasSize(200).doesNotContainValue(0);
        assertThat(starts.values()).anyMatch(nodes -> nodes.contains("new"));
        cluster.advance(ofSeconds(60));
        assertThat(running).doesNotContainValue(0);
        assertThat(mostRunning).isOne();
    }

    @Test
    @Tag("slow")
    void moreRowsBlockThanThereAreThreadsAndAllAreStopped() {
        try (GossipNode node = Objects.requireNonNull(
                NodeSpec.of("test", "n").start(new NoNetwork()).block(ofSeconds(30)))) {
            Topic<String, String> rows = node.topic(SPEC);
            rows.putAll(Flux.range(0, 1_100).map(i -> Map.entry("k" + i, "v"))).block(ofSeconds(30));
            CompletableFuture<Void> allThreadsBlock = new CompletableFuture<>();
            AtomicInteger started = new AtomicInteger();
            CompletableFuture<@Nullable Void> end = node.shards("job")
                    .stopWithin(Duration.ofHours(1))
                    .run(rows.view(), (key, value, stop) -> {
                        if (started.incrementAndGet() == 1_000) {
                            allThreadsBlock.complete(null);
                        }
                        return Mono.justOrEmpty(stop.block());
                    })
                    .toFuture();
            assertThat(allThreadsBlock).succeedsWithin(ofSeconds(60));
            assertThat(node.runningWork()).isEqualTo(Map.of("job", 1_000));
            node.completeStreams();
            assertThat(end).succeedsWithin(ofSeconds(60));
        }
    }

    @Test
    void errorsThatReactorThrowsRestartTheWorkWhichDoesNotCountMeanwhile() {
        Sinks.Many<String> input = Sinks.many().multicast().directBestEffort();
        GossipNode node = cluster.node("n1");
        node.singleton("job")
                .run(stop -> input.asFlux().doOnNext(element -> {
                    throw new NoClassDefFoundError(element);
                }))
                .subscribe();
        cluster.advance(ofSeconds(2));
        assertThatThrownBy(() -> input.tryEmitNext("Driver")).isInstanceOf(NoClassDefFoundError.class);
        cluster.advance(ofMillis(50));
        assertThat(input.currentSubscriberCount()).isZero();
        assertThat(node.runningWork()).isEqualTo(Map.of("job", 0));
        cluster.advance(ofMillis(100));
        assertThat(input.currentSubscriberCount()).isOne();
        assertThat(node.runningWork()).isEqualTo(Map.of("job", 1));
    }

    @Test
    void newInstancesTakeNoSingletonThatRunsWell() {
        runSingleton(cluster.node("n1"), 1);
        for (int i = 0; i < 10; i++) {
            cluster.advance(ofSeconds(3));
            runSingleton(cluster.add("new" + i), 1);
            cluster.advance(ofSeconds(3));
            cluster.crash("new" + i);
        }
        cluster.advance(ofSeconds(60));
        assertThat(log).containsExactly("start n1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"n2", "n3", "n4", "n5"})
    void singletonThatKeepsFailingReachesTheOneInstanceOnWhichItWorks(String healthy) {
        Consumer<GossipNode> run = node -> node.singleton("job")
                .atLeast(node.id().name().equals(healthy) ? 5 : 1)
                .run(stop -> node.id().name().equals(healthy)
                        ? logged(node, stop)
                        : Mono.error(new IOException("no database")))
                .subscribe();
        run.accept(cluster.node("n1"));
        cluster.advance(ofSeconds(40));
        cluster.nodes().subList(1, 5).forEach(run);
        cluster.advance(ofSeconds(15));
        assertThat(holders()).containsExactly(healthy);
        cluster.advance(Duration.ofMinutes(SampleSize.of(2, 5)));
        assertThat(log).containsExactly("start " + healthy);
    }

    @Test
    void singletonWhoseAttemptsEachTimeOutAfterAMinuteMovesAfterTheFifth() {
        cluster.node("n1")
                .singleton("job")
                .run(stop -> stop.timeout(ofSeconds(60), cluster.scheduler()))
                .subscribe();
        cluster.advance(ofSeconds(10));
        GossipNode other = cluster.node("n2");
        other.singleton("job").run(stop -> logged(other, stop)).subscribe();

        cluster.advance(ofSeconds(280));
        assertThat(log).isEmpty();
        cluster.advance(ofSeconds(20));
        assertThat(log).containsExactly("start n2");
    }

    @Test
    void singletonThatHasCompletedRunsAgainAfterItHasAlsoRunElsewhere() {
        cluster.nodes().forEach(node -> {
            node.singleton("job")
                    .run(stop -> Mono.fromRunnable(() -> log.add(node.id().name())))
                    .subscribe();
            cluster.advance(ofSeconds(5));
        });
        cluster.partition("n1");
        cluster.advance(ofSeconds(60));
        assertThat(log).hasSize(2).startsWith("n1");

        cluster.heal();
        cluster.advance(ofSeconds(60));

        assertThat(log).hasSize(3).endsWith("n1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void workThatWritesItsOwnRowIsRestartedWithABackoffThatAnotherWriterEnds(boolean removesItFirst) {
        Topic<String, String> rows = cluster.node("n1").topic(SPEC);
        rows.put("a", "first").block();
        cluster.node("n1")
                .shards("job")
                .run(rows.view(), (key, value, stop) -> {
                    log.add(value);
                    Mono<?> removal = removesItFirst
                            ? rows.remove(key).then(Mono.delay(ofMillis(1), cluster.scheduler()))
                            : Mono.empty();
                    return value.equals("fixed")
                            ? stop
                            : removal.then(rows.put(key, "run " + log.size())).then(stop);
                })
                .subscribe();
        cluster.advance(ofSeconds(60));
        assertThat(log).hasSizeBetween(8, 11);
        rows.put("a", "fixed").block();
        cluster.advance(ofSeconds(1));
        assertThat(log).endsWith("fixed");
    }

    @Test
    void healthSaysWhyWorkHasNotRunForAMinuteAndStaysUp() {
        GossipNode node = cluster.node("n1");
        runSingleton(node, 2);
        Disposable failing = node.singleton("import")
                .run(stop -> Mono.error(new IOException("no database")))
                .subscribe();
        cluster.advance(ofSeconds(55));
        assertThat(node.currentHealth().reasons()).isEmpty();
        cluster.advance(ofSeconds(15));
        assertThat(node.currentHealth().state()).isEqualTo(Health.State.UP);
        assertThat(node.currentHealth().reasons())
                .containsExactlyInAnyOrder(
                        "work 'job' has not run for a minute: there are fewer than 2 candidates (atLeast)",
                        "work 'import' has not run for a minute: it keeps failing for 'import': no database");
        runSingleton(cluster.node("n2"), 2);
        failing.dispose();
        cluster.advance(ofSeconds(5));
        assertThat(node.currentHealth().reasons()).isEmpty();
    }

    @Test
    void contextOfTheSubscriberReachesTheWork() {
        cluster.node("n1")
                .singleton("job")
                .run(stop -> Mono.deferContextual(context -> Mono.just(log.add(context.get("tenant")))))
                .contextWrite(Context.of("tenant", "shop"))
                .subscribe();
        cluster.advance(ofSeconds(2));
        assertThat(log).containsExactly("shop");
    }

    @Test
    void entriesDoNotGrowWithTheNumberOfCandidates() {
        IntStream.range(0, 15).forEach(i -> cluster.add("m" + i));
        cluster.nodes().forEach(node -> runSingleton(node, 1));
        cluster.advance(ofSeconds(20));
        runSingleton(cluster.add("last"), 1);
        cluster.advance(ofSeconds(5));
        Topic<String, String> entries =
                cluster.add("reader").topic(TopicSpec.of("shards/job", Codec.utf8(), Codec.utf8()));
        cluster.advance(ofSeconds(5));
        assertThat(entries.snapshot().values())
                .hasSize(21)
                .allSatisfy(entry -> assertThat(entry).hasSizeLessThan(200));
    }

    @Test
    void aChangedRowCostsOneStartAndANewInstanceTakesItsShare() {
        int rowCount = SampleSize.of(2_000, 100_000);
        Topic<String, String> rows = cluster.topics(SPEC).get(0);
        rows.putAll(Flux.range(0, rowCount).map(i -> Map.entry("k" + i, "v"))).subscribe();
        Map<String, String> started = new HashMap<>();
        Consumer<GossipNode> join = node -> node.shards("job")
                .run(node.topic(SPEC).view(), (key, value, stop) -> {
                    started.merge(key, node.id().name(), (first, second) -> "twice");
                    return stop;
                })
                .subscribe();

        cluster.advance(ofSeconds(10));
        cluster.nodes().subList(0, 4).forEach(join);
        cluster.advance(ofSeconds(10));

        started.clear();
        join.accept(cluster.node("n5"));
        cluster.advance(ofSeconds(10));
        assertThat(started.values()).containsOnly("n5").hasSizeBetween(rowCount / 10, (int) (1.3 * rowCount / 5));
        Map<String, String> holders = cluster.await(
                cluster.node("n1").shards("job").holders(rows.view()).states().next());
        assertThat(holders).hasSize(rowCount).containsAllEntriesOf(started);

        started.clear();
        Object entries =
                cluster.node("n1").fingerprints().blockOptional().orElseThrow().get("shards/job");
        rows.put("k1", "changed").block();
        cluster.advance(ofSeconds(10));
        assertThat(started).containsOnlyKeys("k1").doesNotContainValue("twice");
        assertThat(cluster.node("n1").fingerprints().block())
                .extractingByKey("shards/job")
                .isEqualTo(entries);
    }

    @Test
    @Tag("slow")
    void candidateThatEndsDuringALongPartitionDoesNotBlockTheOtherSide() {
        try (SimulatedCluster three = SimulatedCluster.of(3, 1)) {
            Disposable job = three.node("n1").singleton("job").run(stop -> stop).subscribe();
            three.advance(ofSeconds(10));
            three.node("n2").singleton("job").run(stop -> stop).subscribe();
            three.advance(ofSeconds(10));
            three.partition("n1");
            job.dispose();
            three.advance(ofHours(2));

            three.heal();
            three.advance(ofHours(SampleSize.of(1, 2)));

            assertThat(three.node("n2").runningWork()).containsEntry("job", 1);
            assertThat(Objects.requireNonNull(three.node("n1").fingerprints().block())
                            .keySet())
                    .isEmpty();
        }
    }

    @Test
    @Tag("slow")
    void candidateThatEndsWhileAMemberIsPausedAndForgottenBlocksNoLaterOne() {
        try (SimulatedCluster forgetful = SimulatedCluster.of(
                3, 1, node -> node.detection(Detection.probing().withForgetAfter(ofMinutes(10))))) {
            Disposable job =
                    forgetful.node("n1").singleton("job").run(stop -> stop).subscribe();
            forgetful.advance(ofSeconds(10));
            Disposable other =
                    forgetful.node("n2").singleton("job").run(stop -> stop).subscribe();
            forgetful.advance(ofSeconds(10));
            forgetful.pause("n2", ofHours(2));
            forgetful.advance(ofMinutes(1));
            job.dispose();
            forgetful.advance(ofHours(2));

            forgetful.advance(ofMinutes(20));
            assertThat(forgetful.node("n1").currentMembers()).hasSize(2);

            forgetful.node("n3").singleton("job").run(stop -> stop).subscribe();
            other.dispose();
            forgetful.advance(ofSeconds(30));

            assertThat(forgetful.node("n3").runningWork()).containsEntry("job", 1);
        }
    }

    @Test
    void onlyCandidateSaysThatAnotherTopicKeepsItFromBecomingReady() {
        IntStream.range(0, 10)
                .forEach(i -> cluster.node("n2").topic(SPEC).put("k" + i, "v").block());
        cluster.advance(ofSeconds(5));
        GossipNode node = cluster.node("n1");
        node.topic(SPEC.maxKeys(1));

        runSingleton(node, 1);
        cluster.advance(ofSeconds(70));

        assertThat(holders()).isEmpty();
        assertThat(node.currentHealth().reasons())
                .contains("work 'job' has not run for a minute: this node or the view of its rows is not ready")
                .anyMatch(reason -> reason.contains("'" + SPEC.name() + "'") && reason.contains("maxKeys"));
    }

    private String holderOfWorkThatNeedsAMajority() {
        cluster.nodes()
                .forEach(node ->
                        node.singleton("job").atLeast(3).run(stop -> stop).subscribe());
        cluster.advance(ofSeconds(20));
        return holders().getFirst();
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "false, 0", "true, 1", "false, 1"})
    void smallerSideStopsBeforeTheMajorityStarts(boolean isSilent, int companions) {
        String holder = holderOfWorkThatNeedsAMajority();
        List<String> others = new ArrayList<>(List.of("n1", "n2", "n3", "n4", "n5"));
        others.remove(holder);
        List<String> minority = new ArrayList<>(others.subList(0, companions));
        others.removeAll(minority);
        minority.add(holder);
        Distances.cut(cluster, minority, others, isSilent);

        cluster.runUntil(() -> holders().stream().anyMatch(others::contains));

        assertThat(holders()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void holderWhoseMessagesAreLostStopsBeforeTheMajorityStarts(int companions) {
        String holder = holderOfWorkThatNeedsAMajority();
        List<String> others = new ArrayList<>(List.of("n1", "n2", "n3", "n4", "n5"));
        others.remove(holder);
        List<String> minority = new ArrayList<>(others.subList(0, companions));
        others.removeAll(minority);
        minority.add(holder);
        minority.forEach(from -> others.forEach(to -> cluster.cutSilently(from, to)));

        cluster.runUntil(() -> holders().stream().anyMatch(others::contains));

        for (int check = 0; check < 600; check++) {
            assertThat(holders()).doesNotContain(holder);
            cluster.advance(ofMillis(100));
        }
    }

    @Test
    void shortSuspicionStopsWorkThatNeedsAMajorityOnlyBriefly() {
        String holder = holderOfWorkThatNeedsAMajority();
        List<String> others = Stream.of("n1", "n2", "n3", "n4", "n5")
                .filter(name -> !name.equals(holder))
                .toList();
        cluster.cutSilently(List.of(holder), others);
        cluster.runUntil(() -> holders().isEmpty());

        cluster.heal();

        assertThat(cluster.runUntil(() -> !holders().isEmpty())).isLessThan(ofSeconds(3));
    }
}
