package io.fluxgossip.node.loop;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Runs tasks one at a time, in the order of submission, without a thread of its own. A thread that submits a task while
 * the loop is idle runs that task, and also the tasks that are submitted meanwhile. A thread that finds the loop busy
 * only queues its task, unless it {@linkplain #tryRunDirectly waits for the loop}. {@link Loop} uses it to guard the
 * protocol core.
 *
 * <p>Invariant: exactly one thread runs tasks while {@link #pendingTasks} is above 0, and none otherwise.
 *
 * <p>Tasks run in <i>turns</i>: batches of bounded size, each followed by a callback. A caller must not be kept busy
 * without end by the tasks of other threads. So after a full turn's worth of tasks it hands the loop over to an
 * executor, if other threads have submitted tasks.
 */
final class SerialLoop {

    private static final Logger LOG = Loggers.getLogger(SerialLoop.class);

    private static final int MAX_TASKS_PER_TURN = 64;

    /** Number of attempts to enter a busy loop before the caller sleeps between them, and the range of those pauses. */
    private static final int SPINS = 32;

    private static final long MIN_PAUSE_NANOS = 20_000;
    private static final long MAX_PAUSE_NANOS = 640_000;

    /** Longest time that a caller waits for the loop. After that, no caller waits until the backlog is gone. */
    private static final long MAX_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** Number of calls that are queued before their callers wait for the backlog, and the limit of that wait. */
    private static final int CALLS_PER_WAIT = 256;

    private static final long MAX_BACKLOG_WAIT_SECONDS = 2;

    /** Number of frames of {@link #reserveStack}, which together are deeper than the tasks of the loop. */
    private static final int RESERVED_FRAMES = 96;

    /** Tasks that run before all others. Each connection has at most one. */
    private final Queue<Runnable> urgent = new ConcurrentLinkedQueue<>();

    /** Bounded by its producers: {@link WaitingCalls}, and the backpressure of each connection. */
    private final Queue<Runnable> queue = new ConcurrentLinkedQueue<>();

    /** Number of submitted tasks whose turn has not ended. The thread that raises it from 0 runs the loop. */
    private final AtomicInteger pendingTasks = new AtomicInteger();

    private final Runnable afterEachTurn;
    private final Executor overflowExecutor;
    private final int maxTasksPerTurn;

    /** The last thread that found the loop idle. */
    private volatile @Nullable Thread lastCaller;

    /** Whether a thread other than {@link #lastCaller} has found the loop busy since the last handover. */
    private volatile boolean isContended;

    /** The thread that is running a turn; null between turns. A thread only ever compares it with itself. */
    private @Nullable Thread runningThread;

    /** Whether a caller has waited in vain, and its backlog has not been processed yet. */
    private volatile boolean isStalled;

    /** Number of calls that were queued by threads that may block, since the last wait for the backlog ended. */
    private final AtomicInteger callsSinceWait = new AtomicInteger();

    /** The first assertion that has failed in a task; null if none has. */
    private volatile @Nullable AssertionError failedAssertion;

    /**
     * Creates an idle loop.
     *
     * @param overflowExecutor takes the loop over from a caller when other threads keep it busy
     */
    SerialLoop(Runnable afterEachTurn, Executor overflowExecutor) {
        this(afterEachTurn, overflowExecutor, MAX_TASKS_PER_TURN);
    }

    SerialLoop(Runnable afterEachTurn, Executor overflowExecutor, int maxTasksPerTurn) {
        this.afterEachTurn = afterEachTurn;
        this.overflowExecutor = overflowExecutor;
        this.maxTasksPerTurn = maxTasksPerTurn;
    }

    /** Runs the task on this thread if the loop is idle, and queues it for the thread that runs the loop otherwise. */
    void run(Runnable task) {
        reserveStack();
        submit(queue, task);
    }

    /** Runs a task like {@link #run}, for a caller that has just called {@link #reserveStack()}. */
    void runReserved(Runnable task) {
        submit(queue, task);
    }

    /** Runs a task like {@link #run}, but before the tasks that are queued. For threads of the transport. */
    void runFirst(Runnable task) {
        submit(urgent, task);
    }

    boolean isRunByCurrentThread() {
        return Thread.currentThread().equals(runningThread);
    }

    /**
     * Runs a task on this thread if the loop is idle, or becomes so while the caller may wait. Otherwise returns false.
     * The caller has called {@link #reserveStack()}.
     */
    boolean tryRunDirectly(Runnable task, BooleanSupplier mayWait) {
        if (!tryEnter() && (isStalled || !mayWait.getAsBoolean() || !awaitEntry())) {
            return false;
        }
        runningThread = Thread.currentThread();
        runSafely(task);
        endTurn();
        if (pendingTasks.decrementAndGet() != 0) {
            runAsCaller();
        }
        return true;
    }

    private boolean tryEnter() {
        return pendingTasks.get() == 0 && pendingTasks.compareAndSet(0, 1);
    }

    /** Polls, since waking the waiting callers in turn would cost a change of threads for each of their calls. */
    private boolean awaitEntry() {
        long startNanos = System.nanoTime();
        long pauseNanos = MIN_PAUSE_NANOS;
        for (int attempt = 0; !tryEnter(); attempt++) {
            if (attempt < SPINS) {
                Thread.onSpinWait();
            } else if (System.nanoTime() - startNanos < MAX_WAIT_NANOS
                    && !Thread.currentThread().isInterrupted()) {
                LockSupport.parkNanos(this, pauseNanos);
                pauseNanos = Math.min(MAX_PAUSE_NANOS, 2 * pauseNanos);
            } else {
                isStalled = true;
                run(() -> isStalled = false);
                return false;
            }
        }
        return true;
    }

    /**
     * Lets a caller that has queued many calls wait until they have run. Frames of peers and timers share the queue, so
     * a full one would delay them by seconds. If the time runs out, a task may be waiting for this caller, so no caller
     * waits until the backlog has moved.
     */
    void slowDownCaller() {
        if (callsSinceWait.incrementAndGet() < CALLS_PER_WAIT) {
            return;
        }
        CountDownLatch reached = new CountDownLatch(1);
        run(reached::countDown);
        try {
            if (reached.await(MAX_BACKLOG_WAIT_SECONDS, TimeUnit.SECONDS)) {
                callsSinceWait.set(0);
            } else {
                callsSinceWait.set(Integer.MIN_VALUE);
                run(() -> callsSinceWait.set(0));
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Uses some kilobytes of stack. A caller that has less left then overflows it here, where nothing has changed yet,
     * and not in the middle of a task. There is no plainer way: the JVM does not tell how much stack is left, and the
     * core cannot undo half an input.
     */
    void reserveStack() {
        if (!isRunByCurrentThread()) {
            reserveStack(RESERVED_FRAMES, 0, 0, 0, 0, 0, 0);
        }
    }

    /** The arguments only make the frames larger. */
    private static long reserveStack(int frames, long a, long b, long c, long d, long e, long f) {
        return frames == 0 ? a : reserveStack(frames - 1, b, c, d, e, f, a) + (a ^ b ^ c ^ d ^ e ^ f);
    }

    private void submit(Queue<Runnable> lane, Runnable task) {
        lane.offer(task);
        if (pendingTasks.getAndIncrement() == 0) {
            runAsCaller();
        } else if (!Thread.currentThread().equals(lastCaller)) {
            isContended = true;
        }
    }

    /**
     * Runs turns until the loop is idle or is handed over. Tasks that this thread has submitted itself, from within
     * other tasks, never cause a handover, so a simulation on one thread never uses another.
     */
    private void runAsCaller() {
        lastCaller = Thread.currentThread();
        int totalTasks = 0;
        int tasksInTurn;
        do {
            boolean shouldHandOver = totalTasks >= maxTasksPerTurn && isContended;
            if (shouldHandOver) {
                isContended = false;
                overflowExecutor.execute(this::runUntilIdle);
                return;
            }
            tasksInTurn = runTurn();
            totalTasks += tasksInTurn;
        } while (pendingTasks.addAndGet(-tasksInTurn) != 0);
    }

    private void runUntilIdle() {
        int tasksInTurn;
        do {
            tasksInTurn = runTurn();
        } while (pendingTasks.addAndGet(-tasksInTurn) != 0);
    }

    /**
     * Runs one turn, and returns its number of tasks. A task is queued before it is counted, so the queue is never
     * empty here.
     */
    private int runTurn() {
        runningThread = Thread.currentThread();
        int tasksRun = 0;
        while (tasksRun < maxTasksPerTurn && tasksRun < pendingTasks.get()) {
            Runnable first = urgent.poll();
            runSafely(first == null ? queue.remove() : first);
            tasksRun++;
        }
        endTurn();
        return tasksRun;
    }

    private void endTurn() {
        runSafely(afterEachTurn);
        runningThread = null;
    }

    private void runSafely(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error fault) {
            recordIfAssertion(fault);
            logFailure(fault);
        }
    }

    void recordIfAssertion(Throwable fault) {
        if (fault instanceof AssertionError assertion && failedAssertion == null) {
            failedAssertion = assertion;
        }
    }

    void rethrowFailedAssertion() {
        AssertionError first = failedAssertion;
        if (first != null) {
            throw first;
        }
    }

    /** Logs the failure of a task. Logging itself may fail when memory is exhausted, which must not stop the loop. */
    static void logFailure(Throwable fault) {
        try {
            LOG.error("a task of a gossip node failed; the node goes on", fault);
        } catch (RuntimeException | Error loggingFailure) {
            // Logging failed as well.
        }
    }
}
