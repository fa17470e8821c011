package io.fluxgossip.node.shard;

import io.fluxgossip.internal.Backoff;
import io.fluxgossip.model.GossipException;
import org.jspecify.annotations.Nullable;

/**
 * How the last runs of a row on this node have ended, from which the pause before the next one follows.
 *
 * @param runs number of runs since the last long one, including that one
 * @param failures how many of the last runs have failed in a row
 * @param failure why the last run has failed; null if it has not
 */
record RestartHistory(
        int runs,
        int failures,
        long failingSinceMillis,
        @Nullable String failure,
        long startMillis,
        long endMillis) {

    static final RestartHistory NONE = new RestartHistory(0, 0, 0, null, 0, 0);

    /** After a run of this length, a failure is followed by the shortest pause. */
    static final long RECOVERY_MILLIS = 30_000;

    /** A row that changes this soon after its work has started was probably written by that work. */
    private static final long OWN_CHANGE_MILLIS = 1_000;

    /** Earlier runs are forgotten after a run of this length, or when the row has not run here for this long. */
    private static final long MEMORY_MILLIS = 300_000;

    private static final Backoff BACKOFF = new Backoff(100, 30_000);

    RestartHistory afterRun(long start, long end, @Nullable Throwable cause) {
        RestartHistory earlier = start - endMillis < MEMORY_MILLIS && end - start < MEMORY_MILLIS ? this : NONE;
        boolean isShort = end - start <= (cause == null ? OWN_CHANGE_MILLIS : RECOVERY_MILLIS);
        boolean hasRecovered = cause == null && earlier.failures > 0;
        int shortRuns = isShort && !hasRecovered ? earlier.runs + 1 : 1;
        return cause == null
                ? new RestartHistory(shortRuns, 0, 0, null, start, end)
                : new RestartHistory(
                        shortRuns,
                        earlier.failures + 1,
                        isShort && earlier.failures > 0 ? earlier.failingSinceMillis : end,
                        GossipException.reasonOf(cause),
                        start,
                        end);
    }

    /** A change by another node may have removed the cause of the short runs. */
    RestartHistory afterChange(long nowMillis) {
        return runs > 0 && nowMillis - startMillis > OWN_CHANGE_MILLIS
                ? new RestartHistory(1, 0, 0, null, startMillis, endMillis)
                : this;
    }

    long pauseMillis(long nowMillis) {
        // Both times are rounded down, so different ones can be almost a millisecond closer than they seem.
        long passedMillis = Math.max(0, nowMillis - endMillis - 1);
        return runs == 0 ? 0 : Math.max(0, BACKOFF.millis(runs - 1) - passedMillis);
    }
}
