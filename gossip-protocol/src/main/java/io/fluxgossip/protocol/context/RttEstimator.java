package io.fluxgossip.protocol.context;

/**
 * Estimates how long an answer or an announced update takes to arrive: the mean plus four mean deviations, as TCP does
 * (Jacobson, <i>Congestion Avoidance and Control</i>, SIGCOMM 1988; RFC 6298).
 */
public final class RttEstimator {

    public static final long MAX_TIMEOUT_MILLIS = 5_000;

    private final long firstMillis;
    private long shortestMillis;
    private double mean;
    private double deviation;
    private boolean hasSample;

    /** @param shortestMillis the minimum timeout, which is also used until the first sample */
    public RttEstimator(long shortestMillis) {
        this(shortestMillis, shortestMillis);
    }

    /** @param firstMillis the timeout until the first sample */
    public RttEstimator(long shortestMillis, long firstMillis) {
        this.shortestMillis = shortestMillis;
        this.firstMillis = firstMillis;
    }

    public void setMinimum(long millis) {
        shortestMillis = millis;
    }

    public void addSample(long sampleMillis) {
        if (!hasSample) {
            hasSample = true;
            mean = sampleMillis;
            deviation = sampleMillis / 2.0;
        } else {
            deviation += (Math.abs(sampleMillis - mean) - deviation) / 4;
            mean += (sampleMillis - mean) / 8;
        }
    }

    /** Returns the time after which a message is most likely lost. */
    public long timeoutMillis() {
        long expected = hasSample ? Math.round(mean + 4 * deviation) : firstMillis;
        return Math.max(shortestMillis, Math.min(MAX_TIMEOUT_MILLIS, expected));
    }
}
