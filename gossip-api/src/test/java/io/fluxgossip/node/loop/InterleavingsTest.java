package io.fluxgossip.node.loop;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.node.stream.ChangeLog;
import io.fluxgossip.node.stream.KeyedSubscription;
import io.fluxgossip.node.stream.LatestValueSubscription;
import io.fluxgossip.node.stream.LoggedChange;
import io.fluxgossip.node.stream.Subscribers;
import io.fluxgossip.protocol.context.KeyChange;
import io.fluxgossip.protocol.table.TrieSnapshot;
import io.fluxgossip.storm.SampleSize;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jetbrains.lincheck.Lincheck;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.Disposable;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** Lincheck runs the loop, the delivery of a stream and closing in many orders of their threads. */
@Tag("long")
@Tag("interleavings")
class InterleavingsTest {
    private static final int ORDERS = Integer.getInteger("gossip.orders", 500);

    /** Number of orders for the scenarios with streams, in which one order takes up to eight times as long. */
    private static final int STREAM_ORDERS = Integer.getInteger("gossip.orders", SampleSize.of(150, 500));

    /** Starts a thread for each task, so that Lincheck decides when it runs. */
    private static final class Threads implements Executor {
        private final Queue<Thread> started = new ConcurrentLinkedQueue<>();

        @Override
        public void execute(Runnable task) {
            Thread thread = new Thread(task);
            thread.start();
            started.add(thread);
        }

        /** Creates a thread that its caller starts. */
        Thread register(Runnable task) {
            Thread thread = new Thread(task);
            started.add(thread);
            return thread;
        }

        void join() {
            try {
                for (Thread thread = started.poll(); thread != null; thread = started.poll()) {
                    thread.join();
                }
            } catch (InterruptedException unexpected) {
                throw new IllegalStateException(unexpected);
            }
        }
    }

    private static void check(boolean holds, String what) {
        if (!holds) {
            throw new AssertionError(what);
        }
    }

    private static void explore(Runnable scenario) {
        explore(ORDERS, scenario);
    }

    /** The run without Lincheck initializes classes, which would make its first order differ from its replay. */
    private static void explore(int orders, Runnable scenario) {
        scenario.run();
        Lincheck.runConcurrentTest(orders, scenario);
    }

    private static void threeTasks(BiFunction<Runnable, Executor, Executor> loops) {
        Threads threads = new Threads();
        int[] doneAndReviewed = new int[2];
        Executor loop = loops.apply(() -> doneAndReviewed[1] = doneAndReviewed[0], threads);
        Runnable task = () -> doneAndReviewed[0]++;
        threads.execute(() -> loop.execute(task));
        threads.execute(() -> {
            loop.execute(task);
            loop.execute(task);
        });
        threads.join();
        check(doneAndReviewed[1] == 3, "each task runs once, alone, and before a follow-up");
    }

    @Test
    void theLoopRunsEachTaskOnceAlsoWhenItChangesThreads() {
        explore(() -> threeTasks((afterwards, relief) -> new SerialLoop(afterwards, relief, 1)::run));
    }

    /** The faulty loop does not check its queue again after it has become idle. */
    @Test
    void lincheckDetectsADeliberateRace() {
        BiFunction<Runnable, Executor, Executor> racy = (afterwards, relief) -> {
            Queue<Runnable> queue = new ConcurrentLinkedQueue<>();
            AtomicBoolean busy = new AtomicBoolean();
            return task -> {
                queue.add(task);
                if (!busy.getAndSet(true)) {
                    while (!queue.isEmpty()) {
                        queue.remove().run();
                    }
                    afterwards.run();
                    busy.set(false);
                }
            };
        };
        assertThatThrownBy(() -> Lincheck.runConcurrentTest(ORDERS, () -> threeTasks(racy)))
                .hasMessageContaining("each task runs once");
    }

    @Test
    void aSubscriberGetsTheLastValueBeforeItsStreamCompletes() {
        explore(STREAM_ORDERS, () -> {
            Threads threads = new Threads();
            Scheduler delivery = Schedulers.fromExecutor(threads);
            Subscribers subscribers = new Subscribers(Deliveries.on(delivery, delivery));
            AtomicInteger value = new AtomicInteger();
            AtomicInteger last = new AtomicInteger(-1);
            threads.execute(() -> subscribers
                    .<Integer>flux(one -> new LatestValueSubscription<>(one, subscribers, value::get))
                    .last()
                    .subscribe(last::set));
            threads.execute(() -> {
                value.set(1);
                subscribers.notifyChanged();
                subscribers.completeStreams();
            });
            threads.join();
            check(last.get() == 1, "the stream completes with the last value");
        });
    }

    @Test
    void anUrgentTaskRunsOnceAmongOthers() {
        explore(() -> threeTasks((afterwards, relief) -> {
            SerialLoop loop = new SerialLoop(afterwards, relief, 1);
            AtomicInteger submitted = new AtomicInteger();
            return task ->
                    (submitted.incrementAndGet() == 2 ? (Executor) loop::runFirst : (Executor) loop::run).execute(task);
        }));
    }

    @Test
    void aTaskThatTakesTheLoopDirectlyRunsAloneAndLeavesNoneBehind() {
        explore(() -> threeTasks((afterwards, relief) -> {
            SerialLoop loop = new SerialLoop(afterwards, relief, 1);
            return task -> {
                if (!loop.tryRunDirectly(task)) {
                    loop.run(task);
                }
            };
        }));
    }

