package io.fluxgossip.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.GossipNode;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Topic;
import io.fluxgossip.fixtures.NoNetwork;
import io.fluxgossip.fixtures.TestNodes;
import io.fluxgossip.model.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.test.scheduler.VirtualTimeScheduler;

/** No subscriber, caller or scheduler of the application breaks the delivery of results and changes. */
class DeliveryTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final List<GossipNode> nodes = new ArrayList<>();

    @AfterEach
    void close() {
        nodes.forEach(GossipNode::close);
    }

    private Topic<String, String> topic(UnaryOperator<NodeSpec> change) {
        GossipNode node = change.apply(NodeSpec.of("test", "n"))
                .start(new NoNetwork())
                .blockOptional(LIMIT)
                .orElseThrow();
        nodes.add(node);
        return node.topic(TestNodes.SPEC);
    }

    private static CompletableFuture<?> whenValueIs(Topic<String, String> topic, String value) {
        return topic.changes()
                .filter(change -> value.equals(topic.get("k")))
                .next()
                .toFuture();
    }

    private static void writeFrom(Topic<String, String> topic, int next, int last) {
        topic.put("k", "v" + next).subscribe(version -> {
            if (next < last) {
                writeFrom(topic, next + 1, last);
            }
        });
    }

    @Test
    @Tag("long")
    void aMillionWritesThatEachBeginInTheResultOfTheLastSucceed() {
        Topic<String, String> topic = topic(spec -> spec);
        CompletableFuture<?> last = whenValueIs(topic, "v1000000");

        writeFrom(topic, 1, 1_000_000);

        assertThat(last).succeedsWithin(LIMIT);
    }

    /** Reactor passes the completion back through each flatMap recursively, so the caller needs the stack for that. */
    @Test
    void writesThatAreChainedByFlatMapUseNoStackOfTheirOwn() {
        Topic<String, String> topic = topic(spec -> spec);
        Set<Long> depths = ConcurrentHashMap.newKeySet();
        IntFunction<Mono<Void>> step = new IntFunction<>() {
            @Override
            public Mono<Void> apply(int next) {
                depths.add(StackWalker.getInstance().walk(Stream::count));
                return next == 500 ? Mono.empty() : topic.put("k", "v").flatMap(done -> apply(next + 1));
            }
        };

        step.apply(0).block(LIMIT);

        assertThat(Collections.max(depths) - Collections.min(depths)).isLessThan(300);
    }

    @Test
    void deeplyNestedCallerMayBlockForItsResult() {
        Topic<String, String> topic = topic(spec -> spec);
        Mono<?> nested = Mono.empty();
        for (int depth = 0; depth < 40; depth++) {
            Mono<?> inner = nested;
            nested = topic.put("k", "v").doOnNext(version -> inner.block(LIMIT));
        }

        assertThat(nested.block(LIMIT)).isNotNull();
    }

    @SuppressWarnings("InfiniteRecursion") // until the stack overflows
    private static void writeAtEachDepth(Topic<String, String> topic, int depth) {
        try {
            writeAtEachDepth(topic, depth + 1);
        } catch (StackOverflowError overflow) {
            // The writes below meet the end of the stack at each point of their way.
        }
        write(topic, depth);
    }

    private static void write(Topic<String, String> topic, int number) {
        topic.put("k" + number % 10, "v" + number).subscribe(null, failure -> {});
    }

    @Test
    void callerThatOverflowsItsOwnStackLeavesTheNodeIntact() throws InterruptedException {
        Topic<String, String> topic = topic(spec -> spec);
        CompletableFuture<?> last = whenValueIs(topic, "last");
        IntStream.range(0, 100).forEach(number -> write(topic, number));
        Thread caller = new Thread(null, () -> writeAtEachDepth(topic, 0), "caller", 512 << 10);
        caller.start();
        caller.join(LIMIT.toMillis());

        topic.put("k", "last").block(LIMIT);

        assertThat(last).succeedsWithin(LIMIT);
        assertThat(topic.states().map(state -> state.entries()).blockFirst(LIMIT))
                .isEqualTo(topic.snapshot())
                .hasSize(11);
    }

    @Test
    void fatalErrorOfAnOperatorFailsItsStreamOnly() {
        Topic<String, String> topic = topic(spec -> spec);
        CompletableFuture<?> failing = topic.value("k")
                .map(value -> {
                    throw new NoClassDefFoundError("Missing");
                })
                .then()
                .toFuture();

        assertThat(failing).failsWithin(LIMIT).withThrowableThat().withRootCauseInstanceOf(NoClassDefFoundError.class);
        topic.put("k", "v").block(LIMIT);
        assertThat(whenValueIs(topic, "v")).succeedsWithin(LIMIT);
    }

    @Test
    void streamsAndWaitsGoOnWhenTheSchedulerHasRoomAgain() {
        AtomicBoolean isFull = new AtomicBoolean(true);
        CompletableFuture<Void> hasRejected = new CompletableFuture<>();
        Scheduler bounded = Schedulers.fromExecutor(task -> {
            if (isFull.get()) {
                hasRejected.complete(null);
                throw new RejectedExecutionException("full");
            }
            Schedulers.boundedElastic().schedule(task);
        });
        Topic<String, String> topic = topic(spec -> spec.delivery(bounded));
        Version version = topic.put("k", "v").blockOptional(LIMIT).orElseThrow();
        CompletableFuture<?> all = Mono.when(
                        topic.changes().next(),
                        topic.states().next(),
                        topic.view().states().next(),
                        topic.converged().next(),
                        topic.ready(),
                        topic.await(version),
                        topic.whenHeldBy(version, Ack.all(), LIMIT))
                .toFuture();
        assertThat(hasRejected).succeedsWithin(LIMIT);
        assertThat(all).isNotDone();

        isFull.set(false);

        assertThat(all).succeedsWithin(LIMIT);
    }

    @Test
    void streamsGoOnWhenTheSchedulerIsDisposed() {
        Scheduler disposed = Schedulers.newSingle("disposed");
        Topic<String, String> topic = topic(spec -> spec.delivery(disposed));
        disposed.dispose();

        topic.put("k", "v").block(LIMIT);

        assertThat(whenValueIs(topic, "v")).succeedsWithin(LIMIT);
    }

    @Test
    void threadsOfTheNodeInheritNothingFromTheCallerThatStartsThem() {
        InheritableThreadLocal<String> user = new InheritableThreadLocal<>();
        user.set("first caller");
        try {
            Topic<String, String> topic = topic(spec -> spec);

            assertThat(topic.value("k")
                            .map(value -> Optional.ofNullable(user.get()))
                            .blockFirst(LIMIT))
                    .isEmpty();
            assertThat(topic.ready()
                            .then(Mono.fromSupplier(() -> Optional.ofNullable(user.get())))
                            .block(LIMIT))
                    .isEmpty();
        } finally {
            user.remove();
        }
    }

    @Test
    void inlineSubscriberRunsOnTheWritingThreadAndMayWrite() {
        Topic<String, String> topic = topic(spec -> spec.timers(VirtualTimeScheduler.create()));
        List<Thread> threads = new ArrayList<>();
        topic.value("k")
                .contextWrite(GossipNode.INLINE)
                .flatMap(Mono::justOrEmpty)
                .map(Integer::parseInt)
                .subscribe(number -> {
                    threads.add(Thread.currentThread());
                    if (number < 10_000) {
                        topic.put("k", String.valueOf(number + 1)).subscribe();
                    }
                });

        topic.put("k", "1").block(LIMIT);

        assertThat(threads).hasSize(10_000).containsOnly(Thread.currentThread());
    }
}
