package io.fluxgossip.protocol.context;

/** How far a call has come that waits for members or for a write; see {@link Effect.Progress}. */
public enum WaitStatus {
    /** This node does not know enough members yet. */
    JOINING,
    /** This node lacks writes that the call is about. */
    BEHIND,
    /** Members have yet to confirm. */
    ASKING,
    /** The members have caught up with a handover, so this node has to stop accepting writes. */
    CAUGHT_UP,
    MET,
    /** Refusals or limits rule out the goal for as long as they last. */
    REFUSED;

    /** Whether the caller has to act. Any other status is reported only when the call is late. */
    public boolean isOutcome() {
        return this == CAUGHT_UP || this == MET || this == REFUSED;
    }
}
