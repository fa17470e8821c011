package io.fluxgossip.spring.cache;

import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;

/**
 * Passes evictions on in batches, at a limited rate. An eviction goes out at once while there is credit, which grows by
 * one batch for each pause. Without credit, evictions are collected until the pause ends or their batch is full. Safe
 * for any thread.
 */
final class EvictionBatcher {

    private final Scheduler timers;
    private final long pauseNanos;
    private final int maxCredit;
    private final Consumer<EvictionBatch> receiver;

    // Guarded by this object
    private EvictionBatch collected = new EvictionBatch();
    private boolean isTimerSet;
    private boolean isStopped;

    /** The time from which there is credit. Each pause since then has added a batch to it. */
    private long creditSinceNanos;

    /** @param receiver is called without a lock, by the thread that evicts or by a timer */
    EvictionBatcher(Scheduler timers, Duration pause, int maxCredit, Consumer<EvictionBatch> receiver) {
        this.timers = timers;
        this.pauseNanos = pause.toNanos();
        this.maxCredit = maxCredit;
        this.receiver = receiver;
        this.creditSinceNanos = timers.now(TimeUnit.NANOSECONDS) - maxCredit * pauseNanos;
    }

    void add(Iterable<CachedName> names) {
        for (CachedName name : names) {
            passOn(addAndTakeIfFull(name));
        }
        if (!deferToTimer()) {
            passOn(take());
        }
    }

    /** Passes on what is collected, and each later eviction at once. */
    void stopCollecting() {
        synchronized (this) {
            isStopped = true;
        }
        passOn(take());
    }

    private synchronized @Nullable EvictionBatch addAndTakeIfFull(CachedName name) {
        collected.add(name);
        return collected.isFull() ? take() : null;
    }

    /** Uses the credit for one batch. If that has to be awaited, leaves the batch to a timer and returns true. */
    private synchronized boolean deferToTimer() {
        if (isStopped) {
            return false;
        }
        if (!isTimerSet) {
            long nowNanos = timers.now(TimeUnit.NANOSECONDS);
            long waitNanos = Math.max(creditSinceNanos - nowNanos, (1 - maxCredit) * pauseNanos);
            creditSinceNanos = nowNanos + waitNanos + pauseNanos;
            isTimerSet = waitNanos > 0 && trySetTimer(waitNanos);
        }
        return isTimerSet;
    }

    private boolean trySetTimer(long nanos) {
        try {
            timers.schedule(this::onTimer, nanos, TimeUnit.NANOSECONDS);
            return true;
        } catch (RejectedExecutionException shutDown) {
            return false;
        }
    }

    private void onTimer() {
        synchronized (this) {
            isTimerSet = false;
        }
        passOn(take());
    }

    private synchronized EvictionBatch take() {
        EvictionBatch taken = collected;
        collected = new EvictionBatch();
        return taken;
    }

    private void passOn(@Nullable EvictionBatch batch) {
        if (batch != null && !batch.isEmpty()) {
            receiver.accept(batch);
        }
    }
}
