package io.fluxgossip.topics;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.Diff;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.Watch;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.OverloadedException;
import io.fluxgossip.model.Scope;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.WriteRefusedException;
import io.fluxgossip.node.topic.LocalTopic;
import io.fluxgossip.testing.MemoryStorage;
import io.fluxgossip.testing.SimulatedCluster;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Steps arrive whole, and a reader says when it waits for one. The storm of all features checks each state. */
class StepsTest {

    private static final TopicSpec<String, String> PLAIN = TopicSpec.of("board", Codec.utf8(), Codec.utf8());
    private static final TopicSpec<String, String> ORDERED = PLAIN.ordered();
    private static final int KEYS = 1_000;

    private final MemoryStorage disks = new MemoryStorage(1);
    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();

    private final AtomicInteger encoded = new AtomicInteger();

    private final Codec<String> counting = new Codec<>() {
        @Override
        public Bytes encode(String value) {
            encoded.incrementAndGet();
            return Bytes.utf8(value);
        }

        @Override
        public String decode(Bytes bytes) {
            return Codec.utf8().decode(bytes);
        }
    };

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(
                    2, 1, node -> node.storage(disks).meters(meters))
            .latency(ofMillis(1));

    private static Map<String, String> step(int number, int keys) {
        String value = number + " " + "x".repeat(600);
        return IntStream.range(0, keys).boxed().collect(Collectors.toMap(key -> "k" + key, _ -> value));
    }

    /** Returns the numbers of different values that the states of a topic have had. */
    private static Set<Integer> mixturesOf(Topic<String, String> topic) {
        Set<Integer> mixtures = new HashSet<>();
        topic.states()
                .filter(state -> state.size() > 0)
                .subscribe(
                        state -> mixtures.add(
                                state.size() < KEYS
                                        ? -1
                                        : Set.copyOf(state.entries().values()).size()),
                        _ -> {});
        return mixtures;
    }

    @Test
    void optionIsAddedToATopicThatHoldsAPartOfTheLastWritesOfACrashedWriter() {
        List<Topic<String, String>> plain = cluster.topics(PLAIN);
        cluster.advance(Duration.ofSeconds(5));
        cluster.bandwidth("n2", 200_000);
        plain.get(1).putAll(Flux.fromIterable(step(1, KEYS).entrySet())).block();
        cluster.advance(Duration.ofSeconds(2));
        cluster.crash("n2");
        cluster.advance(Duration.ofMinutes(1));
        assertThat(plain.getFirst().size()).isStrictlyBetween(0, KEYS);

        Topic<String, String> ordered = cluster.add("n3").topic(ORDERED);
        cluster.await(ordered.ready());

        assertThat(ordered.size()).isEqualTo(plain.getFirst().size());
    }

    @Test
    @Tag("slow")
    void readerWhoseBudgetBarelyFitsTheTopicSeesWholeSteps() {
        try (SimulatedCluster small = SimulatedCluster.of(2, 1, node -> node.heapBudget(4 << 20))) {
            List<Topic<String, String>> copies = small.topics(PLAIN);
            Set<Integer> mixtures = mixturesOf(copies.get(1));
            small.bandwidth("n2", 200_000);
            for (String value : List.of("v1", "v2")) {
                small.await(copies.getFirst()
                        .putAll(IntStream.range(0, 22_000)
                                .boxed()
                                .collect(Collectors.toMap(key -> "k" + key, _ -> value))));
                small.runUntil(() -> value.equals(copies.get(1).get("k0")));
            }
            small.advance(Duration.ofSeconds(5));

            assertThat(mixtures).containsOnly(1);
        }
    }

