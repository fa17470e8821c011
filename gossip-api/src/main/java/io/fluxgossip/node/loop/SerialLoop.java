package io.fluxgossip.node.loop;

import java.util.Iterator;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Schedulers;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Runs tasks one at a time, without a thread of its own. A thread that submits a task while
 * the loop is idle runs that task, and also the tasks that are submitted meanwhile. A thread that finds the loop busy
 * only queues its task. {@link Loop} uses it to guard the protocol core.
 *
 * <p>The calls of one thread, and those to one topic, run in their order. Others may overtake a long queue: see {@link
 * CallSequence}. Background tasks keep their order, and those of {@link #runFirst} overtake all others. While both
 * {@linkplain Lane lanes} have tasks, they alternate, so a flood of calls does not hold up the frames of peers, nor the
 * reverse.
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

    /** Largest number of tasks that one lane runs in a row while the other one waits. */
    private static final int MAX_TASKS_PER_ROUND = 256;

    /** Number of attempts to enter a loop that is running its last task. Queueing costs two changes of threads. */
    private static final int SPINS = 1_024;

    /** The two queues of a loop. */
    enum Lane {
        /** Calls of the application, and all tasks that have to follow its earlier calls. */
        CALLS,
        /** Connections, their frames, timers and journals, and the steps of streams and waits that follow no call. */
        BACKGROUND
    }

    /** Number of frames of {@link #reserveStack}, which together are deeper than the tasks of the loop. */
    private static final int RESERVED_FRAMES = 96;

    /** Tasks that run before all others. Each connection has at most one. */
    private final Queue<Runnable> urgent = new ConcurrentLinkedQueue<>();

    /** The tasks of {@link Lane#CALLS}, which {@link WaitingCalls} bounds. */
    private final Queue<Runnable> queue = new ConcurrentLinkedQueue<>();

    /** The tasks of {@link Lane#BACKGROUND}, of which each connection, stream and wait has few. */
    private final Queue<Runnable> background = new ConcurrentLinkedQueue<>();

    /** The calls that overtake a long {@link #queue}, so that a flood of one topic does not delay the others. */
    private final Queue<Runnable> overtaking = new ConcurrentLinkedQueue<>();

    /** Number of further calls that may overtake. Each task from the queue adds one, so the queue never starves. */
    private final AtomicInteger overtakesLeft = new AtomicInteger(MAX_TASKS_PER_ROUND);

    @SuppressWarnings("ThreadLocalUsage") // A thread has a sequence for each node.
    private final ThreadLocal<CallSequence> sequenceOfThread = ThreadLocal.withInitial(() -> {
        CallSequence sequence = new CallSequence();
        sequence.begin();
        return sequence;
    });

    /** The lane whose round it is, or was last. Used by the thread that runs the loop. */
    private Lane currentLane = Lane.BACKGROUND;

    private int tasksLeftInRound;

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

    /** The first failure of a task; null if there was none. */
    private volatile @Nullable Throwable firstFailure;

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
        run(Lane.CALLS, task);
    }

    void run(Lane lane, Runnable task) {
        reserveStack();
        if (lane == Lane.CALLS) {
            runReserved(task, null);
        } else {
            submit(background, task);
        }
    }

    private Queue<Runnable> queueOf(Lane lane) {
        return lane == Lane.CALLS ? queue : background;
    }

    /**
     * Runs a task of {@link Lane#CALLS}, for a caller that has just called {@link #reserveStack()}.
     *
     * @param ofTopic null for a task that must not overtake any other
     */
    void runReserved(Runnable task, @Nullable CallSequence ofTopic) {
        CallSequence ofThread = sequenceOfThread.get();
        boolean mayOvertake = ofTopic != null && ofTopic.mayOvertake() && ofThread.mayOvertake();
        if (mayOvertake && pendingTasks.get() > MAX_TASKS_PER_ROUND && overtakesLeft.get() > 0) {
            overtakesLeft.decrementAndGet();
            submit(overtaking, task);
            return;
        }
        ofThread.onQueued();
        if (ofTopic != null) {
            ofTopic.onQueued();
        }
        submit(queue, () -> {
            ofThread.onDequeued();
            if (ofTopic != null) {
                ofTopic.onDequeued();
            }
            if (overtakesLeft.get() < MAX_TASKS_PER_ROUND) {
                overtakesLeft.incrementAndGet();
            }
            task.run();
        });
    }

    /** Runs a task like {@link #run}, but before the tasks that are queued. For threads of the transport. */
    void runFirst(Runnable task) {
        submit(urgent, task);
    }

    boolean isRunByCurrentThread() {
        return Thread.currentThread().equals(runningThread);
    }

    /**
     * Runs a task of {@link Lane#CALLS} on this thread if the loop is idle, or becomes so within microseconds.
     * Otherwise returns false.
     * The caller has called {@link #reserveStack()}.
     */
    boolean tryRunDirectly(Runnable task) {
        if (!tryEnter()) {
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

    /**
     * An idle loop may have a queued task, since tasks are queued before they are counted, and run in the order of the
     * queue. That task may be an earlier one of this thread, so it must not be overtaken.
     */
    private boolean tryEnter() {
        for (int attempt = 0;
                attempt < SPINS && queue.isEmpty() && overtaking.isEmpty() && !isRunByCurrentThread();
                attempt++) {
            if (pendingTasks.get() == 0 && pendingTasks.compareAndSet(0, 1)) {
                return true;
            }
            spinOnce();
        }
        return false;
    }

    /** BlockHound fails {@code onSpinWait} on a non-blocking thread. Reading the clock takes about as long. */
    private static void spinOnce() {
        if (Schedulers.isInNonBlockingThread()) {
            var _ = System.nanoTime();
        } else {
            Thread.onSpinWait();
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
     * Runs one turn, and returns its number of tasks. A task is queued before it is counted, so the queues are never
     * all empty here.
     */
    private int runTurn() {
        runningThread = Thread.currentThread();
        int tasksRun = 0;
        while (tasksRun < maxTasksPerTurn && tasksRun < pendingTasks.get()) {
            Runnable first = urgent.poll();
            runSafely(first == null ? takeFromLanes() : first);
            tasksRun++;
        }
        endTurn();
        return tasksRun;
    }

    /** Takes the next task. A round has the tasks that were waiting in its lane when it began, up to a limit. */
    private Runnable takeFromLanes() {
        if (tasksLeftInRound == 0) {
            Lane other = currentLane == Lane.CALLS ? Lane.BACKGROUND : Lane.CALLS;
            if (!queueOf(other).isEmpty()) {
                currentLane = other;
            }
            tasksLeftInRound = queue.isEmpty() || background.isEmpty() ? 1 : sizeOfRound(queueOf(currentLane));
        }
        if (queueOf(currentLane).isEmpty()) {
            tasksLeftInRound = 0;
            return overtaking.remove();
        }
        // This is checked last, since an overtaking call may precede the task that was just found.
        if (!overtaking.isEmpty()) {
            return overtaking.remove();
        }
        tasksLeftInRound--;
        return queueOf(currentLane).remove();
    }

    private static int sizeOfRound(Queue<Runnable> tasks) {
        int size = 0;
        for (Iterator<Runnable> waiting = tasks.iterator();
                size < MAX_TASKS_PER_ROUND && waiting.hasNext();
                waiting.next()) {
            size++;
        }
        return size;
    }

    private void endTurn() {
        runSafely(afterEachTurn);
        runningThread = null;
    }

    private void runSafely(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error fault) {
            recordFailure(fault);
            logFailure(fault);
        }
    }

    void recordFailure(Throwable fault) {
        if (firstFailure == null) {
            firstFailure = fault;
        }
    }

    void assertNoFailure() {
        Throwable first = firstFailure;
        if (first instanceof AssertionError assertion) {
            throw assertion;
        }
        if (first != null) {
            throw new AssertionError("a task of the node has failed: " + first, first);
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
