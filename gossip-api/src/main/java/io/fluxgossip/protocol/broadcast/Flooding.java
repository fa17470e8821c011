package io.fluxgossip.protocol.broadcast;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Topology;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.membership.Peers;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The strategy that pushes each update to all neighbours in a {@link Topology}, except the one that sent it. */
final class Flooding extends Strategy {

    private final Topology topology;
    /** The cached neighbours; null if they must be computed, as after a change of the members. */
    private @Nullable List<NodeId> neighbours;

    Flooding(
            CoreContext context,
            Peers peers,
            OpenTopic topic,
            PushTargets targets,
            PullRequests pulls,
            Topology topology) {
        super(context, peers, topic, targets, pulls);
        this.topology = topology;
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

    @Override
    void onMembersChanged() {
        neighbours = null;
    }

    private List<NodeId> neighbours() {
        List<NodeId> cached = neighbours;
        if (cached == null) {
            cached = computeNeighbours(topology, peers.all());
            neighbours = cached;
        }
        return cached;
    }
}
