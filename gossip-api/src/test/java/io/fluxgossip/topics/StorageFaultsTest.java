package io.fluxgossip.topics;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.MergingSpec;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Put;
import io.fluxgossip.SetTopic;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.ForwardingJournal;
import io.fluxgossip.fixtures.Latches;
import io.fluxgossip.fixtures.NoNetwork;
import io.fluxgossip.fixtures.PrivateFields;
import io.fluxgossip.model.Fsync;
import io.fluxgossip.model.NotReadyException;
import io.fluxgossip.model.StorageException;
import io.fluxgossip.model.Version;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.storage.Storage;
import io.fluxgossip.testing.MemoryStorage;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.scheduler.VirtualTimeScheduler;

/** No failed or hanging call of a storage costs stored data, and a start needs no room for all stored topics. */
@Tag("virtual-time")
class StorageFaultsTest {

    private static final Fsync EACH_SECOND = Fsync.every(Duration.ofSeconds(1));

    private static final TopicSpec<String, String> SPEC =
            TopicSpec.of("flags", Codec.utf8(), Codec.utf8()).durable(Fsync.eachWrite());

    private final MemoryStorage disk = new MemoryStorage(1);
    private UnaryOperator<Mono<Void>> deletions = UnaryOperator.identity();
    private UnaryOperator<Flux<Storage.Entry>> readings = UnaryOperator.identity();
    private final NavigableMap<Long, Integer> bytesByGeneration = new TreeMap<>();
    private final Set<Long> begunGenerations = new TreeSet<>();
    private final Set<Long> generationsWithAnEnd = new TreeSet<>();
    private int largestJournalBytes;
    private boolean hasRoom = true;

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(
            1, 1, node -> node.storage((name, id) -> disk.open(name, id).map(Changed::new)));

    private final class Changed extends ForwardingJournal {

        Changed(Storage.Journal real) {
            super(real);
        }

        @Override
        public Flux<Storage.Entry> records(String topic) {
            return readings.apply(super.records(topic));
        }

        @Override
        public Mono<Integer> append(Storage.JournalRecord next, boolean forced) {
            return super.append(next, forced).doOnNext(bytes -> {
                bytesByGeneration.merge(next.generation(), bytes, Integer::sum);
                begunGenerations.add(next.generation());
                if (next.state().last()) {
                    generationsWithAnEnd.add(next.generation());
                }
                int total = bytesByGeneration.values().stream().reduce(0, Integer::sum);
                largestJournalBytes = Math.max(largestJournalBytes, total);
            });
        }

        @Override
        public boolean hasRoom(long dataBytes) {
            return hasRoom && super.hasRoom(dataBytes);
        }

        @Override
        public Mono<Void> forget(String topic, long olderThan) {
            return deletions
                    .apply(super.forget(topic, olderThan))
                    .doOnSuccess(done -> bytesByGeneration.headMap(olderThan).clear());
        }
    }

    private Topic<String, String> filled(TopicSpec<String, String> spec) {
        Topic<String, String> topic = cluster.node("n1").topic(spec);
        IntStream.range(0, 100)
                .forEach(key -> topic.put("key" + key, "v".repeat(1_000)).subscribe());
        cluster.advance(Duration.ofSeconds(2));
        return topic;
    }

    private void writeEnoughForARewrite(Topic<String, String> topic) {
        for (int i = 0; i < 400; i++) {
            topic.put("key0", "x".repeat(20_000)).subscribe();
            cluster.advance(Duration.ofMillis(1));
        }
    }

    private GossipNode crashAndRestart(UnaryOperator<NodeSpec> settings) {
        disk.crash("n1");
        cluster.crash("n1");
        return cluster.restart("n1", settings);
    }

