package io.fluxgossip.testing;

import io.fluxgossip.model.internal.Durations;
import io.fluxgossip.simulation.EventQueue;
import io.fluxgossip.time.SteppedTime;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.scheduler.Scheduler;

/**
 * A clock that a test advances, with the tasks that become due. One thread advances it, and any thread may add tasks.
 */
final class VirtualTime {

    /** 2026-01-01T00:00:00Z. */
    private static final long EPOCH_MILLIS = 1_767_225_600_000L;

    private static final long MICROS_PER_MILLI = 1_000;

    private final EventQueue events = new EventQueue();
    private volatile long micros;
    private final LongAdder firedTimers = new LongAdder();

    /** The last value of {@link SteppedTime#nextMillis}. */
    private final AtomicLong lastMillis = new AtomicLong();

    /** Whether a background thread advances the time, as a real clock would. */
    private volatile boolean advancesAutomatically;

    long micros() {
        return micros;
    }

    /** Returns how many delayed tasks of schedulers have run. */
    long firedTimers() {
        return firedTimers.sum();
    }

    /** Schedules an action for this time in microseconds, or for the current time if that is later. */
    void at(long atMicros, Runnable action) {
        synchronized (events) {
            events.add(Math.max(micros, atMicros), action);
        }
    }

    void advanceTo(long end) {
        runUntil(() -> false, end);
    }

    /** Records whether a background thread advances the time. */
    void setAdvancesAutomatically(boolean isAutomatic) {
        advancesAutomatically = isAutomatic;
    }

    /** Runs the due tasks in order until the condition holds, or until the time has reached {@code end}. */
    private void runUntil(BooleanSupplier condition, long end) {
        while (!condition.getAsBoolean()) {
            Runnable due = nextUntil(end);
            if (due == null) {
                micros = Math.max(micros, end); // A task may have advanced the time itself.
                return;
            }
            due.run();
        }
    }

    private @Nullable Runnable nextUntil(long end) {
        synchronized (events) {
            if (events.isEmpty() || events.nextTime() > end) {
                return null;
            }
            micros = events.nextTime();
            return events.poll();
        }
    }

    /** Returns the time after this delay; {@link Long#MAX_VALUE} if the sum would overflow. */
    private long later(long delayMicros) {
        return micros + Math.min(delayMicros, Long.MAX_VALUE - micros);
    }

    /** Returns a scheduler for one node, whose tasks wait while that node is paused. */
    Scheduler of(Pause pause) {
        return new NodeTime(pause);
    }

    /** The faults in the time of one node: the end of its pause, and the offset of its clock. */
    static final class Pause {
        private volatile long untilMicros;
        private volatile long aheadMicros;

        boolean isExpiredAt(long micros) {
            return untilMicros <= micros;
        }

        void clockAhead(long byMicros) {
            aheadMicros = byMicros;
        }

        void until(long atMicros) {
            untilMicros = Math.max(untilMicros, atMicros);
        }
    }

    /** Runs an action at once, or when the pause of the node has ended. */
    void whenAwake(Pause pause, Runnable action) {
        if (pause.untilMicros > micros) {
            at(pause.untilMicros, () -> whenAwake(pause, action));
        } else {
            action.run();
        }
    }

    long remainingMicros(Pause pause) {
        return Math.max(0, pause.untilMicros - micros);
    }

    private final class NodeTime implements SteppedTime {
        private final Pause pause;

        NodeTime(Pause pause) {
            this.pause = pause;
        }

        @Override
        public boolean isStanding() {
            return !advancesAutomatically;
        }

        @Override
        public long nextMillis() {
            long now = now(TimeUnit.MILLISECONDS);
            return lastMillis.updateAndGet(last -> Math.max(last + 1, now));
        }

        @Override
        public void runUntil(BooleanSupplier condition, Duration atMost) {
            VirtualTime.this.runUntil(condition, later(VirtualTime.micros(atMost)));
        }

        @Override
        public long now(TimeUnit unit) {
            boolean isWallClock = unit.compareTo(TimeUnit.MILLISECONDS) >= 0;
            long ahead = isWallClock ? pause.aheadMicros : 0;
            return unit.convert(EPOCH_MILLIS * MICROS_PER_MILLI + micros + ahead, TimeUnit.MICROSECONDS);
        }

        @Override
        public Disposable schedule(Runnable task) {
            return schedule(task, 0, TimeUnit.MICROSECONDS);
        }

        @Override
        public Disposable schedule(Runnable task, long delay, TimeUnit unit) {
            AtomicReference<@Nullable Runnable> pending = new AtomicReference<>(task);
            at(
                    later(unit.toMicros(delay)),
                    () -> whenAwake(pause, () -> {
                        Runnable unlessCancelled = pending.getAndSet(null);
                        if (unlessCancelled != null) {
                            if (delay > 0) {
                                firedTimers.increment();
                            }
                            unlessCancelled.run();
                        }
                    }));
            return () -> pending.set(null);
        }

        @Override
        public Disposable schedulePeriodically(Runnable task, long initialDelay, long period, TimeUnit unit) {
            Disposable.Swap next = Disposables.swap();
            Runnable again = new Runnable() {
                @Override
                public void run() {
                    task.run();
                    if (!next.isDisposed()) {
                        next.replace(schedule(this, Math.max(1, period), unit));
                    }
                }
            };
            next.replace(schedule(again, initialDelay, unit));
            return next;
        }

        @Override
        public Worker createWorker() {
            return new TimeWorker(this);
        }
    }

    /**
     * A worker that only forwards tasks, since virtual time already runs them one by one in the order of their times.
     */
    private static final class TimeWorker implements Scheduler.Worker {
        private final Scheduler scheduler;
        private final Disposable.Composite tasks = Disposables.composite();

        TimeWorker(Scheduler scheduler) {
            this.scheduler = scheduler;
        }

        @Override
        public Disposable schedule(Runnable task) {
            return schedule(task, 0, TimeUnit.MICROSECONDS);
        }

        @Override
        public Disposable schedule(Runnable task, long delay, TimeUnit unit) {
            Disposable.Swap scheduled = Disposables.swap();
            tasks.add(scheduled);
            scheduled.replace(scheduler.schedule(
                    () -> {
                        tasks.remove(scheduled);
                        task.run();
                    },
                    delay,
                    unit));
            return () -> {
                tasks.remove(scheduled);
                scheduled.dispose();
            };
        }

        @Override
        public Disposable schedulePeriodically(Runnable task, long initialDelay, long period, TimeUnit unit) {
            Disposable periodical = scheduler.schedulePeriodically(task, initialDelay, period, unit);
            tasks.add(periodical);
            return periodical;
        }

        @Override
        public void dispose() {
            tasks.dispose();
        }

        @Override
        public boolean isDisposed() {
            return tasks.isDisposed();
        }
    }

    static long micros(Duration duration) {
        return Durations.bounded(duration).toNanos() / 1_000;
    }
}
