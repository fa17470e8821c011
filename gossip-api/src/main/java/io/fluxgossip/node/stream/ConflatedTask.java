package io.fluxgossip.node.stream;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import reactor.core.scheduler.Scheduler;

/**
 * A task that never runs twice at the same time. Requests that arrive before it starts are combined into one run, and
 * those that arrive while it runs into one more.
 */
public final class ConflatedTask {

    private enum State {
        IDLE,
        DUE,
        RUNNING
    }

    private final Scheduler scheduler;
    private final BooleanSupplier work;
    private final Runnable refused;
    private final AtomicReference<State> state = new AtomicReference<>(State.IDLE);

    /**
     * @param work returns whether it has more to do, after others had their turn
     * @param refused runs when the scheduler takes nothing any more
     */
    public ConflatedTask(Scheduler scheduler, BooleanSupplier work, Runnable refused) {
        this.scheduler = scheduler;
        this.work = work;
        this.refused = refused;
    }

    /** Runs the task on the scheduler. */
    public void request() {
        if (state.getAndSet(State.DUE) == State.IDLE) {
            schedule();
        }
    }

    /** Runs the task on this thread, unless it is scheduled or running already. */
    void requestHere() {
        if (state.getAndSet(State.DUE) == State.IDLE) {
            run();
        }
    }

    /** An exception of the work is for the thread; the next request runs it again. */
    private void run() {
        state.getAndSet(State.RUNNING);
        boolean more = false;
        try {
            more = work.getAsBoolean();
        } finally {
            if (more || !state.compareAndSet(State.RUNNING, State.IDLE)) {
                schedule();
            }
        }
    }

    private void schedule() {
        try {
            scheduler.schedule(this::run);
        } catch (RejectedExecutionException closed) {
            refused.run();
        }
    }
}
