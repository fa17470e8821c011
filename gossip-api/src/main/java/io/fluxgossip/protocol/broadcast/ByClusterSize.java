package io.fluxgossip.protocol.broadcast;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Dissemination.Auto;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.membership.Peers;
import io.fluxgossip.protocol.message.Run;
import io.fluxgossip.protocol.topic.MissingUpdates;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * Uses direct pushes in small clusters, and a tree in larger ones. Pending pushes belong to the connections, so none is
 * lost when the size changes.
 *
 * <p>Nodes of c2d4ab5 use the tree from 17 members on. What they push along it is forwarded along it, also by
 * nodes that push their own writes directly.
 */
final class ByClusterSize extends Strategy {

    private final Strategy small;
    private final Strategy large;

    /** Whether other members use the tree, although this node does not. */
    private boolean othersUseTree;

    ByClusterSize(
            CoreContext context,
            Peers peers,
            OpenTopic topic,
            PushTargets outgoing,
            PullRequests pulls,
            Strategy small,
            Strategy large) {
        super(context, peers, topic, outgoing, pulls);
        this.small = small;
        this.large = large;
    }

    /**
     * For writes of this node. A pair of members needs one connection, which either of them may keep: so each reaches
     * twice as many as it keeps connections to.
     */
    private Strategy current() {
        return peers.size() <= Math.min(Auto.SMALL - 1, 2 * context.config().maxLinks()) ? small : large;
    }

    private Strategy ofOthers() {
        return othersUseTree ? large : current();
    }

    @Override
    void written(long before, int changes) {
        current().written(before, changes);
    }

    @Override
    void extended(NodeId origin, long before, int changes, RunSource source) {
        boolean byTree = source.hops() > 0;
        othersUseTree |= byTree;
        (byTree ? large : current()).extended(origin, before, changes, source);
    }

    @Override
    int hops(Collection<NodeId> origins) {
        boolean isOwn = origins.size() == 1 && origins.contains(topic.writer());
        return (isOwn ? current() : ofOthers()).hops(origins);
    }

    @Override
    void stale(PeerLink from, List<Run> known) {
        ofOthers().stale(from, known);
    }

    @Override
    void announced(PeerLink from, Digest held, int hops) {
        (hops > 0 ? large : current()).announced(from, held, hops);
    }

    @Override
    void overdue(Map<NodeId, MissingUpdates.Wait> overdue) {
        ofOthers().overdue(overdue);
    }

    @Override
    void pruned(NodeId from) {
        large.pruned(from);
    }

    @Override
    void grafted(NodeId from) {
        large.grafted(from);
    }

    @Override
    void rumorsDue() {
        large.rumorsDue();
    }

    @Override
    void ended(NodeId origin, NodeId from) {
        (from.equals(context.self()) ? current() : ofOthers()).ended(origin, from);
    }

    @Override
    boolean announcesOthers() {
        return ofOthers().announcesOthers();
    }

    @Override
    List<NodeId> needs() {
        return current().needs();
    }

    @Override
    void membersChanged() {
        othersUseTree = false;
        small.membersChanged();
        large.membersChanged();
    }
}
