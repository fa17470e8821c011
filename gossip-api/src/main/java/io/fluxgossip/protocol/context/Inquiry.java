package io.fluxgossip.protocol.context;

/** What this node wants to know about the whole state of a topic and one member. */
public enum Inquiry {
    /** Whether the member holds all that this node holds now, or newer writes. */
    MEMBER_HOLDS_OURS,
    /** Whether this node holds all that the member holds now, or newer writes. */
    WE_HOLD_MEMBERS
}
