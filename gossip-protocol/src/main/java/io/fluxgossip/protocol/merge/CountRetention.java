package io.fluxgossip.protocol.merge;

import io.fluxgossip.model.TopicConfig;
import java.util.concurrent.TimeUnit;

/**
 * Decides when a counter stops storing the total of a departed writer separately. A member has <i>absorbed</i> that
 * count, that is copied it into its own entry with the writer's ID. To <i>fold</i> it is to add it to the <i>base</i>,
 * one sum without IDs. {@link CounterCells} has an example.
 *
 * <p>Separate counts merge exactly after any partition. Two bases do not, since neither says what it has in common with
 * the other, and no bounded state could. So a count is folded only when it is older than {@code minMinutes}, and either
 * older than 30 days or not among the last {@value #KEPT_APART}.
 *
 * @param minMinutes twice {@code tombstoneTtl}
 * @param maxInCell largest number of absorbed counts in one cell
 */
record CountRetention(long minMinutes, int maxInCell) {

    /** Number of the latest counts that stay separate for 30 days. */
    static final int KEPT_APART = 64;

    private static final long USUAL_MINUTES = TimeUnit.DAYS.toMinutes(30);

    /** Assumed size of an absorbed count in a cell: 8 bytes for the writer ID, and 20 for its three varints. */
    private static final int COUNT_BYTES = 28;

    /** Returns the retention for a topic. Absorbed counts may take half of {@code maxEntryBytes}. */
    static CountRetention of(TopicConfig config) {
        return new CountRetention(
                2 * config.tombstoneTtl().toMinutes(), config.limits().maxEntryBytes() / COUNT_BYTES / 2);
    }

    /**
     * Returns the time of absorption of the last count to fold; -1 if none is.
     *
     * @param absorbedAtMinutes the times of the separate counts, in ascending order
     */
    long foldUpTo(long[] absorbedAtMinutes, long nowMinutes) {
        int surplus = absorbedAtMinutes.length - Math.min(KEPT_APART, maxInCell / 2);
        long upTo = -1;
        for (int i = 0; i < absorbedAtMinutes.length; i++) {
            long retention = i < surplus ? minMinutes : Math.max(minMinutes, USUAL_MINUTES);
            if (nowMinutes - absorbedAtMinutes[i] >= retention) {
                upTo = absorbedAtMinutes[i];
            }
        }
        return upTo;
    }
}
