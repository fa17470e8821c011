package io.fluxgossip.benchmarks.processes;

/**
 * A series of single writes on one node.
 *
 * @param rate updates per second; 0 for a burst, in which all updates are due at once
 * @param threads number of threads that share the updates
 */
record Step(int count, int rate, int threads) {

    /** Number of keys that the updates use in rotation. A burst writes each once, so no library can skip a value. */
    static final int KEYS = 10_000;

    private static final long SECOND = 1_000_000_000L;

    /** Offers a load for one second, or for as long as 1,000 updates take. */
    static Step load(int rate) {
        return new Step(Math.max(rate, 1_000), rate, 1);
    }

    static Step burst(int threads) {
        return new Step(KEYS, 0, threads);
    }

    Step shortenedBy(int divisor) {
        return new Step(count / divisor, rate, threads);
    }

    /** Returns the time at which an update is due, in nanoseconds from the start of the step. */
    long dueNanos(int update) {
        return rate == 0 ? 0 : update * SECOND / rate;
    }

    /**
     * Returns the time from the start after which the remaining updates are not written. Under a steady load they are
     * then more than a second late, which is beyond {@link LoadCurve#OVERLOADED_MILLIS}.
     */
    long limitNanos() {
        return rate == 0 ? 2 * SECOND : dueNanos(count) + SECOND;
    }

    /**
     * Returns whether a delay starts when the update is due, so that a blocked writer counts. At low rates it starts at
     * the write, because the time that the writer's thread needs to wake up would be a large part of it.
     */
    boolean countsFromDueTime() {
        return rate > 1_000;
    }
}
