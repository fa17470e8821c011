package io.fluxgossip.lifecycle;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.Watch;
import io.fluxgossip.fixtures.NoNetwork;
import io.fluxgossip.model.NodeClosedException;
import io.fluxgossip.model.NotReadyException;
import io.fluxgossip.model.Version;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.test.scheduler.VirtualTimeScheduler;
import reactor.util.function.Tuple2;

/** On a strict node that has never been ready, writes wait for the check of their topic. */
class EarlyWritesTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final TopicSpec<String, String> TEXTS = TopicSpec.of("t", Codec.utf8(), Codec.utf8());
    private static final TopicSpec<String, Long> NUMBERS = TopicSpec.of("t", Codec.utf8(), Codec.json(Long.class));
    private static final TopicSpec<String, String> OTHER = TopicSpec.of("other", Codec.utf8(), Codec.utf8());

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
        void laterWriteOfTheThreadToACheckedTopicWaitsBehind() {
            GossipNode node = cluster.add("new", NodeSpec::strict);
            Topic<String, String> checked = node.topic(OTHER);
            cluster.runUntil(checked.ready().toFuture()::isDone);
            Topic<String, String> unchecked = node.topic(TEXTS);
            // Within the loop, a write does not advance the time.
            CompletableFuture<Tuple2<Version, Version>> versions = checked.changes(
                            Watch.keys("trigger").updatesOnly())
                    .next()
                    .flatMap(change -> Mono.zip(unchecked.put("first", "v"), checked.put("second", "v")))
                    .contextWrite(GossipNode.INLINE)
                    .toFuture();

            checked.put("trigger", "v").block(LIMIT);
            assertThat(checked.keys()).containsOnly("trigger");
            cluster.runUntil(versions::isDone);

            assertThat(versions.join().getT1().millis())
                    .isLessThanOrEqualTo(versions.join().getT2().millis());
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
        void writeInTheFunctionOfAnUpdateStaysAheadOfLaterWritesOfTheThread() {
            GossipNode node = cluster.add("new", NodeSpec::strict);
            Topic<String, String> checked = node.topic(OTHER);
            cluster.runUntil(checked.ready().toFuture()::isDone);
            Topic<String, String> unchecked = node.topic(TEXTS);
            Mono<Version> update = checked.update("k", old -> {
                unchecked.put("first", "v").subscribe();
                return "v";
            });
            // Within the loop, a write does not advance the time.
            CompletableFuture<?> done = checked.changes(Watch.keys("trigger").updatesOnly())
                    .next()
                    .flatMap(change -> Mono.zip(update, checked.put("second", "v")))
                    .contextWrite(GossipNode.INLINE)
                    .toFuture();

            checked.put("trigger", "v").block(LIMIT);

            assertThat(checked.keys()).doesNotContain("second");
            cluster.runUntil(done::isDone);
            assertThat(unchecked.get("first")).isEqualTo("v");
            assertThat(checked.keys()).contains("k", "second");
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
        private final GossipNode node = NodeSpec.of("test", "n")
                .strict()
                .seeds(Seeds.fixed("elsewhere:1"))
                .timers(time)
                .start(new NoNetwork())
                .blockOptional(LIMIT)
                .orElseThrow();
        private final Topic<String, String> topic = node.topic(TEXTS);

        @AfterEach
        void close() {
            node.dispose();
        }

        @Test
        void writesAreAppliedAtTheDeadline() {
            Topic<String, String> unchecked = node.topic(OTHER);
            CompletableFuture<Version> first = unchecked.put("k", "v").toFuture();

            CompletableFuture<Version> second = topic.put("k", "v").toFuture();

            time.advanceTimeBy(ofMillis(9_999));
            assertThat(List.of(topic.size(), unchecked.size())).containsOnly(0);
            time.advanceTimeBy(ofMillis(1));

            assertThat(CompletableFuture.allOf(first, second)).succeedsWithin(LIMIT);
        }

        @Test
        void cancelledWriteIsNotAppliedAndDelaysNoOther() {
            topic.put("cancelled", "v").subscribe().dispose();
            CompletableFuture<Version> later = topic.put("later", "v").toFuture();

            time.advanceTimeBy(ofSeconds(10));

            assertThat(later).succeedsWithin(LIMIT);
            assertThat(topic.keys()).containsOnly("later");
        }

        @Test
        void putAllThatWaitsForItsPublisherDelaysNoLaterWrite() {
            topic.putAll(Flux.just(Map.entry("first", "v")).concatWith(Flux.never()))
                    .subscribe(null, closed -> {});
            CompletableFuture<Version> later = topic.put("later", "v").toFuture();

            time.advanceTimeBy(ofSeconds(10));

            assertThat(later).succeedsWithin(LIMIT);
            assertThat(topic.keys()).containsOnly("first", "later");
        }

        @Test
        void endlessPutAllDelaysLaterWritesForFiveSecondsAtMost() {
            Disposable feed =
                    topic.putAll(Flux.just(Map.entry("k", "v")).repeat()).subscribe(null, closed -> {});
            CompletableFuture<Version> later = topic.put("later", "v").toFuture();

            time.advanceTimeBy(ofSeconds(10));
            await(() -> topic.containsKey("k"));
            time.advanceTimeBy(ofSeconds(5));

            assertThat(later).succeedsWithin(LIMIT);
            feed.dispose();
        }

        @Test
        void putAllOfAPublisherThatNeverPausesKeepsNoTurn() {
            Sinks.Many<Map.Entry<String, String>> feed = Sinks.many().unicast().onBackpressureBuffer();
            // Each write makes the publisher emit the next element, so one is always queued.
            Disposable echo = topic.changes(Watch.keys("k"))
                    .filter(Change.Put.class::isInstance)
                    .doOnNext(change -> feed.emitNext(Map.entry("k", "v"), Sinks.EmitFailureHandler.FAIL_FAST))
                    .contextWrite(GossipNode.INLINE)
                    .subscribe();
            topic.putAll(feed.asFlux()).subscribe(null, closed -> {});
            feed.emitNext(Map.entry("k", "v"), Sinks.EmitFailureHandler.FAIL_FAST);
            CompletableFuture<Version> later = topic.put("later", "v").toFuture();

            time.advanceTimeBy(ofSeconds(10));

            assertThat(later).succeedsWithin(LIMIT);
            echo.dispose();
        }

        @Test
        void topicIsClosedWithoutWaitingForTheCheckOfAnother() {
            Topic<String, String> other = node.topic(OTHER);
            topic.put("k", "v").subscribe(null, closed -> {});
            CompletableFuture<Void> left = other.leave().toFuture();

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
        void callerBlocksAtTheLimitOfWaitingCallsAndLosesNoWrite() {
            Thread writer = new Thread(() -> IntStream.range(0, 80_000)
                    .forEach(i -> topic.put("k" + i, "v").subscribe()));
            writer.start();
            await(() -> writer.getState() == Thread.State.WAITING);
            assertThat(topic.size()).isZero();

            time.advanceTimeBy(ofSeconds(10));

            await(() -> topic.size() == 80_000);
        }

        private static void await(BooleanSupplier condition) {
            Flux.interval(ofMillis(5))
                    .onBackpressureDrop()
                    .any(tick -> condition.getAsBoolean())
                    .block(LIMIT);
        }
    }
}
