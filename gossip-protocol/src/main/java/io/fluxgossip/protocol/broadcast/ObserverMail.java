package io.fluxgossip.protocol.broadcast;

import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import java.util.Collection;
import java.util.List;

/** The strategy of an observer: it pushes its own writes to all holders at once, in any mode, and forwards nothing. */
final class ObserverMail extends Strategy {

    /** The strategy of the members. The observer keeps the connections that it would keep as one of them. */
    private final Strategy ofMembers;

    ObserverMail(Strategies parts, Strategy ofMembers) {
        super(parts);
        this.ofMembers = ofMembers;
    }

    @Override
    boolean pushesIn(Mode mode) {
        return true;
    }

    @Override
    void onLocalWrite(long oldWatermark, int changes) {
        peers.all().forEach(member -> targets.resend(member, topic, topic.writer(), oldWatermark));
    }

    @Override
    void onSegmentReceived(NodeId origin, long oldWatermark, int changes, RunSource source) {}

    @Override
    void announceTrailing(NodeId origin, NodeId from) {}

    @Override
    void offerHeldBack(Collection<NodeId> origins) {}

    @Override
    boolean announcesRemoteWrites() {
        return false;
    }

    @Override
    List<NodeId> requiredPeers() {
        return ofMembers.requiredPeers();
    }

    @Override
    void onMembersChanged() {
        ofMembers.onMembersChanged();
    }
}
