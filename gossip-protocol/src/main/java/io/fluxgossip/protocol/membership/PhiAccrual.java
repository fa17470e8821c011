package io.fluxgossip.protocol.membership;

/**
 * Computes the level of suspicion, <i>phi</i>, of one member for {@link HeartbeatDetector} (Hayashibara, Defago,
 * Yared and Katayama, SRDS 2004). It assumes exponentially distributed intervals and uses the scale of Cassandra:
 * phi is the time since the last sign of life divided by the mean interval between heartbeats, times log10(e). So
 * phi 8 is a silence of 18.4 mean intervals.
 */
final class PhiAccrual {

    private static final double LOG10_E = Math.log10(Math.E);

    /** Number of recent intervals over which the mean is computed. */
    private static final int WINDOW = 100;

    /** A ring buffer of the intervals between heartbeats, in milliseconds. */
    private final long[] intervals = new long[WINDOW];

    private final double expectedMillis;
    private int nextIndex;
    private int count;
    private long sumMillis;
    private boolean hasFirstBeat;
    private long lastBeatMillis;
    private long lastSignOfLifeMillis;

    /** @param expectedMillis the mean interval until one has been measured, and the lower bound of the mean */
    PhiAccrual(double expectedMillis) {
        this.expectedMillis = expectedMillis;
    }

    /** Records the arrival of a heartbeat, which ends the silence and adds an interval to the mean. */
    void recordHeartbeat(long nowMillis) {
        if (hasFirstBeat) {
            int index = nextIndex;
            nextIndex = (nextIndex + 1) % WINDOW;
            count = Math.min(count + 1, WINDOW);
            long interval = nowMillis - lastBeatMillis;
            sumMillis += interval - intervals[index];
            intervals[index] = interval;
        }
        hasFirstBeat = true;
        lastBeatMillis = nowMillis;
        recordSignOfLife(nowMillis);
    }

    /** Ends the silence without changing the mean interval, for example after another message of the member. */
    void recordSignOfLife(long nowMillis) {
        lastSignOfLifeMillis = nowMillis;
    }

    double phi(long nowMillis) {
        double mean = count == 0 ? expectedMillis : (double) sumMillis / count;
        return LOG10_E * (nowMillis - lastSignOfLifeMillis) / Math.max(mean, expectedMillis);
    }
}
