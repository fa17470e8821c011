package io.fluxgossip.model;

/** Whether a member holds a write, or why it does not. */
public enum Receipt {
    /** The member holds the write, or a newer one to the same key. */
    HELD,
    /** The member has not received the write yet. It arrives with a push or with the next exchange. */
    BEHIND,
    /** The member has later writes of the same node, and has requested this one. */
    GAP,
    /**
     * The member lacks the write because of a limit: its topic is full, the entry is too large, or it is an event that
     * was not kept until it could arrive.
     */
    FULL,
    /** The member refused the write because its timestamp is too far ahead of its clock. */
    FUTURE,
    /** The topic is not open on the member. */
    NOT_OPEN,
    /** The member does not allow this node to read or write the topic. */
    FORBIDDEN,
    /** There is no connection to the member. */
    NOT_CONNECTED,
    /** The member is connected, and has not answered. */
    NO_ANSWER,
    /** The member does not answer, and may have failed. */
    SUSPECTED,
    /** The member has failed, left or restarted. */
    GONE;

    /** Whether the member will not hold the write, however long the caller waits. */
    public boolean isRefusal() {
        return this == FULL || this == FUTURE || this == NOT_OPEN || this == FORBIDDEN || this == GONE;
    }
}
