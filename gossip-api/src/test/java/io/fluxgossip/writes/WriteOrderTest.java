package io.fluxgossip.writes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.Watch;
import io.fluxgossip.fixtures.NoNetwork;
import io.fluxgossip.fixtures.TestNodes;
import io.fluxgossip.model.Address;
import io.fluxgossip.model.Version;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.test.scheduler.VirtualTimeScheduler;

/** Writes of one thread are applied in the order of their subscription, also if they have to wait. */
class WriteOrderTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();

    @AutoClose("dispose")
    private final GossipNode node = NodeSpec.of("test", "n")
            .seeds(Seeds.fixed(new Address("elsewhere", 1)))
            .joinUnansweredWithin(Duration.ofSeconds(5))
            .timers(time)
            .start(new NoNetwork())
            .blockOptional(LIMIT)
            .orElseThrow();

    private final Topic<String, String> topic = node.topic(TestNodes.SPEC);

    private void becomeReady() {
        CompletableFuture<@Nullable Void> ready = topic.ready().toFuture();
        time.advanceTimeBy(Duration.ofSeconds(25));
        assertThat(ready).succeedsWithin(LIMIT);
    }

    /** Subscribes to all writes while an inline subscriber occupies the loop, and waits for their results. */
    private void writeWhileBusy(Stream<Mono<?>> writes) {
        CompletableFuture<@Nullable Void> results = topic.changes(
                        Watch.keys("trigger").updatesOnly())
                .next()
                .flatMap(change -> Mono.when(writes.toList()))
                .contextWrite(GossipNode.INLINE)
                .toFuture();
        topic.put("trigger", "").block(LIMIT);
        assertThat(results).succeedsWithin(LIMIT);
    }

    private Mono<Version> append(int number) {
        return topic.update("k", old -> Objects.requireNonNullElse(old, "") + number + " ");
    }

    private static String numbersBelow(int count) {
        return IntStream.range(0, count).mapToObj(number -> number + " ").collect(Collectors.joining());
    }

    @Test
    void conditionalWritesKeepTheirOrderAcrossReadiness() {
        CompletableFuture<@Nullable Void> early = Mono.when(
                        IntStream.range(0, 1_000).mapToObj(this::append).toList())
                .toFuture();
        assertThat(early).isNotDone();

        becomeReady();
        Mono.when(IntStream.range(1_000, 2_000).mapToObj(this::append).toList()).block(LIMIT);

        assertThat(topic.get("k")).isEqualTo(numbersBelow(2_000));
    }

    @Test
    void callerThatBlocksInItsResultDelaysNoOtherWaitingWrite() {
        CompletableFuture<Version> second = new CompletableFuture<>();
        CompletableFuture<?> first = append(0).map(version -> second.join()).toFuture();
        append(1).subscribe(second::complete);

        becomeReady();

        assertThat(first).succeedsWithin(LIMIT);
    }

    @Test
    void queuedUpdatesOfOneKeyRunOnceEachAndInOrder() {
        becomeReady();
        AtomicInteger calls = new AtomicInteger();

        writeWhileBusy(IntStream.range(0, 1_000)
                .mapToObj(number -> topic.update("k", old -> {
                    calls.incrementAndGet();
                    return Objects.requireNonNullElse(old, "") + number + " ";
                })));

        assertThat(topic.get("k")).isEqualTo(numbersBelow(1_000));
        assertThat(calls).hasValue(1_000);
    }

    @Test
    void putIfAbsentEmitsTheValueThatItHasSeenAndStaysAheadOfALaterRemove() {
        becomeReady();
        topic.put("k", "first").block(LIMIT);
        CompletableFuture<String> present = new CompletableFuture<>();

        writeWhileBusy(Stream.of(topic.putIfAbsent("k", "second").doOnNext(present::complete), topic.remove("k")));

        assertThat(present).isCompletedWithValue("first");
        assertThat(topic.containsKey("k")).isFalse();
    }

    @Test
    void repeatedUpdateStaysAheadOfALaterPut() {
        becomeReady();

        writeWhileBusy(Stream.of(topic.put("k", "started"), append(0), topic.put("k", "done")));

        assertThat(topic.get("k")).isEqualTo("done");
    }

    @Test
    void updateThatNeedsAValueSeesAQueuedPut() {
        becomeReady();

        writeWhileBusy(Stream.of(
                topic.put("a", "1"),
                topic.update("a", WriteOrderTest::appendIfPresent),
                topic.put("b", "1"),
                topic.update("b", old -> Objects.requireNonNull(old) + "2")));

        assertThat(topic.snapshot()).containsEntry("a", "12").containsEntry("b", "12");
    }

    @Test
    void writeThatWaitsForAnUpdateIsOvertakenByNoOtherCall() {
        becomeReady();

        writeWhileBusy(Stream.of(
                append(0),
                topic.remove("k"),
                topic.putAll(Map.of("k", "last")),
                topic.put("other", "v"),
                topic.leave()));

        assertThat(topic.snapshot()).containsEntry("k", "last").containsKey("other");
    }

    private static @Nullable String appendIfPresent(@Nullable String old) {
        return old == null ? null : old + "2";
    }

    @Test
    void writeThatWaitsForAnUpdateStaysInVirtualTime() {
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1)) {
            Topic<String, String> simulated = cluster.node("n1").topic(TestNodes.SPEC);
            cluster.runUntil(simulated.ready().toFuture()::isDone);
            CompletableFuture<@Nullable Thread> emitter = simulated
                    .changes(Watch.keys("trigger").updatesOnly())
                    .next()
                    .doOnNext(change -> simulated.update("k", old -> "first").subscribe())
                    .flatMap(change -> simulated.put("k", "second"))
                    .map(version -> Thread.currentThread())
                    .contextWrite(GossipNode.INLINE)
                    .toFuture();

            simulated.put("trigger", "").subscribe();
            cluster.advance(Duration.ofMillis(1));

            assertThat(emitter).isCompletedWithValue(Thread.currentThread());
        }
    }

    @Test
    void leaveWithATimeoutWaitsOnlyHalfOfItForABlockedFunction() {
        CompletableFuture<String> result = new CompletableFuture<>();
        CompletableFuture<Void> entered = new CompletableFuture<>();
        topic.update("k", old -> {
                    entered.complete(null);
                    return result.join();
                })
                .subscribe(null, closed -> {});
        becomeReady();
        assertThat(entered).succeedsWithin(LIMIT);

        node.leave(Duration.ofSeconds(3)).onErrorComplete().subscribe();
        time.advanceTimeBy(Duration.ofMillis(1_500));

        assertThat(node.health()
                        .any(health -> health.state() == Health.State.LEAVING)
                        .toFuture())
                .succeedsWithin(LIMIT)
                .isEqualTo(true);
        result.complete("v");
    }
}
