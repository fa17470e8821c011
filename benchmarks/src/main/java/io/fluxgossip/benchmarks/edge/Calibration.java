package io.fluxgossip.benchmarks.edge;

/** Detects when the machine is busy with other work, by timing a loop that always does the same work. */
final class Calibration {

    private static final int STEPS = 400_000;

    /** Multiple of the best time of the loop above which the machine counts as slow. */
    private static final double SLOW = 1.3;

    private long best = Long.MAX_VALUE;
    private long sink;

    /** Runs the loop, which takes about a millisecond, and returns its time in nanoseconds. */
    long nanos() {
        long begin = System.nanoTime();
        long state = begin | 1;
        for (int step = 0; step < STEPS; step++) {
            state ^= state << 13;
            state ^= state >>> 7;
            state ^= state << 17;
        }
        sink += state;
        long took = System.nanoTime() - begin;
        best = Math.min(best, took);
        return took;
    }

    boolean isSlow(long nanos) {
        return nanos > best * SLOW;
    }

    /** Reads {@code sink}, so that the JIT compiler cannot remove the loop. */
    @Override
    public String toString() {
        return best + " ns, " + sink;
    }
}
