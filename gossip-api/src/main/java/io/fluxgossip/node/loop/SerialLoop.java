package io.fluxgossip.node.loop;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Runs tasks one after the other without a thread of its own: the thread that submits a task while none is running runs
 * it, and what other threads submit meanwhile. No thread waits.
 *
 * <p>Invariant: exactly one thread runs tasks while {@code waiting} is above 0, and none otherwise.
 *
 * <p>Tasks run in turns of bounded length, each followed by the follow-up work. If other threads keep the queue filled,
 * the thread of a caller passes the loop to a thread of the node after one turn.
 */
final class SerialLoop {

    private static final Logger LOG = Loggers.getLogger(SerialLoop.class);

    /** Number of tasks in one turn. */
    private static final int TURN = 64;

    /** Bounded by its producers: {@link WaitingCalls}, and the backpressure of each connection. */
    private final Queue<Runnable> queue = new ConcurrentLinkedQueue<>();

    /** Tasks that were submitted and whose turn has not ended. The thread that raises it from 0 runs the loop. */
    private final AtomicInteger waiting = new AtomicInteger();

    private final Runnable afterwards;
    private final Executor relief;
    private final int turn;

    /** The last thread that found the loop idle. */
    private volatile @Nullable Thread caller;

    /** Whether a thread has left a task to another one. */
    private volatile boolean isShared;

    /**
     * Creates an idle loop.
     *
     * @param afterwards runs after each turn
     * @param relief continues a loop that stays busy
     */
    SerialLoop(Runnable afterwards, Executor relief) {
        this(afterwards, relief, TURN);
    }

    SerialLoop(Runnable afterwards, Executor relief, int turn) {
        this.afterwards = afterwards;
        this.relief = relief;
        this.turn = turn;
    }

    /** Runs the task now, or leaves it to the thread that runs the loop; in the order of the calls. */
    void run(Runnable task) {
        queue.offer(task);
        if (waiting.getAndIncrement() == 0) {
            runAsCaller();
        } else if (!Thread.currentThread().equals(caller)) {
            isShared = true;
        }
    }

    /** Tasks that follow from the caller's own stay with it, so a simulation on one thread never uses another. */
    private void runAsCaller() {
        caller = Thread.currentThread();
        int done = 0;
        int last;
        do {
            if (done >= turn && isShared) {
                isShared = false;
                relief.execute(this::runAll);
                return;
            }
            last = runTurn();
            done += last;
        } while (waiting.addAndGet(-last) != 0);
    }

    private void runAll() {
        int last;
        do {
            last = runTurn();
        } while (waiting.addAndGet(-last) != 0);
    }

    /** Returns the number of tasks that were run. Each task is in the queue before it is counted. */
    private int runTurn() {
        int done = 0;
        while (done < turn && done < waiting.get()) {
            runSafely(queue.remove());
            done++;
        }
        runSafely(afterwards);
        return done;
    }

    private static void runSafely(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error fault) {
            tell(fault);
        }
    }

    /** Without memory it may fail to write to the log; the loop must not stop for that. */
    private static void tell(Throwable fault) {
        try {
            LOG.error("a task of a gossip node failed; the node goes on", fault);
        } catch (RuntimeException | Error silent) {
            // Logging failed as well.
        }
    }
}
