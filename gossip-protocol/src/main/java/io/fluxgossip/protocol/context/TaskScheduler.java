package io.fluxgossip.protocol.context;

import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Runs tasks at the end of an input or at a time. All share one timer, so they can be cancelled.
 */
public final class TaskScheduler {

    public static final long NEVER = Long.MAX_VALUE;

    /** Longest delay of the timer. Timers are not cancelled, so those for long time limits would pile up. */
    private static final long MAX_DELAY_MILLIS = 10_000;

    private final CoreContext context;
    private final Timer.Kind timerKind;
    private final FollowUp step;
    private final Set<Task> due = new LinkedHashSet<>();
    private final NavigableSet<Task> timed = new TreeSet<>(
            Comparator.<Task>comparingLong(task -> task.dueMillis).thenComparingLong(task -> task.number));

    private long lastNumber;
    private long timerMillis = NEVER;

    /**
     * Creates a scheduler without tasks.
     *
     * @param timerKind the timer that the core passes to {@link #onTimer}
     * @param step the step in which the core calls {@link #run}
     */
    public TaskScheduler(CoreContext context, Timer.Kind timerKind, FollowUp step) {
        this.context = context;
        this.timerKind = timerKind;
        this.step = step;
    }

    public Task task(Runnable work) {
        return new Task(work);
    }

    /** Runs the tasks that are due, including those that become due meanwhile, and sets the timer for the next. */
    public void run() {
        long now = context.nowMillis();
        while (!due.isEmpty() || (!timed.isEmpty() && timed.first().dueMillis <= now)) {
            Task next = due.isEmpty() ? timed.first() : due.iterator().next();
            next.cancel();
            next.work.run();
        }
        if (!timed.isEmpty() && timed.first().dueMillis < timerMillis) {
            timerMillis = Math.min(timed.first().dueMillis, now + MAX_DELAY_MILLIS);
            context.arm(new Timer(timerKind, "", null, timerMillis), timerMillis - now);
        }
    }

    public void onTimer(long forMillis) {
        if (forMillis == timerMillis) {
            timerMillis = NEVER;
        }
        context.defer(step);
    }

    /** Work that runs once for all requests since its last run, at the earliest of their times. */
    public final class Task {
        private final long number = ++lastNumber;
        private final Runnable work;
        private long dueMillis = NEVER;

        private Task(Runnable work) {
            this.work = work;
        }

        /** Requests a run at the end of this input. */
        public void runSoon() {
            due.add(this);
            context.defer(step);
        }

        public void runAt(long millis) {
            if (millis < dueMillis) {
                timed.remove(this);
                dueMillis = millis;
                timed.add(this);
                context.defer(step);
            }
        }

        /** Replaces all earlier requests with one for a run after a delay. */
        public void runIn(long delayMillis) {
            cancel();
            runAt(context.nowMillis() + delayMillis);
        }

        public void cancel() {
            due.remove(this);
            timed.remove(this);
            dueMillis = NEVER;
        }
    }
}
