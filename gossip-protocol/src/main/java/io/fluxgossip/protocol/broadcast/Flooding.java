package io.fluxgossip.protocol.broadcast;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Topology;
import io.fluxgossip.protocol.topic.Neighbours;
import java.util.List;

/** The strategy that pushes each update to all neighbours in a {@link Topology}, except the one that sent it. */
final class Flooding extends Strategy {

    private final Neighbours neighbours;

    Flooding(Strategies parts, Topology topology) {
        super(parts);
        this.neighbours = new Neighbours(context, topic, topology);
    }

    @Override
    void onLocalWrite(long oldWatermark, int changes) {
        neighbours().forEach(peer -> targets.schedulePush(peer, topic, topic.writer(), oldWatermark, changes));
    }

    @Override
    void onSegmentReceived(NodeId origin, long oldWatermark, int changes, RunSource source) {
        for (NodeId peer : neighbours()) {
            if (source.isCatchUp()) {
                targets.offer(peer, topic, origin, source.cursorFor(peer, oldWatermark));
            } else {
                targets.schedulePush(peer, topic, origin, source.cursorFor(peer, oldWatermark), changes);
            }
        }
    }

    @Override
    void announceTrailing(NodeId origin, NodeId from) {
        announceTo(neighbours(), origin, from);
    }

    @Override
    List<NodeId> requiredPeers() {
        return neighbours();
    }

    private List<NodeId> neighbours() {
        return neighbours.among(peers.all());
    }
}