    @Test
    void stepWithMoreRemovalsThanTombstonesAndAMergeFunctionAreRefused() {
        Topic<String, String> topic = cluster.node("n1").topic(ORDERED.maxTombstones(1));

        assertThatThrownBy(() -> topic.write(Map.of(), Set.of("a", "b")).block())
                .hasMessageContaining("maxTombstones");
        assertThatThrownBy(() -> ORDERED.merging((one, _) -> one)).hasMessageContaining("ordered and merging");
        assertThatThrownBy(() -> cluster.node("n1").topic(PLAIN.maxTombstones(1)))
                .hasMessageContaining("differ in ordered");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void stepsArriveWholeInBothModesAndAcrossASwitch(boolean isSync) {
        Mode first = isSync ? Mode.sync() : Mode.async(Duration.ofMinutes(1));
        List<Topic<String, String>> copies = cluster.topics(PLAIN.mode(first));
        Set<Integer> mixtures = mixturesOf(copies.get(1));
        cluster.bandwidth("n2", 500_000);

        copies.get(0).putAll(step(1, KEYS)).block();
        cluster.advance(Duration.ofMinutes(3));
        copies.get(0).putAll(step(2, KEYS)).block();
        copies.get(0)
                .switchTo(isSync ? Mode.async(ofSeconds(1)) : Mode.sync(), Scope.CLUSTER)
                .subscribe();
        cluster.runUntilConverged();

        assertThat(mixtures).containsExactly(1);
        assertThat(copies.get(1).snapshot()).isEqualTo(step(2, KEYS));
    }

    @Test
    void versionOfAWriteStandsForItsPutsAndRemovals() {
        List<Topic<String, String>> copies = cluster.topics(PLAIN);
        copies.get(0).put("open", "yes").block();
        cluster.runUntilConverged();
        cluster.bandwidth("n2", 500_000);

        Version version = Objects.requireNonNull(
                copies.get(0).write(step(1, KEYS), Set.of("open")).block());
        cluster.await(copies.get(1).await(version));

        assertThat(copies.get(1).snapshot()).isEqualTo(step(1, KEYS));
    }

    @Test
    void stepIsRefusedAsAWholeAndMayUseTheRoomThatItFrees() {
        Topic<String, String> topic = cluster.node("n1").topic(ORDERED.maxKeys(2));
        topic.putAll(Map.of("a", "1", "b", "1")).block();

        assertThatThrownBy(topic.putAll(Map.of("a", "2", "c", "2"))::block).hasMessageContaining("maxKeys");
        assertThatThrownBy(topic.write(Map.of("c", "x".repeat(70_000)), Set.of("a"))::block)
                .hasMessageContaining("maxEntryBytes");
        assertThatThrownBy(topic.putAll(step(0, 250_001))::block).hasMessageContaining("at most 250000");
        assertThatThrownBy(topic.write(Map.of("a", "2"), Set.of("a"))::block)
                .hasMessageContaining("both put and removed");
        assertThat(topic.snapshot()).isEqualTo(Map.of("a", "1", "b", "1"));

        topic.write(Map.of("c", "2"), Set.of("a")).block();
        assertThat(topic.snapshot()).isEqualTo(Map.of("b", "1", "c", "2"));
    }

    @Test
    void writeIsAStepOrFailsWithoutTheOptionToo() {
        Topic<String, String> topic = cluster.node("n1").topic(PLAIN.maxKeys(2));
        topic.write(Map.of("a", "1", "b", "1"), Set.of()).block();

        assertThatThrownBy(topic.write(Map.of("a", "2", "c", "2"), Set.of())::block)
                .hasMessageContaining("maxKeys");

        assertThat(topic.snapshot()).isEqualTo(Map.of("a", "1", "b", "1"));
    }

    @Test
    void mapThatMeetsALimitIsWrittenRowByRow() {
        Topic<String, String> topic = cluster.node("n1").topic(PLAIN);
        Map<String, String> rows = new TreeMap<>(Map.of("a", "1", "b", "x".repeat(70_000), "c", "3"));

        assertThatThrownBy(topic.putAll(rows)::block).hasMessageContaining("maxEntryBytes");
        assertThat(topic.keys()).containsExactly("a");

        topic.remove("a").block();
        assertThatThrownBy(topic.mirrorMaps(Flux.just(rows))::block).hasMessageContaining("maxEntryBytes");
        assertThat(topic.size()).isLessThanOrEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"write", "putAll", "mirror"})
    void batchFarAboveMaxBytesIsRefusedBeforeAllIsEncoded(String call) {
        Topic<String, String> topic = cluster.node("n1")
                .topic(TopicSpec.of("board", Codec.utf8(), counting).maxBytes(70_000));
        cluster.await(topic.ready());
        Map<String, String> rows = step(1, 10 * KEYS);

        Mono<?> result = switch (call) {
            case "write" -> topic.write(rows, Set.of());
            case "putAll" -> topic.putAll(rows);
            default -> topic.mirrorMaps(Flux.just(rows));
        };

        assertThatThrownBy(result::block)
                .isInstanceOf(WriteRefusedException.class)
                .hasMessageContaining("maxBytes");
        assertThat(encoded).hasValueLessThan(KEYS);
        assertThat(topic.size()).isBetween(call.equals("write") ? 0 : 100, call.equals("write") ? 0 : 120);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void newNodeGetsWhatTheLastHolderHasOfAStepThatItHasRefusedInPart(boolean isFull) {
        Topic<String, String> holder =
                cluster.node("n2").topic((isFull ? PLAIN.maxKeys(500) : PLAIN.maxEntryBytes(1_000)).partial());
        Map<String, String> rows = new TreeMap<>(step(1, KEYS));
        rows.put("k10", "x".repeat(2_000));
        cluster.node("n1").topic(PLAIN).putAll(rows).block();
        cluster.advance(ofSeconds(5));
        cluster.crash("n1");
        cluster.advance(ofSeconds(60));
        assertThat(holder.size()).isBetween(500, KEYS - 1);

        Topic<String, String> joining = cluster.add("n3").topic(PLAIN);

        assertThat(cluster.runUntil(joining.ready().toFuture()::isDone)).isLessThan(ofSeconds(5));
        assertThat(joining.keys()).isEqualTo(holder.keys());
    }

    @Test
    void joinDoesNotWaitForSingleWritesOfACrashedWriterWhoseStepIsHeld() {
        List<Topic<String, String>> copies = cluster.topics(PLAIN);
        copies.getFirst().putAll(step(1, 2)).block();
        cluster.advance(ofSeconds(5));
        cluster.bandwidth("n1", 300_000);
        copies.getFirst().putAll(Flux.fromIterable(step(2, 3_000).entrySet())).block();
        cluster.advance(ofSeconds(3));
        cluster.crash("n1");
        assertThat(copies.getLast().size()).isBetween(100, 2_900);

        Topic<String, String> joining = cluster.add("n3").topic(PLAIN);

        assertThat(cluster.runUntil(joining.ready().toFuture()::isDone)).isLessThan(ofSeconds(10));
    }

    @Test
    void mapsThatWaitForTheDiskDelayNoOtherTopic() {
        try (SimulatedCluster small =
                SimulatedCluster.of(1, 1, node -> node.heapBudget(2 << 20).storage(disks))) {
            Topic<String, String> stored = small.node("n1").topic(PLAIN.durable());
            Topic<String, String> flags = small.node("n1").topic(TopicSpec.of("flags", Codec.utf8(), Codec.utf8()));
            small.await(stored.ready());
            disks.latency("n1", ofSeconds(1), small.scheduler());
            CompletableFuture<@Nullable Void> waiting = stored.putAll(step(1, KEYS))
                    .and(stored.putAll(step(2, KEYS)))
                    .toFuture();

            flags.putAll(step(1, 300)).subscribe();

            assertThat(waiting).isNotDone();
            assertThat(flags.size()).isEqualTo(300);
        }
    }

    @Test
    void largeMapsWaitForRoomOneAfterTheOtherAndALeaveWaitsForThem() {
        try (SimulatedCluster small = SimulatedCluster.of(1, 1, node -> node.heapBudget(2 << 20))) {
            GossipNode node = small.node("n1");
            Topic<String, String> topic = node.topic(TopicSpec.of("board", Codec.utf8(), counting));
            AtomicInteger encodedAtOnce = new AtomicInteger();

            // An inline subscriber occupies the loop, so its writes wait for it.
            CompletableFuture<@Nullable Void> all = topic.changes(
                            Watch.<String>all().updatesOnly())
                    .next()
                    .flatMap(_ -> Flux.range(0, 10)
                            .flatMap(number -> topic.putAll(step(number, KEYS)))
                            .then()
                            .and(node.leave().doFirst(() -> encodedAtOnce.set(encoded.get()))))
                    .contextWrite(GossipNode.INLINE)
                    .toFuture();
            topic.put("k0", "first").subscribe();
            small.runUntil(all::isDone);

            assertThat(encodedAtOnce).hasValueBetween(KEYS, 4 * KEYS);
            assertThat(all).isCompleted();
            assertThat(topic.snapshot()).isEqualTo(step(9, KEYS));
        }
    }

    @Test
    void mapIsWrittenOnANodeThatRefusesSingleWritesAsOverloaded() {
        Topic<String, String> topic = cluster.node("n1").topic(PLAIN.durable());
        cluster.await(topic.ready());
        disks.latency("n1", ofSeconds(1), cluster.scheduler());
        AtomicBoolean isOverloaded = new AtomicBoolean();
        for (int i = 0; i < 10_000 && !isOverloaded.get(); i++) {
            topic.put("burst", "x".repeat(60_000))
                    .subscribe(null, failure -> isOverloaded.set(failure instanceof OverloadedException));
        }
        assertThat(isOverloaded).isTrue();

        cluster.await(topic.putAll(Map.of("a", "1", "b", "2"))
                .and(topic.mirror(Flux.just(new Diff<>(false, Map.of("c", "3"), Set.of())))));

        assertThat(topic.keys()).contains("a", "b", "c");
    }

    @Test
    void newNodeMergesALargeHistoryInSlicesAndShowsOnlyWholeStates() {
        Topic<String, String> writer = cluster.node("n1").topic(PLAIN);
        cluster.await(writer.ready());
        int rows = 30_000;
        Version last = Objects.requireNonNull(writer.write(
                        IntStream.range(0, rows).boxed().collect(Collectors.toMap(key -> "k" + key, _ -> "v")),
                        Set.of())
                .block());
        Topic<String, String> reader = cluster.node("n2").topic(PLAIN.durable());
        Set<Integer> inStates = new TreeSet<>();
        Set<Integer> inSnapshots = new TreeSet<>();
        Set<Integer> inStore = new TreeSet<>();
        reader.states().subscribe(state -> inStates.add(state.size()));
        reader.changes()
                .filter(_ -> inStore.add(reader.size()))
                .subscribe(_ -> inSnapshots.add(reader.snapshot().size()));
        Mono<Integer> whenReady =
                reader.ready().then(Mono.fromSupplier(() -> reader.keys().size()));
        Mono<Integer> whenHeld = reader.await(last).map(_ -> reader.keys().size());

        assertThat(cluster.await(Flux.merge(whenReady, whenHeld).collectList())).containsExactly(rows, rows);

        cluster.advance(ofSeconds(1));
        assertThat(inStore).hasSizeGreaterThan(3);
        assertThat(inStates).containsExactly(0, rows);
        assertThat(inSnapshots).containsExactly(0, rows);
        cluster.crash("n1");
        cluster.advance(ofSeconds(2));
        cluster.crash("n2");
        assertThat(cluster.restart("n2").topic(PLAIN.durable()).size()).isEqualTo(rows);
    }

    @Test
    void mirrorAfterACrashShowsNoMixtureWithTheLostStepOfTheMirrorBeforeIt() {
        cluster.add("n3");
        List<Topic<String, String>> copies = cluster.topics(PLAIN);
        Map<String, String> first = Map.of("a", "open", "b", "open");
        Map<String, String> lost = Map.of("a", "suspended", "b", "suspended");
        Map<String, String> third = Map.of("a", "open", "b", "closed");
        Set<Map<String, String>> shown = new HashSet<>();
        copies.forEach(copy -> copy.states().subscribe(state -> shown.add(Map.copyOf(state.entries())), _ -> {}));
        cluster.await(copies.getFirst().mirrorMaps(Flux.just(first)));
        cluster.advance(ofSeconds(5));
        cluster.partition("n2");
        cluster.await(copies.getFirst().mirrorMaps(Flux.just(lost)));
        cluster.advance(ofMillis(50));
        cluster.crash("n1");
        assertThat(copies.get(2).snapshot()).isEqualTo(lost);

        copies.get(1).mirrorMaps(Flux.just(third).concatWith(Flux.never())).subscribe(null, _ -> {});
        cluster.advance(ofSeconds(3));
        cluster.heal();
        cluster.advance(ofSeconds(30));

        assertThat(shown).containsExactlyInAnyOrder(Map.of(), first, lost, third);
    }

    @Test
    void mirrorThatHasAllOfTheLastWriterLeavesUnchangedRowsAlone() {
        List<Topic<String, String>> copies = cluster.topics(PLAIN);
        cluster.await(copies.get(0).mirrorMaps(Flux.just(Map.of("a", "1", "b", "1"))));
        cluster.runUntilConverged();

        cluster.await(copies.get(1).mirrorMaps(Flux.just(Map.of("a", "1", "b", "2"))));

        assertThat(Objects.requireNonNull(copies.get(1).entry("a")).origin().name())
                .isEqualTo("n1");
        assertThat(copies.get(1).get("b")).isEqualTo("2");
    }

    @Test
    void mirrorCorrectsLateRowsInOneStep() {
        List<Topic<String, String>> copies = cluster.topics(PLAIN);
        copies.get(0).mirrorMaps(Flux.just(step(1, 2)).concatWith(Flux.never())).subscribe(null, _ -> {});
        cluster.advance(ofSeconds(5));
        cluster.partition("n2");
        copies.get(1).putAll(step(2, 100)).block();
        cluster.advance(ofMinutes(1));
        Set<Integer> sizes = new HashSet<>();
        copies.get(1).states().subscribe(state -> sizes.add(state.size()), _ -> {});

        cluster.heal();
        cluster.advance(ofMinutes(1));

        assertThat(sizes).containsExactlyInAnyOrder(100, 2);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void restartBetweenTwoRecordsOfAStepHasAllOfItOrNothing(int storedRecords) {
        cluster.crash("n2");
        Topic<String, String> topic = cluster.node("n1").topic(PLAIN.durable());
        cluster.await(topic.putAll(step(1, KEYS)));
        disks.latency("n1", ofMillis(50), cluster.scheduler());
        int records = disks.records("n1");
        topic.putAll(step(2, KEYS)).onErrorComplete().subscribe();
        cluster.runUntil(() -> disks.records("n1") == records + storedRecords);
        disks.crash("n1");
        cluster.crash("n1");
        disks.latency("n1", Duration.ZERO, cluster.scheduler());

        Topic<String, String> restarted = cluster.restart("n1").topic(PLAIN.durable());

        assertThat(restarted.snapshot()).isIn(List.of(step(1, KEYS), step(2, KEYS)));
    }

    @Test
    void readerNamesTheWriterOfAStepThatDoesNotArrive() {
        List<Topic<String, String>> copies = cluster.topics(PLAIN);
        cluster.advance(ofSeconds(5));
        cluster.bandwidth("n2", 30_000);
        copies.get(0).putAll(step(1, KEYS)).block();

        cluster.advance(ofSeconds(15));

        assertThat(cluster.node("n2").currentHealth().reasons().toString()).contains("topic 'board'", "step of n1");
        assertThat(meters.get("flux.gossip.step.wait").tag("node", "n2").gauge().value())
                .isBetween(10_000.0, 15_000.0);
        cluster.runUntilConverged();
        cluster.advance(ofSeconds(2));
        assertThat(cluster.node("n2").currentHealth().reasons()).isEmpty();
    }

    @Test
    void holderWithoutTheOptionIsNamedOnce() {
        try (LogLines log = LogLines.ofAllLevels()) {
            cluster.node("n1").topic(ORDERED).put("k", "v").block();
            cluster.node("n2").topic(PLAIN);
            cluster.advance(ofSeconds(30));

            assertThat(log.all())
                    .filteredOn(line -> line.contains("'board' is not ordered on n2"))
                    .hasSize(1);
        }
    }

    @Test
    @Tag("slow")
    void waitingSegmentsOnABreakingLineTakeAboutOneCopyOfTheBudget() {
        Topic<String, String> writer = cluster.node("n1").topic(ORDERED);
        writer.putAll(step(0, KEYS)).block();
        cluster.advance(ofSeconds(5));
        cluster.bandwidth("n2", 20_000);
        Topic<String, String> reader = cluster.node("n2").topic(ORDERED);
        long most = 0;
        for (int round = 1; round <= 20; round++) {
            writer.putAll(step(round, KEYS)).block();
            cluster.advance(ofSeconds(17));
            most = Math.max(
                    most, ((LocalTopic<?, ?>) reader).topicWriter().heapBudget().stagedBytes());
            cluster.partition("n2");
            cluster.advance(ofSeconds(30));
            cluster.heal();
        }

        assertThat(reader.size()).isZero();
        assertThat(most).isBetween(KEYS * 300L, KEYS * 1_500L);
        cluster.runUntilConverged();
        assertThat(reader.snapshot()).isEqualTo(step(20, KEYS));
    }
}
