package io.fluxgossip.model;

/**
 * The status of a member: alive, suspected, failed or left. A later constant replaces an earlier one, unless the member
 * itself has sent news since.
 */
public enum MemberStatus {
    /** The member answers. */
    ALIVE,
    /** The member does not answer, but can still refute the suspicion. */
    SUSPECTED,
    /** The member has not answered for so long that it is considered down. */
    FAILED,
    /** The member has announced that it leaves. */
    LEFT
}
