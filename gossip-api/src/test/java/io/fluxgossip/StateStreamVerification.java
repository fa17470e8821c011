package io.fluxgossip;

import static java.time.Duration.ofSeconds;

import io.fluxgossip.model.NodeClosedException;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.reactivestreams.tck.PublisherVerification;
import org.reactivestreams.tck.TestEnvironment;
import org.testng.annotations.AfterMethod;
import org.testng.annotations.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * The rules of Reactive Streams for a stream of states. Such a stream skips states, so the topic is written again after
 * each element, and closed after the last one. Demand and cancellation reach the stream unchanged.
 */
@Test(groups = "slow")
public abstract class StateStreamVerification extends PublisherVerification<Object> {

    private final Function<Topic<String, String>, Flux<?>> stream;
    private final Queue<Disposable> running = new ConcurrentLinkedQueue<>();

    StateStreamVerification(Function<Topic<String, String>, Flux<?>> stream) {
        super(new TestEnvironment(3_000, 50, 50), 1_000);
        this.stream = stream;
    }

    @Override
    public Publisher<Object> createPublisher(long elements) {
        return Flux.defer(() -> {
            Scheduler timers = new WithoutShortPauses();
            GossipNode node = Objects.requireNonNull(NodeSpec.of("test", "n")
                    .timers(timers)
                    .start(new NoNetwork())
                    .block(ofSeconds(30)));
            running.add(node);
            running.add(timers);
            Topic<String, String> topic = node.topic(TestNodes.SPEC);
            AtomicLong emitted = new AtomicLong();
            Flux<Object> states = stream.apply(topic).cast(Object.class).doOnNext(element -> {
                if (emitted.incrementAndGet() < elements) {
                    topic.put("k", "v" + emitted)
                            .onErrorComplete(NodeClosedException.class)
                            .subscribe();
                } else {
                    node.dispose();
                }
            });
            return elements == 0 ? states.skip(1) : states;
        });
    }

    @AfterMethod
    public void closeNodes() {
        running.forEach(Disposable::dispose);
        running.clear();
    }

    @Override
    public @Nullable Publisher<Object> createFailedPublisher() {
        return null;
    }

    @Override
    public long maxElementsFromPublisher() {
        return 1_000;
    }

    /** Skips the 100 ms between two converged states, since the verification takes thousands of elements. */
    private static final class WithoutShortPauses implements Scheduler {
        private final AtomicLong skippedMillis = new AtomicLong();
        private final Scheduler timers = Schedulers.fromExecutorService(new ScheduledThreadPoolExecutor(1) {
            @Override
            public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
                long millis = unit.toMillis(delay);
                if (millis < 90 || millis > 100) {
                    return super.schedule(task, delay, unit);
                }
                skippedMillis.addAndGet(millis); // The core checks by its clock that the pause is over.
                return super.schedule(task, 0, unit);
            }
        });

        @Override
        public long now(TimeUnit unit) {
            return timers.now(unit) + unit.convert(skippedMillis.get(), TimeUnit.MILLISECONDS);
        }

        @Override
        public Disposable schedule(Runnable task) {
            return timers.schedule(task);
        }

        @Override
        public Disposable schedule(Runnable task, long delay, TimeUnit unit) {
            return timers.schedule(task, delay, unit);
        }

        @Override
        public Worker createWorker() {
            return timers.createWorker();
        }

        @Override
        public void dispose() {
            timers.dispose();
        }
    }
}
