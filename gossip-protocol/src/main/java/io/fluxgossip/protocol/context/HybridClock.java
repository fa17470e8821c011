package io.fluxgossip.protocol.context;

import io.fluxgossip.model.Version;

/**
 * A hybrid logical clock (Kulkarni et al., <i>Logical Physical Clocks</i>, OPODIS 2014). Its timestamps are close to
 * wall time, and higher than all that this node has seen, so a write wins against every write that its writer had seen.
 *
 * <p>With more than 65,535 writes in a millisecond, or when wall time goes back, the timestamps run ahead of wall time
 * until it catches up.
 */
public final class HybridClock {

    private long last;
    private boolean isClaimed;

    /** Returns a timestamp that is higher than all that were issued or observed. */
    public long next(long nowMillis) {
        last = Math.max(last + 1, nowMillis << Version.COUNTER_BITS);
        return last;
    }

    /** Returns the highest timestamp that was issued or observed. */
    public long last() {
        return last;
    }

    /** Starts again from this wall time, which may be lower. Only allowed when a new history begins. */
    public void restart(long nowMillis) {
        last = nowMillis << Version.COUNTER_BITS;
    }

    /** Records that a peer holds writes under this node's origin that this node never made. */
    public void recordClaim() {
        isClaimed = true;
    }

    /** Returns whether {@link #recordClaim} was called since the last call of this method. */
    public boolean takeClaimed() {
        boolean claimed = isClaimed;
        isClaimed = false;
        return claimed;
    }

    /** Advances the clock to a timestamp of another node. */
    public void observe(long timestamp) {
        last = Math.max(last, timestamp);
    }
}
