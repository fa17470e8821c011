package io.fluxgossip.strict;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.EventTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Merges;
import io.fluxgossip.MergingSpec;
import io.fluxgossip.MergingTopic;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Seeds;
import io.fluxgossip.SiblingsTopic;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.Watch;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.NoNetwork;
import io.fluxgossip.model.NodeClosedException;
import io.fluxgossip.model.NotHandedOverException;
import io.fluxgossip.model.NotReadyException;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.WriteRefusedException;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;
import reactor.test.scheduler.VirtualTimeScheduler;
import reactor.util.function.Tuple2;

/** On a strict node that has never been ready, writes wait for the check of their topic. */
class EarlyWritesTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final TopicSpec<String, String> TEXTS = TopicSpec.of("t", Codec.utf8(), Codec.utf8());
    private static final TopicSpec<String, Long> NUMBERS = TopicSpec.of("t", Codec.utf8(), Codec.json(Long.class));
    private static final TopicSpec<String, String> OTHER = TopicSpec.of("other", Codec.utf8(), Codec.utf8());

    private static final MergingSpec<SiblingsTopic<String, String>> SIBLINGS =
            TopicSpec.siblings("siblings", Codec.utf8(), Codec.utf8());

    /** In a simulated cluster, a write that waits advances the time. */
    @Nested
    class InACluster {
        private final SimulatedCluster cluster = SimulatedCluster.of(2, 1);
        private final Topic<String, String> old = cluster.topics(TEXTS).get(0);

        @BeforeEach
        void fill() {
            IntStream.range(0, 30).forEach(i -> old.put("k" + i, "text").block(LIMIT));
            cluster.advance(ofSeconds(5));
        }

        @AfterEach
        void close() {
            cluster.close();
        }

        @Test
        void versionThatCannotReadATopicOverwritesNothing() {
            GossipNode node = cluster.add("new", NodeSpec::strict);
            Topic<String, Long> numbers = node.topic(NUMBERS);

            List<Mono<?>> writes =
                    List.of(numbers.put("k0", 1L), numbers.remove("k1"), numbers.putAll(Map.of("k2", 1L)));
            writes.forEach(write -> assertThatThrownBy(() -> write.block(LIMIT))
                    .isInstanceOf(NotReadyException.class)
                    .hasMessageContaining("held back"));
            cluster.runUntil(node.leave().toFuture()::isDone);

            assertThat(old.snapshot().values()).hasSize(30).containsOnly("text");
        }

        @Test
        void versionThatCanReadATopicWaitsOnlyForItsEntries() {
            Duration start = cluster.time();
            Topic<String, String> texts = cluster.add("new", NodeSpec::strict).topic(TEXTS);

            texts.put("k0", "new").block(LIMIT);

            assertThat(texts.size()).isEqualTo(30);
            assertThat(cluster.time().minus(start)).isLessThan(ofMillis(100));
        }

        @Test
        void writeToACheckedTopicDoesNotWaitForTheCheckOfAnother() {
            GossipNode node = cluster.add("new", NodeSpec::strict);
            Topic<String, String> checked = node.topic(OTHER);
            cluster.runUntil(checked.ready().toFuture()::isDone);
            Topic<String, String> unchecked = node.topic(TEXTS);
            // Within the loop, a write does not advance the time.
            CompletableFuture<@Nullable Tuple2<Version, Version>> versions = checked.changes(
                            Watch.keys("trigger").updatesOnly())
                    .next()
                    .flatMap(change -> Mono.zip(unchecked.put("first", "v"), checked.put("second", "v")))
                    .contextWrite(GossipNode.INLINE)
                    .toFuture();

            checked.put("trigger", "v").block(LIMIT);
            assertThat(unchecked.keys()).isEmpty();
            assertThat(checked.keys()).containsOnly("trigger", "second");
            cluster.runUntil(versions::isDone);
            assertThat(unchecked.get("first")).isEqualTo("v");
        }

        @Test
        void nodeThatIsCutOffWaitsTenSecondsForAllOfItsTopics() {
            List.of("n1", "n2").forEach(name -> cluster.pause(name, ofMinutes(1)));
            Duration start = cluster.time();
            GossipNode node = cluster.add("new", NodeSpec::strict);

            for (int i = 0; i < 5; i++) {
                node.topic(TopicSpec.counter("c" + i, Codec.utf8())).add("k", 1).block(LIMIT);
            }

            assertThat(cluster.time().minus(start)).isEqualTo(ofSeconds(10));
        }

        @ParameterizedTest
        @ValueSource(ints = {9_900, 9_980, 20_000})
        void checkThatEndedInTimeLeavesTheDeadlineForALaterTopic(int millis) {
            cluster.latency(ofMillis(20));
            Duration start = cluster.time();
            GossipNode node = cluster.add("new", NodeSpec::strict);
            node.topic(OTHER).put("k", "v").block(LIMIT);
            cluster.advance(start.plusMillis(millis).minus(cluster.time()));

            assertThatThrownBy(() -> node.topic(NUMBERS).put("k0", 1L).block(LIMIT))
                    .isInstanceOf(NotReadyException.class);
        }

        @Test
        void writesFromTimersKeepTheirOrder() {
            cluster.latency(ofMillis(20));
            Topic<String, String> texts = cluster.add("new", NodeSpec::strict).topic(TEXTS);
            for (int millis : new int[] {10, 20, 30}) {
                cluster.scheduler()
                        .schedule(() -> texts.put("k", "at " + millis).block(LIMIT), millis, TimeUnit.MILLISECONDS);
            }

            cluster.advance(ofSeconds(2));

            assertThat(texts.get("k")).isEqualTo("at 30");
        }

        @Test
        void waitingWritesAreAppliedBeforeTheirTopicIsReady() {
            cluster.latency(ofMillis(20));
            GossipNode node = cluster.add("new", NodeSpec::strict);
            Topic<String, String> checked = node.topic(OTHER);
            cluster.runUntil(checked.ready().toFuture()::isDone);
            Topic<String, String> texts = node.topic(TEXTS);
            CompletableFuture<@Nullable Integer> whenReady =
                    texts.ready().then(Mono.fromSupplier(texts::size)).toFuture();

            // Within the loop, a write does not advance the time.
            checked.changes(Watch.keys("trigger").updatesOnly())
                    .contextWrite(GossipNode.INLINE)
                    .subscribe(change -> {
                        IntStream.range(0, 200)
                                .forEach(i -> texts.put("put" + i, "v").subscribe());
                        texts.putAll(Flux.range(0, 1_000).map(i -> Map.entry("all" + i, "v")))
                                .subscribe();
                    });

            checked.put("trigger", "v").block(LIMIT);
            cluster.runUntil(whenReady::isDone);

            assertThat(whenReady).isCompletedWithValue(1_230);
        }

        @Test
        void functionOfAnUpdateReceivesTheFetchedValue() {
            cluster.node("n1").topic(SIBLINGS).put("k", "a").block(LIMIT);
            SiblingsTopic<String, String> siblings =
                    cluster.add("new", NodeSpec::strict).topic(SIBLINGS);

            siblings.update("k", held -> held.get(0) + "b").block(LIMIT);

            assertThat(siblings.get("k")).containsExactly("ab");
        }

        @ParameterizedTest
        @ValueSource(booleans = {true, false})
        void nodeThatKeepsOpeningTopicsEndsItsStart(boolean writesToThem) {
            GossipNode node = cluster.add("new", NodeSpec::strict);
            for (int room = 0; room < 8; room++) {
                Topic<String, String> opened = node.topic(TopicSpec.of("room" + room, Codec.utf8(), Codec.utf8()));
                if (writesToThem) {
                    opened.put("k", "v").block(LIMIT);
                }
                cluster.advance(ofSeconds(30));
            }
            cluster.pause("n2", ofMinutes(1));
            Duration start = cluster.time();

            node.topic(OTHER).put("k", "v").block(LIMIT);

            assertThat(cluster.time()).isEqualTo(start);
        }

        @Test
        void timeWithAnUnreadyTopicDoesNotEndTheStart() {
            GossipNode node = cluster.add("new", NodeSpec::strict);
            node.topic(OTHER).put("k", "v").block(LIMIT);
            cluster.advance(ofSeconds(30));
            Topic<String, Long> heldBack = node.topic(NUMBERS);
            cluster.advance(ofMinutes(5));
            cluster.runUntil(heldBack.leave().toFuture()::isDone);

            assertThatThrownBy(() -> node.topic(NUMBERS).put("k0", 1L).block(LIMIT))
                    .isInstanceOf(NotReadyException.class);
        }

        @Test
        void writeOnAPausedNodeEndsAfterThePause() {
            Topic<String, String> texts = cluster.add("new", NodeSpec::strict).topic(TEXTS);
            cluster.pause("new", ofSeconds(20));

            assertThat(texts.put("k", "v").block(LIMIT)).isNotNull();
        }

        @Test
        void publisherOfAWaitingPutAllMayWaitForWritesOfItsOwn() {
            GossipNode node = cluster.add("new", NodeSpec::strict);
            Topic<String, String> other = node.topic(OTHER);
            Flux<Map.Entry<String, String>> entries = Flux.range(0, 1_000)
                    .map(i -> Map.entry("e" + i, "v"))
                    .doOnNext(entry -> {
                        if (entry.getKey().equals("e900")) {
                            other.put("progress", "900").block(LIMIT);
                        }
                    });

            node.topic(TEXTS).putAll(entries).block(LIMIT);

            assertThat(node.topic(TEXTS).size()).isEqualTo(1_030);
            assertThat(other.get("progress")).isEqualTo("900");
        }
    }

    /** The node never reaches its seed, so no check ends. */
    @Nested
    class WithoutMembers {
        private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
        private final GossipNode node = start(spec -> spec);
        private final Topic<String, String> topic = node.topic(TEXTS);

        private GossipNode start(UnaryOperator<NodeSpec> settings) {
            return settings.apply(NodeSpec.of("test", "n"))
                    .strict()
                    .seeds(Seeds.fixed("elsewhere:1"))
                    .timers(time)
                    .start(new NoNetwork())
                    .blockOptional(LIMIT)
                    .orElseThrow();
        }

        @AfterEach
        void close() {
            node.dispose();
        }

        private static void closeWithTheOnlyCopy(GossipNode alone) {
            assertThatThrownBy(alone::close).isInstanceOf(NotHandedOverException.class);
        }

        @Test
        void writesAreAppliedAtTheDeadline() {
            Topic<String, String> unchecked = node.topic(OTHER);
            CompletableFuture<@Nullable Version> first = unchecked.put("k", "v").toFuture();

            CompletableFuture<@Nullable Version> second = topic.put("k", "v").toFuture();

            time.advanceTimeBy(ofMillis(9_999));
            assertThat(List.of(topic.size(), unchecked.size())).containsOnly(0);
            time.advanceTimeBy(ofMillis(1));

            assertThat(CompletableFuture.allOf(first, second)).succeedsWithin(LIMIT);
        }

        @Test
        void cancelledWriteIsNotAppliedAndDelaysNoOther() {
            topic.put("cancelled", "v").subscribe().dispose();
            CompletableFuture<@Nullable Version> later = topic.put("later", "v").toFuture();

            time.advanceTimeBy(ofSeconds(10));

            assertThat(later).succeedsWithin(LIMIT);
            assertThat(topic.keys()).containsOnly("later");
        }

        @Test
        void putAllThatWaitsForItsPublisherDelaysNoLaterWrite() {
            topic.putAll(Flux.just(Map.entry("first", "v")).concatWith(Flux.never()))
                    .subscribe(null, closed -> {});
            CompletableFuture<@Nullable Version> later = topic.put("later", "v").toFuture();

            time.advanceTimeBy(ofSeconds(10));

            assertThat(later).succeedsWithin(LIMIT);
            assertThat(topic.keys()).containsOnly("first", "later");
        }

        @Test
        @Tag("slow")
        void endlessPutAllDoesNotStarveLaterWrites() {
            Disposable feed =
                    topic.putAll(Flux.just(Map.entry("k", "v")).repeat()).subscribe(null, closed -> {});
            CompletableFuture<@Nullable Version> later = topic.put("later", "v").toFuture();

            time.advanceTimeBy(ofSeconds(10));
            topic.put("after the batches that have waited", "v").block(LIMIT);
            assertThat(topic.containsKey("k")).isTrue();
            time.advanceTimeBy(ofSeconds(5));

            assertThat(later).succeedsWithin(LIMIT);
            feed.dispose();
        }

        @Test
        void putAllThatIsFedByItsOwnChangesDoesNotStarveLaterWrites() {
            Sinks.Many<Map.Entry<String, String>> feed = Sinks.many().unicast().onBackpressureBuffer();
            // Each write makes the publisher emit the next element, so one is always queued.
            Disposable echo = topic.changes(Watch.keys("k"))
                    .filter(Change.Put.class::isInstance)
                    .doOnNext(change -> feed.emitNext(Map.entry("k", "v"), Sinks.EmitFailureHandler.FAIL_FAST))
                    .contextWrite(GossipNode.INLINE)
                    .subscribe();
            topic.putAll(feed.asFlux()).subscribe(null, closed -> {});
            feed.emitNext(Map.entry("k", "v"), Sinks.EmitFailureHandler.FAIL_FAST);
            CompletableFuture<@Nullable Version> later = topic.put("later", "v").toFuture();

            time.advanceTimeBy(ofSeconds(10));

            assertThat(later).succeedsWithin(LIMIT);
            echo.dispose();
        }

        @Test
        void writesOfAPipelineThatChangesThreadsKeepTheirOrder() {
            List<CompletableFuture<Version>> results = Flux.range(0, 200)
                    .concatMap(i -> Mono.just(i).publishOn(Schedulers.parallel()))
                    .map(i ->
                            (i % 2 == 0 ? topic.put("user" + i / 2, "here") : topic.remove("user" + i / 2)).toFuture())
                    .collectList()
                    .block(LIMIT);

            time.advanceTimeBy(ofSeconds(10));

            assertThat(results).allSatisfy(result -> assertThat(result).succeedsWithin(LIMIT));
            assertThat(topic.keys()).isEmpty();
        }

        @ParameterizedTest
        @ValueSource(booleans = {true, false})
        @Tag("slow")
        void closeAppliesALargePutAllWhole(boolean isMap) {
            CompletableFuture<@Nullable Void> written = putAll(entries(50_000, "v".repeat(1_000)), isMap);

            closeWithTheOnlyCopy(node);

            assertThat(written).succeedsWithin(LIMIT);
            assertThat(topic.size()).isEqualTo(50_000);
        }

        @ParameterizedTest
        @ValueSource(booleans = {true, false})
        void removeAfterALargePutAllWins(boolean isMap) {
            CompletableFuture<@Nullable Void> written = putAll(entries(20_000, "v"), isMap);
            CompletableFuture<@Nullable Version> removed =
                    topic.remove("k19999").toFuture();

            time.advanceTimeBy(ofSeconds(10));

            assertThat(CompletableFuture.allOf(written, removed)).succeedsWithin(LIMIT);
            assertThat(topic.containsKey("k19999")).isFalse();
            assertThat(topic.size()).isEqualTo(19_999);
        }

        @Test
        void removeAfterAPutAllWinsIfTheWaitEndsInItsMiddle() {
            CompletableFuture<@Nullable Void> written = topic.putAll(entries(20_000, "v")
                            .doOnNext(entry -> {
                                if (entry.getKey().equals("k5000")) {
                                    time.advanceTimeBy(ofSeconds(10));
                                }
                            }))
                    .toFuture();

            topic.remove("k19999").block(LIMIT);

            assertThat(written).succeedsWithin(LIMIT);
            assertThat(topic.size()).isEqualTo(19_999);
        }

        @Test
        void putAllStopsAtARefusedEntryAlthoughItsPublisherGoesOn() {
            CompletableFuture<@Nullable Void> written = topic.putAll(Flux.concat(
                            entries(1_000, "before"),
                            entries(1, "v".repeat(70_000)),
                            entries(2_000, "after"),
                            Flux.never()))
                    .toFuture();

            time.advanceTimeBy(ofSeconds(10));

            assertThat(written).failsWithin(LIMIT).withThrowableThat().withCauseInstanceOf(WriteRefusedException.class);
            assertThat(topic.snapshot().values()).hasSize(1_000).containsOnly("before");
        }

        @Test
        void errorOfAPublisherFollowsItsEntries() {
            CompletableFuture<@Nullable Integer> sizeAtError = topic.putAll(
                            entries(1_000, "v").concatWith(Mono.error(new IllegalStateException())))
                    .then(Mono.just(-1))
                    .onErrorResume(IllegalStateException.class, failure -> Mono.just(topic.size()))
                    .toFuture();

            time.advanceTimeBy(ofSeconds(10));

            assertThat(sizeAtError).succeedsWithin(LIMIT).isEqualTo(1_000);
        }

        @Test
        void cancelledPutAllWritesOnlyItsFirstBatch() {
            topic.putAll(entries(5_000, "v")).subscribe().dispose();

            closeWithTheOnlyCopy(node);

            assertThat(topic.size()).isEqualTo(256);
        }

        @ParameterizedTest
        @CsvSource({"1000, 9999999, 99999999", "99999, 100000, 99999999", "99999, 9999999, 250000"})
        @Tag("slow")
        void putAllRunsAheadUpToTheTightestLimitAndCloseAppliesTheRest(int maxKeys, long maxBytes, long heapBudget) {
            AtomicInteger requested = new AtomicInteger();
            Flux<Map.Entry<String, String>> entries =
                    Flux.range(0, 10_000).map(i -> Map.entry("k", "%099d".formatted(requested.incrementAndGet())));
            GossipNode small = start(spec -> spec.heapBudget(heapBudget));
            Topic<String, String> limited = small.topic(TEXTS.maxKeys(maxKeys).maxBytes(maxBytes));

            limited.putAll(entries).subscribe();
            int requestedBeforeClosing = requested.get();
            closeWithTheOnlyCopy(small);

            assertThat(requestedBeforeClosing).isBetween(1_000, 1_600);
            assertThat(limited.get("k")).endsWith("010000");
        }

        @Test
        void closeDoesNotWaitForASilentPublisher() {
            topic.putAll(entries(1_000, "v").concatWith(Flux.never())).subscribe();

            closeWithTheOnlyCopy(node);

            assertThat(node.onDispose().toFuture()).isDone();
            assertThat(topic.size()).isEqualTo(1_000);
        }

        @Test
        void eventsBeyondTheRoomOfTheirTopicFollowInOrder() {
            EventTopic<Integer> events = node.topic(TopicSpec.events("e", Codec.json(Integer.class))
                    .maxBytes(20_000)
                    .keep(ofSeconds(20)));
            List<Integer> received = new CopyOnWriteArrayList<>();
            events.payloads().contextWrite(GossipNode.INLINE).subscribe(received::add);
            CompletableFuture<@Nullable Void> sent =
                    events.publishAll(Flux.range(0, 5_000)).toFuture();

            Await.until("the events are published", () -> {
                time.advanceTimeBy(ofSeconds(1));
                return sent.isDone();
            });

            assertThat(sent).isCompleted();
            Await.until("all events have arrived", () -> received.size() == 5_000);
            assertThat(received).isSorted().doesNotHaveDuplicates();
        }

        @ParameterizedTest
        @ValueSource(booleans = {false, true})
        void updateWhoseFunctionWaitsForAWriteOfItsOwnKeepsItsPlaceInItsThread(boolean isOnAnotherThread) {
            SiblingsTopic<String, String> siblings = node.topic(SIBLINGS);
            Mono<Version> own = siblings.put("log", "v")
                    .subscribeOn(isOnAnotherThread ? Schedulers.boundedElastic() : Schedulers.immediate());
            CompletableFuture<@Nullable Version> last = Mono.defer(() -> {
                        siblings.put("k", "a").subscribe();
                        siblings.update("k", old -> {
                                    own.block(LIMIT);
                                    return old.getFirst() + "b";
                                })
                                .subscribe();
                        return siblings.update("k", old -> old.getFirst() + "c");
                    })
                    .subscribeOn(Schedulers.boundedElastic())
                    .toFuture();
            Await.until("the writes are applied", () -> {
                time.advanceTimeBy(ofSeconds(1));
                return last.isDone();
            });

            assertThat(last).succeedsWithin(LIMIT);
            assertThat(siblings.get("k")).containsExactly("abc");
        }

        @Test
        @Tag("slow")
        void manyUpdatesRunOnceEachAndBeforeALaterWrite() {
            MergingTopic<String, Long> sums = node.topic(
                    TopicSpec.of("sums", Codec.utf8(), Codec.json(Long.class)).merging(Merges.max()));
            AtomicInteger runs = new AtomicInteger();
            IntStream.range(0, 10_000)
                    .forEach(i -> sums.update("k", old -> (long) runs.incrementAndGet())
                            .subscribe());
            CompletableFuture<@Nullable Long> seenByLater = topic.put("done", "v")
                    .flatMap(version -> Mono.justOrEmpty(sums.get("k")))
                    .toFuture();

            time.advanceTimeBy(ofSeconds(10));

            assertThat(seenByLater).succeedsWithin(LIMIT).isEqualTo(10_000L);
        }

        @Test
        @Tag("slow")
        void cancelledWritesReturnTheirPermitsAtOnce() {
            SiblingsTopic<String, String> siblings = node.topic(SIBLINGS);
            List<Throwable> failures = new CopyOnWriteArrayList<>();

            Flux.range(0, 150_000)
                    .map(i -> i % 2 == 0 ? topic.put("k", "v") : siblings.update("k", old -> "v"))
                    .doOnNext(write -> write.subscribe(null, failures::add).dispose())
                    .subscribeOn(Schedulers.parallel())
                    .blockLast(LIMIT);
            node.close();

            assertThat(failures).isEmpty();
            assertThat(List.of(topic.size(), siblings.size())).containsOnly(0);
        }

        @Test
        @Tag("slow")
        void closeDoesNotWaitForAnEndlessPutAllLongAfterTheCheck() {
            topic.putAll(Flux.just(Map.entry("k", "v")).repeat()).subscribe(null, closed -> {});
            time.advanceTimeBy(ofSeconds(10));
            topic.put("after the batches that have waited", "v").block(LIMIT);
            time.advanceTimeBy(ofSeconds(5));

            closeWithTheOnlyCopy(node);

            assertThat(node.onDispose().toFuture()).isDone();
        }

        @Test
        void deadlineRunsOnAfterAWriteIsCancelled() {
            topic.put("k", "first attempt").subscribe().dispose();
            time.advanceTimeBy(ofSeconds(9));
            CompletableFuture<@Nullable Version> second =
                    topic.put("k", "second attempt").toFuture();

            time.advanceTimeBy(ofSeconds(1));

            assertThat(second).succeedsWithin(LIMIT);
        }

        private static Flux<Map.Entry<String, String>> entries(int count, String value) {
            return Flux.range(0, count).map(i -> Map.entry("k" + i, value));
        }

        private CompletableFuture<@Nullable Void> putAll(Flux<Map.Entry<String, String>> entries, boolean isMap) {
            Mono<Void> written = isMap
                    ? entries.collectMap(Map.Entry::getKey, Map.Entry::getValue, LinkedHashMap::new)
                            .flatMap(topic::putAll)
                    : topic.putAll(entries);
            return written.toFuture();
        }

        @Test
        void topicIsClosedWithoutWaitingForTheCheckOfAnother() {
            Topic<String, String> other = node.topic(OTHER);
            topic.put("k", "v").subscribe(null, closed -> {});
            CompletableFuture<@Nullable Void> left = other.leave().toFuture();

            // The handover gives up after 5 s.
            time.advanceTimeBy(ofSeconds(6));

            assertThat(left).succeedsWithin(LIMIT);
            assertThat(topic.size()).isZero();
        }

        @Test
        void disposeFailsTheWaitingWrites() {
            List<CompletableFuture<Version>> writes =
                    List.of(topic.put("a", "v").toFuture(), topic.put("b", "v").toFuture());

            node.dispose();

            assertThat(writes)
                    .allSatisfy(write -> assertThat(write)
                            .failsWithin(LIMIT)
                            .withThrowableThat()
                            .withCauseInstanceOf(NodeClosedException.class));
        }

        @Test
        @Tag("slow")
        void callerBlocksAtTheLimitOfWaitingCallsAndLosesNoWrite() {
            Thread writer = new Thread(() -> IntStream.range(0, 80_000)
                    .forEach(i -> topic.put("k" + i, "v").subscribe()));
            writer.start();
            Await.until("the writer waits", () -> writer.getState() == Thread.State.WAITING);
            assertThat(topic.size()).isZero();

            time.advanceTimeBy(ofSeconds(10));

            Await.until("all values are written", () -> topic.size() == 80_000);
        }
    }
}
