package io.fluxgossip.node.topic;

import io.fluxgossip.protocol.context.InquiryDirection;

/**
 * Decides when a stream of converged states may begin its next inquiry. That is always so after the usual pause. For a
 * subscriber that is waiting, it is so earlier, as long as the inquiries do not exceed 25 a second on average. Unused
 * time is saved for a second, so that writes at random times, or in short bursts, are confirmed at once. One thread at
 * a time uses it.
 */
final class InquiryPace {

    private static final long MAX_SAVED_MILLIS = 1_000;

    private long usualMillis;
    private long earliestMillis;

    /**
     * Records an inquiry that begins now. A large cluster saves no time, since each inquiry costs many messages there.
     */
    void onInquiry(long nowMillis, int memberCount) {
        long pauseMillis = InquiryDirection.pauseMillis(memberCount);
        long shortPauseMillis = InquiryDirection.shortPauseMillis(memberCount);
        usualMillis = nowMillis + pauseMillis;
        earliestMillis = shortPauseMillis == pauseMillis
                ? usualMillis
                : Math.min(usualMillis, Math.max(earliestMillis, nowMillis - MAX_SAVED_MILLIS) + shortPauseMillis);
    }

    /** Returns the time from which the next inquiry may begin in any case. */
    long usualMillis() {
        return usualMillis;
    }

    /** Returns the time from which the next inquiry may begin if a subscriber is waiting. */
    long earliestMillis() {
        return earliestMillis;
    }
}
