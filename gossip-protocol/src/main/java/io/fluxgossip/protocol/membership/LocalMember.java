package io.fluxgossip.protocol.membership;

import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.message.MemberState.Phase;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The member state that this node publishes about itself: status, address, tags and phase. Each change is queued
 * in {@link MemberUpdates}, so that exchanges distribute it. Before {@link #join} there is no state to change.
 */
final class LocalMember {

    private final MemberUpdates updates;
    private volatile @Nullable MemberState memberState;
    private boolean leaving;

    LocalMember(MemberUpdates updates) {
        this.updates = updates;
    }

    /** Returns the current state; null before {@link #join}. May be called from any thread. */
    @Nullable
    MemberState memberState() {
        return memberState;
    }

    /** Whether {@link #join} was called. The node may still be searching for its cluster. */
    boolean hasStarted() {
        return memberState != null;
    }

    void join(MemberState initialState) {
        change(initialState);
    }

    void setTags(Map<String, String> tags) {
        if (memberState != null) {
            change(memberState.tagged(tags));
        }
    }

    void setAddress(String address) {
        if (memberState != null && !memberState.address().equals(address)) {
            change(memberState.at(address));
        }
    }

    /** Ends the phase {@code JOINING}, when this node has found a cluster or begun one. */
    void markJoined() {
        if (memberState != null && memberState.isJoining()) {
            change(memberState.in(leaving ? Phase.LEAVING : Phase.JOINED));
        }
    }

    /** Marks this node as leaving, and publishes the phase {@code LEAVING} if it belongs to a cluster. */
    void beginToLeave() {
        leaving = true;
        if (memberState != null && memberState.phase() == Phase.JOINED) {
            change(memberState.in(Phase.LEAVING));
        }
    }

    /**
     * Sets the status to {@code LEFT}. Returns whether peers must be notified: false if this node has left already, or
     * has never joined.
     */
    boolean leave(boolean isHandedOver) {
        leaving = true;
        MemberState current = memberState;
        if (current == null || current.state() == MemberStatus.LEFT) {
            return false;
        }
        MemberState last = isHandedOver || current.isJoining() ? current : current.in(Phase.JOINED);
        change(last.as(MemberStatus.LEFT, last.member()));
        return true;
    }

    /** Whether this node has begun to leave, or has left. */
    boolean isLeaving() {
        return leaving;
    }

    /** Overrides a wrong claim about this node, such as a suspicion: publishes "alive" with a higher incarnation. */
    void refute(MemberState claim) {
        if (memberState != null) {
            change(memberState.refuting(claim));
        }
    }

    private void change(MemberState next) {
        memberState = next;
        updates.enqueue(next.member().name());
    }
}
