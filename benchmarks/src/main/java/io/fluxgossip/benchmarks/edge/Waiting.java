package io.fluxgossip.benchmarks.edge;

import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits for a condition that another thread makes true, for at most 20 seconds. */
final class Waiting {

    private static final long TIMEOUT_NANOS = 20_000_000_000L;
    private static final long PAUSE_NANOS = 20_000;

    private Waiting() {}

    /** Polls with short pauses, and returns the {@link System#nanoTime()} at which the condition held. */
    static long until(BooleanSupplier condition) throws TimeoutException {
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline) {
                throw new TimeoutException(
                        "the updates have not arrived after " + TIMEOUT_NANOS / 1_000_000_000 + " s");
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        return System.nanoTime();
    }
}
