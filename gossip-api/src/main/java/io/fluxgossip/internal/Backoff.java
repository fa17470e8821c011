package io.fluxgossip.internal;

/**
 * Exponential backoff: the pause between two attempts doubles after each failure, at most 10 times and up to a limit.
 *
 * @param firstMillis the pause after the first failure
 * @param longestMillis the upper limit of a pause
 */
public record Backoff(long firstMillis, long longestMillis) {

    /** The pauses between attempts to find other nodes through the seeds. */
    public static final Backoff SEARCH = new Backoff(100, 5_000);

    private static final int MAX_DOUBLINGS = 10;

    /**
     * Returns the pause after a failed attempt.
     *
     * @param earlierFailures number of attempts that failed before this one; 0 for the first failure
     */
    public long millis(int earlierFailures) {
        return Math.min(longestMillis, firstMillis << Math.min(earlierFailures, MAX_DOUBLINGS));
    }
}
