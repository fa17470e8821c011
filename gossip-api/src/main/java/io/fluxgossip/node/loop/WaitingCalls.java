package io.fluxgossip.node.loop;

import io.fluxgossip.model.OverloadedException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import reactor.core.publisher.Mono;

/**
 * Limits the calls of the application that wait for something, such as the loop or the journal: their number to 65,536,
 * and their memory to a sixteenth of the heap. A waiting call holds one permit, and further ones in proportion to its
 * size. This class alone slows callers down. When no permits are free, the first of these rules applies:
 *
 * <ol>
 *   <li>A call that follows from a result takes its permits on credit. Its thread never blocks, since the delivery
 *       of results is what frees permits. Other callers get none until the credit is repaid.
 *   <li>A call of a topic that has few calls waiting uses a small reserve, so only the flooded topics are refused.
 *   <li>The caller blocks if its thread may.
 *   <li>While callers that block keep the permits used up, the call gets a small credit, so that it does not fail
 *       because of them.
 *   <li>The call fails with an {@link OverloadedException}.
 * </ol>
 */
public final class WaitingCalls {

    private static final int MAX_PERMITS = 65_536;

    /** The size of the reserve. A topic may use it while it holds less than a quarter of what is left of it. */
    private static final int RESERVED_PERMITS = MAX_PERMITS / 16;

    /** A call needs one further permit for each multiple of this size. */
    private static final long BYTES_PER_PERMIT =
            Math.max(1, Runtime.getRuntime().maxMemory() / 16 / MAX_PERMITS);

    /** Heap that the objects of a waiting call use in addition to its key and value. */
    private static final int CALL_OVERHEAD_BYTES = 768;

    /**
     * A blocked caller waits until this many further permits are free, so that it is not woken for each single call.
     */
    private static final int EXTRA_PERMITS = 256;

    /** Number of calls that may follow from one result on credit. Code that makes more is a bulk writer. */
    private static final int CREDITS_PER_RESULT = 256;

    /** The credits of the result that this thread is delivering; 0 if it delivers none. */
    private static final ThreadLocal<int[]> CREDITS = ThreadLocal.withInitial(() -> new int[1]);

    /** The answer to a request for permits. */
    public enum Admission {
        REGULAR,
        FROM_RESERVE,
        REFUSED
    }

    /** A semaphore whose balance may be negative. */
    private static final class Permits extends Semaphore {

        Permits() {
            super(MAX_PERMITS);
        }

        /** The debt grows only if results lead to more or larger calls than they end, and is bounded as well. */
        boolean tryAcquireOnCredit(int permits, int maxDebt) {
            if (availablePermits() - permits < -maxDebt) {
                return false;
            }
            reducePermits(permits);
            return true;
        }
    }

    private final Permits free = new Permits();
    private final AtomicInteger freeReserve = new AtomicInteger(RESERVED_PERMITS);

    /** Whether a caller that may block has come near the limit, since half of the permits were last free. */
    private volatile boolean isFilledByBlockingCaller;

    /**
     * Returns the permits that a call needs whose key and value have this size. The result is at most half of all
     * permits, so that even the largest call can acquire them.
     */
    public static int permitsFor(long bytes) {
        return (int) Math.min(MAX_PERMITS / 2, 1 + (CALL_OVERHEAD_BYTES + bytes) / BYTES_PER_PERMIT);
    }

    /** Emits a result on this thread, so that the calls which follow from it find room. */
    static void deliverResult(Runnable emission) {
        int[] credits = CREDITS.get();
        int outer = credits[0];
        credits[0] = CREDITS_PER_RESULT;
        try {
            emission.run();
        } finally {
            credits[0] = outer;
        }
    }

    /** Opens an account. Its subject names the topic or the node in the message of a refusal. */
    public Account newAccount(String subject) {
        return new Account(subject);
    }

    /** The waiting calls of one topic, or those of the node itself. */
    public final class Account {

        private final String subject;
        private final AtomicInteger held = new AtomicInteger();

        private Account(String subject) {
            this.subject = subject;
        }

        public boolean hasWaitingCalls() {
            return held.get() > 0;
        }

        /** Acquires permits. A request for none is never refused or delayed. */
        public Admission acquire(int permits, BooleanSupplier mayBlock) {
            Admission admission = Admission.REGULAR;
            if (permits > 0 && !free.tryAcquire(permits)) {
                admission = admitAtLimit(permits, mayBlock);
            } else if (free.availablePermits() < EXTRA_PERMITS && mayBlock.getAsBoolean()) {
                isFilledByBlockingCaller = true;
            }
            if (admission != Admission.REFUSED) {
                held.addAndGet(permits);
            }
            return admission;
        }

        private Admission admitAtLimit(int permits, BooleanSupplier mayBlock) {
            int[] credits = CREDITS.get();
            boolean followsResult = credits[0] > 0;
            if (followsResult && free.tryAcquireOnCredit(permits, MAX_PERMITS)) {
                credits[0]--;
                return Admission.REGULAR;
            }
            if (4L * held.get() < freeReserve.get()) {
                freeReserve.addAndGet(-permits);
                return Admission.FROM_RESERVE;
            }
            if (!followsResult && mayBlock.getAsBoolean()) {
                return await(permits);
            }
            return isFilledByBlockingCaller && free.tryAcquireOnCredit(permits, RESERVED_PERMITS)
                    ? Admission.REGULAR
                    : Admission.REFUSED;
        }

        private Admission await(int permits) {
            isFilledByBlockingCaller = true;
            try {
                free.acquire(permits + EXTRA_PERMITS);
                free.release(EXTRA_PERMITS);
                return Admission.REGULAR;
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                return Admission.REFUSED;
            }
        }

        /** Returns the permits of a call that was admitted in this way. */
        public void release(int permits, Admission admission) {
            held.addAndGet(-permits);
            if (admission == Admission.FROM_RESERVE) {
                freeReserve.addAndGet(permits);
            } else {
                free.release(permits);
            }
            if (isFilledByBlockingCaller && free.availablePermits() > MAX_PERMITS / 2) {
                isFilledByBlockingCaller = false;
            }
        }

        /**
         * Returns a call that holds permits from its subscription until just before its result, and fails if it cannot
         * acquire them.
         *
         * @param mayBlock evaluated on the subscribing thread
         */
        public <T> Mono<T> withPermits(Mono<T> call, int permits, BooleanSupplier mayBlock) {
            return Mono.using(
                    () -> acquireOrThrow(permits, mayBlock),
                    admission -> call,
                    admission -> release(permits, admission));
        }

        public Admission acquireOrThrow(int permits, BooleanSupplier mayBlock) {
            Admission admission = acquire(permits, mayBlock);
            if (admission == Admission.REFUSED) {
                throw overloadError();
            }
            return admission;
        }

        OverloadedException overloadError() {
            return new OverloadedException(subject + " is overloaded: " + MAX_PERMITS + " calls or "
                    + ((MAX_PERMITS * BYTES_PER_PERMIT) >> 20)
                    + " MiB are waiting, and this call cannot wait. It had no effect."
                    + " Use putAll or publishAll, which write as fast as the node can, or wait for earlier calls");
        }
    }
}