    /** Another thread may pause between queueing its task and counting it, so that the loop looks idle. */
    @Test
    void callsOfOneThreadRunInTheirOrder() {
        explore(() -> {
            Threads threads = new Threads();
            SerialLoop loop = new SerialLoop(() -> {}, threads, 8);
            int[] value = new int[1];
            Executor calls = task -> {
                if (!loop.tryRunDirectly(task)) {
                    loop.runReserved(task, null);
                }
            };
            threads.execute(() -> loop.runReserved(() -> {}, null));
            loop.runReserved(() -> value[0] = 1, null);
            calls.execute(() -> value[0] = 2);
            threads.join();
            check(value[0] == 2, "the later write is applied last");
        });
    }

    /** A store of one key with its log, on threads that Lincheck controls. */
    private static final class LoggedValue {
        final Threads threads = new Threads();
        private final Scheduler own = Schedulers.fromExecutor(threads);
        private final Delivery delivery = Deliveries.on(own, own);
        private final AtomicInteger value = new AtomicInteger();
        private final ChangeLog<String, Integer> log = new ChangeLog<>(
                new ChangeLog.Source<String, Integer>(
                        key -> value.get(),
                        any -> true,
                        () -> TrieSnapshot.<String, Integer>of(Stream.of(value.get()), any -> "k")),
                Deliveries.budgetOn(delivery),
                delivery::runInLoop);

        private record Written(String key, Integer previous, Integer entry, int retainedBytes)
                implements KeyChange<String, Integer> {}

        /** @param bytes the size that the replaced value is said to have */
        void increment(int bytes) {
            delivery.runInLoop(() ->
                    log.append(new LoggedChange<>(new Written("k", value.get(), value.incrementAndGet(), bytes))));
        }

        Flux<Integer> values(boolean updatesOnly) {
            return log.subscribers().flux(subscriber -> new Values(subscriber, log, updatesOnly));
        }
    }

    @Test
    void subscribersThatArriveDuringAWriteGetTheLastValueWithLittleDemand() {
        explore(STREAM_ORDERS, () -> {
            LoggedValue store = new LoggedValue();
            AtomicInteger[] last = {new AtomicInteger(), new AtomicInteger()};
            for (AtomicInteger seen : last) {
                store.threads.execute(() -> store.values(false).subscribe(new BaseSubscriber<Integer>() {
                    @Override
                    protected void hookOnSubscribe(Subscription subscription) {
                        request(1);
                        store.threads.execute(() -> request(1));
                    }

                    @Override
                    protected void hookOnNext(Integer element) {
                        seen.set(element);
                    }
                }));
            }
            store.increment(0);
            store.threads.join();
            check(last[0].get() == 1 && last[1].get() == 1, "both subscribers have the last value");
        });
    }

    @Test
    void aSubscriberThatArrivesWhileTheLastOneCancelsMissesNoWrite() {
        explore(STREAM_ORDERS, () -> {
            LoggedValue store = new LoggedValue();
            Disposable leaving = store.values(false).subscribe();
            store.threads.join();
            AtomicInteger last = new AtomicInteger();
            store.threads.execute(leaving::dispose);
            store.threads.execute(() -> store.values(false).subscribe(last::set));
            store.increment(0);
            store.threads.join();
            check(last.get() == 1, "the new subscriber has the last value");
        });
    }

    @Test
    void aSubscriberThatFallsBehindWhileItReadsGetsTheLastValue() {
        explore(STREAM_ORDERS, () -> {
            LoggedValue store = new LoggedValue();
            AtomicInteger last = new AtomicInteger();
            store.values(true).subscribe(last::set, failure -> last.set(-1));
            for (int i = 0; i < 3; i++) {
                store.increment(20 << 20);
            }
            store.threads.join();
            check(last.get() == 3, "the subscriber has the last value, and each change has followed the one before");
        });
    }

    /** Fails if a change does not begin with the value that was emitted last. */
    private static final class Values extends KeyedSubscription<String, Integer, Integer> {
        private @Nullable Integer emitted;

        Values(CoreSubscriber<? super Integer> subscriber, ChangeLog<String, Integer> log, boolean updatesOnly) {
            super(subscriber, log, updatesOnly);
            emitted = updatesOnly ? Integer.valueOf(0) : null;
        }

        @Override
        public @Nullable Integer toElement(String key, @Nullable Integer before, @Nullable Integer current) {
            check(Objects.equals(before, emitted), "a change begins with the last value");
            emitted = current;
            return current;
        }
    }

    /** No check is run, so a task that relies on one to get a thread is detected. */
    @Test
    void thePoolRunsEachTaskThatArrivesWhileAThreadIsBeingWoken() {
        explore(() -> {
            Threads threads = new Threads();
            UserThreads pool = new UserThreads("pool", threads::register, check -> {}, thread -> false);
            pool.stopIdling();
            AtomicInteger done = new AtomicInteger();
            Threads callers = new Threads();
            callers.execute(() -> pool.execute(done::incrementAndGet));
            pool.execute(done::incrementAndGet);
            callers.join();
            threads.join();
            check(done.get() == 2, "both tasks have run");
        });
    }

    @Test
    void aCallDuringClosingSucceedsExactlyIfItRanBeforeTheEnd() {
        explore(() -> {
            Threads threads = new Threads();
            Scheduler own = Schedulers.fromExecutor(threads);
            Loop loop = new Loop(new NodeId("n", 1), own, own, () -> {}, () -> {}, (task, delay) -> {});
            AtomicInteger applied = new AtomicInteger();
            AtomicInteger atTheEnd = new AtomicInteger();
            AtomicInteger result = new AtomicInteger(-1);
            threads.execute(() ->
                    loop.callForSubscriber(applied::incrementAndGet).subscribe(result::set, closed -> result.set(0)));
            threads.execute(() -> loop.close(() -> atTheEnd.set(applied.get())));
            threads.join();
            check(
                    result.get() == applied.get() && atTheEnd.get() == applied.get(),
                    "the result says whether the call was applied");
        });
    }
}
