package io.fluxgossip.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.NodeSpecInternals;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Latches;
import io.fluxgossip.fixtures.TestNodes;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.OverloadedException;
import io.fluxgossip.node.Engine;
import io.fluxgossip.node.journal.OpenedJournal;
import io.fluxgossip.node.topic.ValueTopic;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;
import reactor.test.scheduler.VirtualTimeScheduler;

/**
 * Tests writes that arrive faster than the node can apply them. Another thread occupies the node's loop to cause this.
 */
class OverloadTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int MANY = 200_000;

    private final Engine engine = new Engine(
            NodeSpecInternals.settings(
                    NodeSpec.of("test", "n").timers(VirtualTimeScheduler.create()), new NodeId("n", 1), 1 << 20),
            OpenedJournal.NONE);
    private final Topic<String, String> topic =
            (ValueTopic<String, String>) engine.topics().open(TestNodes.SPEC);
    private final CountDownLatch free = new CountDownLatch(1);
    private final long deadlineNanos = System.nanoTime() + LIMIT.toNanos();

    @BeforeEach
    void occupyTheLoop() throws InterruptedException {
        CountDownLatch taken = new CountDownLatch(1);
        new Thread(() -> engine.loop().run(() -> {
                    taken.countDown();
                    Latches.await(free, LIMIT);
                }))
                .start();
        assertThat(taken.await(LIMIT.toMillis(), TimeUnit.MILLISECONDS)).isTrue();
    }

    @AfterEach
    void release() {
        free.countDown();
    }

    /** Returns the first refusal. */
    private @Nullable Throwable write(CountDownLatch answered) {
        AtomicReference<@Nullable Throwable> refusal = new AtomicReference<>();
        for (int i = 0; i < MANY; i++) {
            topic.put("k" + i % 100, "v")
                    .doFinally(end -> answered.countDown())
                    .subscribe(null, failure -> refusal.compareAndSet(null, failure));
        }
        return refusal.get();
    }

    @Test
    @Tag("slow")
    void aPlainLoopOfPutsIsSlowedDownAndNothingIsRefused() throws InterruptedException {
        CountDownLatch answered = new CountDownLatch(MANY);
        AtomicReference<@Nullable Throwable> refusal = new AtomicReference<>();
        Thread producer = new Thread(() -> refusal.set(write(answered)));
        producer.start();
        while (producer.getState() != Thread.State.WAITING && producer.isAlive()) {
            assertThat(deadlineNanos - System.nanoTime()).isPositive();
            Thread.onSpinWait();
        }
        free.countDown();
        producer.join(LIMIT.toMillis());
        assertThat(answered.await(LIMIT.toMillis(), TimeUnit.MILLISECONDS)).isTrue();
        assertThat(refusal.get()).isNull();
    }

    @Test
    void callerThatMayBlockIsNotParkedBelowTheLimit() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long caller = Thread.currentThread().threadId();
        long waitsBefore = threads.getThreadInfo(caller).getWaitedCount();

        IntStream.range(0, 10_000).forEach(call -> topic.put("k", "v").subscribe());

        assertThat(threads.getThreadInfo(caller).getWaitedCount()).isEqualTo(waitsBefore);
    }

    private static <T> T onEventLoop(Supplier<T> work) {
        return Objects.requireNonNull(
                Mono.fromSupplier(work).subscribeOn(Schedulers.parallel()).block(LIMIT));
    }

    /** Subscribes to a call until it is refused, and returns the results of those that were accepted. */
    private static CompletableFuture<?> flood(Mono<?> call) {
        List<CompletableFuture<?>> accepted = new ArrayList<>();
        for (CompletableFuture<?> next = call.toFuture(); !next.isDone(); next = call.toFuture()) {
            accepted.add(next);
        }
        return CompletableFuture.allOf(accepted.toArray(CompletableFuture<?>[]::new));
    }

    @Test
    void floodOfOneTopicLeavesRoomForAnother() {
        Topic<String, String> flags =
                (ValueTopic<String, String>) engine.topics().open(TopicSpec.of("flags", Codec.utf8(), Codec.utf8()));
        CompletableFuture<?> flood = onEventLoop(() -> flood(topic.put("k", "v")));

        CompletableFuture<?> others = onEventLoop(() -> Flux.range(0, 200)
                .flatMap(flag -> flags.put("f" + flag, "on"))
                .then()
                .toFuture());
        free.countDown();

        assertThat(CompletableFuture.allOf(flood, others)).succeedsWithin(LIMIT);
    }

    @Test
    @Tag("slow")
    void writesThatFollowFromResultsFindRoomAtTheLimit() {
        CompletableFuture<?> chains =
                onEventLoop(() -> flood(topic.put("first", "v").then(topic.put("second", "v"))));

        free.countDown();
        while (!chains.isDone() && deadlineNanos - System.nanoTime() > 0) {
            topic.put("competitor", "v").subscribe();
        }

        assertThat(chains).isCompleted();
    }

    @Test
    void nonBlockingThreadGetsOverloadedExceptionThatSuggestsPutAll() {
        Mono<Throwable> refusal = Mono.fromSupplier(() -> write(new CountDownLatch(MANY)));
        StepVerifier.create(refusal.subscribeOn(Schedulers.parallel()))
                .expectNextMatches(failure -> failure instanceof OverloadedException
                        && String.valueOf(failure.getMessage()).contains("putAll"))
                .expectComplete()
                .verify(LIMIT);
    }

    @Test
    @Tag("slow")
    void putAllIsAcceptedWhileSinglePutsAreRefused() {
        CompletableFuture<?> accepted = Objects.requireNonNull(Mono.fromSupplier(() -> {
                    assertThat(write(new CountDownLatch(MANY))).isNotNull();
                    return topic.putAll(Map.of("accepted", "v")).toFuture();
                })
                .subscribeOn(Schedulers.parallel())
                .block(LIMIT));
        free.countDown();
        assertThat(accepted).succeedsWithin(LIMIT);
        assertThat(topic.get("accepted")).isEqualTo("v");
    }
}
