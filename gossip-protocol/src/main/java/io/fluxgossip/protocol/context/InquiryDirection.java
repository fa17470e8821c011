package io.fluxgossip.protocol.context;

/** The direction in which the whole state of a topic is compared with that of a member. */
public enum InquiryDirection {
    /** Whether the member holds all that this node holds now, or newer writes. */
    MEMBER_HOLDS_OURS,
    /** Whether this node holds all that the member holds now, or newer writes. */
    WE_HOLD_MEMBERS;

    private static final long MIN_PAUSE_MILLIS = 100;
    private static final long MIN_SHORT_PAUSE_MILLIS = 40;
    private static final long PAUSE_MILLIS_PER_MEMBER = 5;

    /**
     * Returns the usual time between the starts of two inquiries of one stream. It grows with the cluster, so that a
     * stream begins at most 200 questions a second.
     */
    public static long pauseMillis(int memberCount) {
        return Math.max(MIN_PAUSE_MILLIS, PAUSE_MILLIS_PER_MEMBER * memberCount);
    }

    /**
     * Returns the average time between the starts of two inquiries for a subscriber that is waiting for the next state.
     * From 20 members on it equals {@link #pauseMillis}.
     */
    public static long shortPauseMillis(int memberCount) {
        return Math.max(MIN_SHORT_PAUSE_MILLIS, PAUSE_MILLIS_PER_MEMBER * memberCount);
    }
}