    private Health.State state() {
        return cluster.node("n1").currentHealth().state();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10})
    void failedDeletionLosesNothingAndIsRepeated(int secondsUntilCrash) {
        Topic<String, String> topic = filled(SPEC);
        disk.latency("n1", Duration.ofMillis(2), cluster.scheduler());
        deletions = call -> {
            deletions = UnaryOperator.identity();
            return Mono.delay(Duration.ofMillis(2), cluster.scheduler())
                    .then(Mono.error(new StorageException("I/O error")));
        };

        writeEnoughForARewrite(topic);
        cluster.advance(Duration.ofSeconds(secondsUntilCrash));

        assertThat(state()).isEqualTo(secondsUntilCrash < 5 ? Health.State.DEGRADED : Health.State.UP);
        assertThat(crashAndRestart(node -> node).topic(SPEC).size()).isEqualTo(100);
    }

    /** The disk stores about 10 MB a second, and the topic has 10 MB. */
    @ParameterizedTest
    @CsvSource({"1000, 3", "4000, 4", "8000, 5", "40000, 6"})
    @Tag("long")
    void journalStaysBoundedWhileWritesGoOnDuringRewrites(int writesPerSecond, int maxCopies) {
        int keys = 10_000;
        TopicSpec<String, String> spec =
                TopicSpec.of("prices", Codec.utf8(), Codec.utf8()).durable(EACH_SECOND);
        Topic<String, String> topic = cluster.node("n1").topic(spec);
        disk.latency("n1", Duration.ofMillis(25), cluster.scheduler());
        int[] writes = {0};
        Disposable writer = Mono.defer(() -> topic.putAll(Flux.range(0, writesPerSecond / 100)
                        .map(i -> Map.entry("key" + writes[0] % keys, writes[0]++ + "v".repeat(1_000)))))
                .then(Mono.delay(Duration.ofMillis(10), cluster.scheduler()))
                .repeat()
                .subscribe();

        cluster.advance(Duration.ofSeconds(40));
        writer.dispose();
        cluster.advance(Duration.ofSeconds(10));

        assertThat(writes[0]).isGreaterThan(3 * keys);
        assertThat(largestJournalBytes).isLessThan(maxCopies * keys * 1_020 + 3_000_000);
        Map<String, String> written = topic.snapshot();
        assertThat(crashAndRestart(node -> node).topic(spec).snapshot()).isEqualTo(written);
    }

    @Test
    void journalThatFillsTheDiskAfterACrashIsRewrittenWithoutAWrite() {
        deletions = _ -> Mono.never();
        writeEnoughForARewrite(filled(SPEC));
        assertThat(bytesByGeneration).hasSizeGreaterThan(2);
        deletions = UnaryOperator.identity();
        Topic<String, String> restarted = crashAndRestart(node -> node).topic(SPEC);
        hasRoom = false;

        assertThatThrownBy(() -> cluster.await(restarted.put("key0", "v"))).isInstanceOf(StorageException.class);
        cluster.advance(Duration.ofSeconds(5));

        assertThat(bytesByGeneration.values().stream().reduce(0, Integer::sum)).isLessThan(200_000);
        assertThat(crashAndRestart(node -> node).topic(SPEC).size()).isEqualTo(100);
    }

    @Test
    void eachGenerationOfChangesHasTheEndOfABatch() {
        Topic<String, String> topic = cluster.node("n1").topic(SPEC);
        String value = "v".repeat(30_000);
        IntFunction<Mono<Void>> batchOf =
                keys -> topic.putAll(IntStream.range(0, keys).boxed().collect(toMap(key -> "key" + key, _ -> value)));
        cluster.await(batchOf.apply(100));
        while (begunGenerations.size() == 1) {
            cluster.await(batchOf.apply(1));
            cluster.advance(Duration.ofMillis(100));
        }

        cluster.await(batchOf.apply(100)); // It exceeds the limit as the first batch of its generation.
        cluster.advance(Duration.ofSeconds(2));

        assertThat(begunGenerations).hasSizeGreaterThan(3).isEqualTo(generationsWithAnEnd);
    }

    @Test
    void topicThatCouldNotBeReadIsNotRewritten() {
        filled(SPEC);
        crashAndRestart(node -> node);
        cluster.advance(Duration.ofMinutes(6));
        cluster.add("n2");
        cluster.advance(Duration.ofSeconds(5));
        readings = records -> records.take(1).concatWith(Mono.error(new StorageException("I/O error")));

        Topic<String, String> topic = cluster.node("n1").topic(SPEC);
        writeEnoughForARewrite(topic);

        assertThat(topic.get("key0")).startsWith("x");
        assertThat(state()).isEqualTo(Health.State.DEGRADED);
        assertThat(crashAndRestart(node -> node).topic(SPEC).size()).isEqualTo(100);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyCopyThatCannotBeReadIsNotReadyUntilItCan(boolean hangs) {
        filled(SPEC);
        crashAndRestart(node -> node);
        cluster.advance(Duration.ofMinutes(6));
        readings = records -> hangs
                ? records.delaySubscription(Duration.ofSeconds(62), cluster.scheduler())
                : records.take(1).concatWith(Mono.error(new StorageException("I/O error")));

        Topic<String, String> topic = cluster.node("n1").topic(SPEC);
        CompletableFuture<@Nullable Void> ready = topic.ready().toFuture();
        CompletableFuture<@Nullable Version> write = topic.put("early", "v").toFuture();
        cluster.advance(Duration.ofSeconds(60));

        assertThat(ready).isNotDone();
        assertThat(write).failsWithin(Duration.ZERO).withThrowableThat().withCauseInstanceOf(NotReadyException.class);
        assertThat(state()).isEqualTo(Health.State.DEGRADED);

        readings = UnaryOperator.identity();
        cluster.advance(Duration.ofSeconds(8));
        write = topic.put("late", "v").toFuture();
        cluster.advance(Duration.ofSeconds(1));

        assertThat(CompletableFuture.allOf(ready, write)).isCompleted();
        assertThat(topic.size()).isEqualTo(101);
        assertThat(state()).isEqualTo(Health.State.UP);
    }

    @Test
    void slowDeletionFailsNoWriteThatTheStorageServes() {
        Topic<String, String> topic = filled(SPEC);
        deletions = call -> call.delaySubscription(Duration.ofMinutes(5), cluster.scheduler());
        writeEnoughForARewrite(topic);
        disk.latency("n1", Duration.ofSeconds(2), cluster.scheduler());
        cluster.advance(Duration.ofSeconds(40));

        CompletableFuture<@Nullable Version> write = topic.put("next", "v").toFuture();
        cluster.advance(Duration.ofSeconds(5));

        assertThat(write).isCompleted();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void hangingDiskCountsAsFailingUntilItAnswers(boolean isEachWrite) {
        TopicSpec<String, String> spec = isEachWrite ? SPEC : SPEC.durable(EACH_SECOND);
        Topic<String, String> topic = filled(spec);
        disk.latency("n1", Duration.ofSeconds(60), cluster.scheduler());
        List<CompletableFuture<Version>> writes = new ArrayList<>();
        for (int second = 0; second < 34; second++) {
            writes.add(topic.put("new" + second, "v").toFuture());
            cluster.advance(Duration.ofSeconds(1));
        }
        assertThat(writes).allMatch(CompletableFuture::isDone);
        assertThat(writes.subList(31, 34)).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(writes.get(0).isCompletedExceptionally()).isEqualTo(isEachWrite);
        int applied = topic.size();
        assertThat(applied).isBetween(130, 131);
        assertThat(state()).isEqualTo(Health.State.DEGRADED);

        disk.latency("n1", Duration.ZERO, cluster.scheduler());
        cluster.advance(Duration.ofSeconds(30));

        assertThat(state()).isEqualTo(Health.State.UP);
        assertThat(crashAndRestart(node -> node).topic(spec).size()).isEqualTo(applied);
    }

    @Test
    void nodeWithAHangingDiskCloses() {
        Topic<String, String> topic = filled(SPEC.durable());
        disk.latency("n1", Duration.ofHours(1), cluster.scheduler());
        topic.put("last", "v").subscribe();

        assertThat(cluster.runUntil(cluster.node("n1").leave().toFuture()::isDone))
                .isLessThan(Duration.ofSeconds(35));
    }

    @Test
    void topicsBeyondTheHeapAreReadWhenTheyAreOpened() {
        List<TopicSpec<String, String>> rooms = IntStream.range(0, 10)
                .mapToObj(i ->
                        TopicSpec.of("room" + i, Codec.utf8(), Codec.utf8()).durable())
                .toList();
        rooms.forEach(this::filled);
        AtomicInteger lateReadings = new AtomicInteger();
        readings = records -> records.doFirst(lateReadings::incrementAndGet)
                .delaySubscription(Duration.ofSeconds(1), cluster.scheduler());

        GossipNode node = crashAndRestart(settings -> settings.heapBudget(400_000));

        assertThat(node.storedTopics()).hasSize(10);
        for (TopicSpec<String, String> room : rooms) {
            Topic<String, String> topic = node.topic(room);
            cluster.runUntil(topic.ready().toFuture()::isDone);
            assertThat(topic.size()).isEqualTo(100);
            cluster.runUntil(topic.leave().toFuture()::isDone);
        }
        assertThat(lateReadings).hasValue(7);
    }

    /** Stores a value and then its delete, in records of their own, and has the node release the topic from memory. */
    private void storeADeletedValueOnDiskOnly() {
        Topic<String, String> topic = cluster.node("n1").topic(SPEC);
        for (Mono<Version> write : List.of(
                topic.put("revoked", "v"),
                topic.put("expired", "v", Put.expiring(Duration.ofMinutes(1))),
                topic.put("kept", "v"),
                topic.remove("revoked"))) {
            cluster.runUntil(write.toFuture()::isDone);
        }
        crashAndRestart(node -> node);
        cluster.advance(Duration.ofMinutes(6));
    }

    @Test
    void readersSeeNothingOfATopicUntilAllOfItsRecordsAreRead() {
        storeADeletedValueOnDiskOnly();
        readings = records -> records.delayElements(Duration.ofSeconds(1), cluster.scheduler());
        Topic<String, String> topic = cluster.node("n1").topic(SPEC);
        Set<Set<String>> seen = new HashSet<>();

        for (int step = 0; step < 20; step++) {
            seen.add(topic.keys());
            seen.add(topic.snapshot().keySet());
            topic.states().next().subscribe(state -> seen.add(state.entries().keySet()));
            topic.value("revoked").next().filter(Optional::isPresent).subscribe(value -> seen.add(Set.of("revoked")));
            assertThat(topic.get("revoked")).isNull();
            assertThat(topic.entry("revoked")).isNull();
            assertThat(topic.size()).isLessThan(2);
            cluster.advance(Duration.ofMillis(500));
        }

        assertThat(seen).containsExactlyInAnyOrder(Set.of(), Set.of("kept"));
    }

    @Test
    void readersSeeNoRemovedElementOfASetWhoseRecordsArePartlyRead() {
        MergingSpec<SetTopic<String, String>> spec =
                TopicSpec.set("groups", Codec.utf8(), Codec.utf8()).durable(Fsync.eachWrite());
        SetTopic<String, String> written = cluster.node("n1").topic(spec);
        cluster.await(written.add("admins", "revoked"));
        cluster.await(written.add("admins", "kept"));
        cluster.await(written.remove("admins", "revoked"));
        crashAndRestart(node -> node);
        cluster.advance(Duration.ofMinutes(6));
        readings = records -> records.collectList()
                .flatMapMany(all -> Flux.fromIterable(all.subList(0, all.size() - 1))
                        .concatWith(Mono.just(all.getLast()).delayElement(Duration.ofSeconds(1), cluster.scheduler())));

        SetTopic<String, String> groups = cluster.node("n1").topic(spec);

        assertThat(groups.elements("admins")).isEmpty();
        cluster.await(groups.ready());
        assertThat(groups.elements("admins")).containsOnly("kept");
    }

    @Test
    void callerThatMayBlockSeesTheStoredCountsAlthoughTheLoopIsBusy() {
        MergingSpec<CounterTopic<String>> spec =
                TopicSpec.counter("hits", Codec.utf8()).durable(Fsync.eachWrite());
        Duration limit = Duration.ofSeconds(30);
        VirtualTimeScheduler time = VirtualTimeScheduler.create();
        CountDownLatch free = new CountDownLatch(1);
        NodeSpec own = NodeSpec.of("test", "own")
                .storage((name, id) -> disk.open(name, id).map(Changed::new))
                .timers(time);
        GossipNode first = Objects.requireNonNull(own.start(new NoNetwork()).block(limit));
        first.topic(spec).add("page", 7).block(limit);
        first.dispose();
        first.onDispose().block(limit);
        try (GossipNode node = Objects.requireNonNull(own.start(new NoNetwork()).block(limit))) {
            time.advanceTimeBy(Duration.ofMinutes(6));
            readings = records -> records.delaySubscription(Duration.ofMillis(20));
            Loop loop = (Loop) PrivateFields.read(node.topic(SPEC), "loop");
            CountDownLatch busy = new CountDownLatch(1);
            Thread.ofPlatform()
                    .start(() -> loop.run(() -> {
                        busy.countDown();
                        Latches.await(free, limit);
                    }));
            Latches.await(busy, limit);

            CompletableFuture<Long> count =
                    CompletableFuture.supplyAsync(() -> node.topic(spec).get("page"), Thread.ofPlatform()::start);

            assertThat(count.copy()).failsWithin(Duration.ofMillis(200));
            free.countDown();
            assertThat(count).succeedsWithin(limit).isEqualTo(7L);
            node.dispose();
        }
    }

    @Test
    void topicWhoseReadingFailsHalfwayShowsNoDeletedValueAndIsWholeAfterTheNextStart() {
        storeADeletedValueOnDiskOnly();
        Topic<String, String> other = cluster.add("n2").topic(TopicSpec.of("flags", Codec.utf8(), Codec.utf8()));
        cluster.advance(Duration.ofSeconds(5));
        readings = records -> records.take(3).concatWith(Mono.error(new StorageException("I/O error")));

        Topic<String, String> topic = cluster.node("n1").topic(SPEC);
        cluster.runUntil(topic.put("later", "v").toFuture()::isDone);
        cluster.runUntilConverged();

        assertThat(List.of(topic.keys(), other.keys())).containsOnly(Set.of("later"));
        assertThat(crashAndRestart(node -> node).topic(SPEC).keys()).containsOnly("kept", "later");
    }

    @ParameterizedTest
    @ValueSource(strings = {"close", "leave", "leave the topic"})
    void writeThatWaitsUntilItsTopicIsReadIsStoredBeforeTheEnd(String end) {
        storeADeletedValueOnDiskOnly();
        readings = records -> records.delaySubscription(Duration.ofSeconds(3), cluster.scheduler());
        GossipNode node = cluster.node("n1");
        Topic<String, String> topic = node.topic(SPEC);
        CompletableFuture<@Nullable Version> write = topic.put("early", "v").toFuture();

        switch (end) {
            case "close" -> node.close();
            case "leave" -> node.leave().subscribe();
            default -> topic.leave().subscribe();
        }
        cluster.advance(Duration.ofSeconds(10));

        assertThat(write).isCompleted();
        assertThat(crashAndRestart(settings -> settings).topic(SPEC).keys()).containsOnly("kept", "early");
    }
}
