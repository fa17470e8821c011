package io.fluxgossip.node.shard;

import io.fluxgossip.Shards;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.loop.OneTimeSignal;
import io.fluxgossip.node.loop.ThrottledLog;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.util.context.Context;

/** One run of the work for one row. It waits for its turn and for a thread, runs, and ends. Safe for any thread. */
final class Job<K, V> {

    private enum Phase {
        WAITING,
        RUNNING,
        ENDED
    }

    /**
     * The threads of all work of a node. They are separate, since work that blocks must not keep its own stop, or the
     * candidate that sends it, from running.
     */
    record Threads(Executor work, Scheduler signals, Executor candidates) {}

    /**
     * What the jobs of one candidate have in common.
     *
     * @param context the Reactor context of the subscriber
     * @param onEnd receives each job that has ended, and its failure if there is one
     */
    record Shared<K, V>(
            Loop loop,
            Threads threads,
            Shards.Work<? super K, ? super V> work,
            Context context,
            Duration stopLimit,
            ThrottledLog log,
            AtomicInteger runningCount,
            BiConsumer<Job<K, V>, @Nullable Throwable> onEnd) {}

    final K key;
    final V value;
    final long hash;
    private final Shared<K, V> shared;
    private final OneTimeSignal stop = new OneTimeSignal();
    private final Disposable.Swap timer = Disposables.swap();
    private final Disposable.Swap subscription = Disposables.swap();

    // Guarded by this object
    private Phase phase = Phase.WAITING;
    private RestartHistory restarts;
    private long sinceMillis;
    private boolean isStopping;

    Job(Shared<K, V> shared, K key, V value, long hash, RestartHistory restarts) {
        this.shared = shared;
        this.key = key;
        this.value = value;
        this.hash = hash;
        this.restarts = restarts;
        this.sinceMillis = shared.loop.now();
    }

    /** Starts the work when the pause after its last run is over, and {@code turn} has completed. */
    void start(Mono<Void> turn) {
        long pauseMillis = restarts().pauseMillis(shared.loop.now());
        Runnable awaitTurn = () -> turn.subscribe(null, null, () -> shared.threads.work.execute(this::run));
        if (pauseMillis == 0) {
            awaitTurn.run();
        } else {
            timer.update(shared.loop.schedule(awaitTurn, pauseMillis));
        }
    }

    /**
     * Reactor throws fatal errors, such as a missing class, instead of signalling them. On other threads than this one,
     * only the strategy for failed elements gets to see them.
     */
    private void run() {
        if (begin()) {
            try {
                Flux.<Object>defer(() -> Flux.from(
                                shared.work.start(key, value, stop.asMono().publishOn(shared.threads.signals))))
                        .onErrorContinue(this::abortIfFatal, (failure, element) -> {})
                        .contextWrite(shared.context)
                        .doOnSubscribe(upstream -> subscription.update(upstream::cancel))
                        .subscribe(null, this::end, () -> end(null));
            } catch (Throwable failure) {
                abort(failure);
            }
        }
    }

    private synchronized boolean begin() {
        if (phase != Phase.WAITING) {
            return false;
        }
        phase = Phase.RUNNING;
        sinceMillis = shared.loop.now();
        shared.runningCount.incrementAndGet();
        return true;
    }

    /** Returns false, so that the stream treats the failure as it would without this strategy. */
    private boolean abortIfFatal(Throwable failure) {
        if (Exceptions.isFatal(failure)) {
            abort(failure);
        }
        return false;
    }

    /**
     * Signals the work to stop, and cancels it after the limit. Work that has not started never does, and work that has
     * completed no longer counts as finished.
     */
    void stop() {
        Phase stopped;
        synchronized (this) {
            stopped = isStopping ? Phase.ENDED : phase;
            isStopping = true;
            if (stopped == Phase.WAITING) {
                phase = Phase.ENDED;
            }
        }
        if (stopped == Phase.RUNNING) {
            timer.update(shared.loop.schedule(this::cancelLate, shared.stopLimit.toMillis()));
            stop.complete();
        } else if (stopped == Phase.WAITING) {
            timer.dispose();
            shared.onEnd.accept(this, null);
        }
    }

    private void cancelLate() {
        shared.log.write("is cancelled for '" + key + "', since it has not ended " + shared.stopLimit
                + " after stop (stopWithin)");
        cancel();
    }

    void cancel() {
        stop.complete();
        abort(null);
    }

    private void abort(@Nullable Throwable failure) {
        shared.threads.signals.schedule(subscription::dispose);
        end(failure);
    }

    private void end(@Nullable Throwable failure) {
        synchronized (this) {
            if (phase == Phase.ENDED) {
                return;
            }
            if (phase == Phase.RUNNING) {
                shared.runningCount.decrementAndGet();
                restarts = restarts.afterRun(sinceMillis, shared.loop.now(), failure);
            }
            phase = Phase.ENDED;
        }
        timer.dispose();
        shared.onEnd.accept(this, failure);
    }

    synchronized RestartHistory restarts() {
        return restarts;
    }

    synchronized boolean isRunning() {
        return phase == Phase.RUNNING;
    }

    synchronized boolean hasEnded() {
        return phase == Phase.ENDED;
    }

    /** Returns whether the work has completed by itself, so that it is not started again for the same row. */
    synchronized boolean isFinished() {
        return phase == Phase.ENDED && !isStopping && restarts.failure() == null;
    }

    /** Returns why the work has not run for this long; null if it has. */
    synchronized @Nullable String obstacle(long millis) {
        long nowMillis = shared.loop.now();
        boolean hasRecovered = phase == Phase.RUNNING && nowMillis - sinceMillis > RestartHistory.RECOVERY_MILLIS;
        if (restarts.failure() != null && !hasRecovered && nowMillis - restarts.failingSinceMillis() >= millis) {
            return "it keeps failing for '" + key + "': " + restarts.failure();
        }
        return phase == Phase.WAITING && nowMillis - sinceMillis >= millis
                ? "'" + key + "' waits for a thread, since other work blocks all of them"
                : null;
    }
}
