package io.fluxgossip.protocol.broadcast;

import io.fluxgossip.model.Dissemination.Auto;
import io.fluxgossip.model.NodeId;
import java.util.Collection;
import java.util.List;

/**
 * The strategy in which the writer pushes to all members, and no other node forwards: direct mail in Demers et al.
 * (1987).
 */
final class DirectMail extends Strategy {

    DirectMail(Strategies parts) {
        super(parts);
    }

    /**
     * Returns the largest number of peers to which a node pushes directly. That needs a connection to each of them.
     * Either end may keep it, so a node can reach twice as many peers as its own limit of connections.
     */
    static int maxPeers(int maxLinks) {
        return (int) Math.min(Auto.SMALL - 1, 2L * maxLinks);
    }

    @Override
    void onLocalWrite(long oldWatermark, int changes) {
        for (NodeId peer : peers.all()) {
            targets.schedulePush(peer, topic, topic.writer(), oldWatermark, changes);
        }
    }

    @Override
    void onSegmentReceived(NodeId origin, long oldWatermark, int changes, RunSource source) {}

    @Override
    void announceTrailing(NodeId origin, NodeId from) {
        if (origin.equals(topic.writer())) {
            announceTo(peers.all(), origin, from);
        }
    }

    /** The other writers offer their own histories, unless they have gone. */
    @Override
    void offerHeldBack(Collection<NodeId> origins) {
        super.offerHeldBack(origins.stream()
                .filter(origin -> !peers.contains(origin.life()))
                .toList());
    }

    @Override
    boolean announcesRemoteWrites() {
        return false;
    }

    @Override
    List<NodeId> requiredPeers() {
        return peers.all();
    }
}
