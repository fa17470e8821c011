package io.fluxgossip.protocol.broadcast;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Dissemination;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.Segment;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The strategy of {@code Dissemination.auto()}: delegates to {@link DirectMail} in small clusters, and to
 * {@link PushTree} in larger ones, unless {@link ByZone} can be used. Pending pushes belong to the connections, so none
 * is lost when the choice changes.
 *
 * <p>Members may choose differently, because of their settings or their members. A message with
 * a hop count above 0 was sent along the tree. It is therefore handled by the tree, even on a node that pushes
 * its own writes directly. Likewise a push for a relay is relayed, even by a node that does not use zones itself.
 */
final class ByClusterSize extends Strategy {

    private final Strategy direct;
    private final Strategy tree;
    private final ByZone byZone;

    /** Whether an update has arrived along the tree since the members last changed, and none by zone after it. */
    private boolean othersUseTree;

    ByClusterSize(Strategies parts) {
        super(parts);
        this.direct = parts.of(Dissemination.direct());
        this.tree = parts.of(Dissemination.tree());
        this.byZone = new ByZone(parts);
    }

    /** Returns the strategy for this node's own writes. */
    private Strategy ownStrategy() {
        return usesZones() ? byZone : withoutZones();
    }

    private boolean usesZones() {
        return byZone.zones().areInUse();
    }

    private Strategy withoutZones() {
        return isSmall() ? direct : tree;
    }

    private boolean isSmall() {
        return peers.size() <= DirectMail.maxPeers(context.config().maxLinks());
    }

    /** Returns the strategy for the writes of other nodes. */
    private Strategy forwardingStrategy() {
        return othersUseTree ? tree : ownStrategy();
    }

    @Override
    void onLocalWrite(long oldWatermark, int changes) {
        if (!usesZones()) {
            byZone.onWriteWithoutZones(oldWatermark);
        }
        ownStrategy().onLocalWrite(oldWatermark, changes);
    }

    @Override
    void onSegmentReceived(NodeId origin, long oldWatermark, int changes, RunSource source) {
        boolean isViaTree = source.hops() > 0;
        boolean isForRelay = source.way() == RunSource.Way.PUSHED_TO_RELAY;
        othersUseTree = isViaTree || (othersUseTree && !isForRelay && !usesZones());
        Strategy receiving = isViaTree ? tree : ownStrategy();
        (isForRelay ? byZone : receiving).onSegmentReceived(origin, oldWatermark, changes, source);
    }

    @Override
    int hopCount(Collection<NodeId> origins) {
        boolean isOwn = origins.size() == 1 && origins.contains(topic.writer());
        return (isOwn ? ownStrategy() : forwardingStrategy()).hopCount(origins);
    }

    @Override
    void onDuplicates(PeerLink from, List<Segment> duplicates, boolean hasHopCount) {
        forwardingStrategy().onDuplicates(from, duplicates, hasHopCount);
    }

    @Override
    void onAnnouncement(PeerLink from, Digest held, int hops) {
        (hops > 0 ? tree : ownStrategy()).onAnnouncement(from, held, hops);
    }

    @Override
    public DigestRequest requestOverdue(NodeId announcer, Digest known) {
        return forwardingStrategy().requestOverdue(announcer, known);
    }

    @Override
    public void onPrune(NodeId from) {
        tree.onPrune(from);
        byZone.onPrune(from);
    }

    @Override
    public void onSecondSource(NodeId peer) {
        forwardingStrategy().onSecondSource(peer);
    }

    @Override
    public void announceCollected() {
        tree.announceCollected();
    }

    @Override
    public void onGraft(NodeId from) {
        tree.onGraft(from);
    }

    @Override
    public void runRumorRound() {
        tree.runRumorRound();
    }

    @Override
    void announceTrailing(NodeId origin, NodeId from) {
        (from.equals(context.self()) ? ownStrategy() : forwardingStrategy()).announceTrailing(origin, from);
    }

    @Override
    void offerHeldBack(Collection<NodeId> origins) {
        ownStrategy().offerHeldBack(origins);
    }

    @Override
    boolean announcesRemoteWrites() {
        return forwardingStrategy().announcesRemoteWrites();
    }

    /** A small cluster is connected completely also with zones, so that any member can be a relay. */
    @Override
    List<NodeId> requiredPeers() {
        return usesZones() && !isSmall() ? List.of() : withoutZones().requiredPeers();
    }

    @Override
    List<NodeId> requiredPeersInZone() {
        return usesZones() && !isSmall() ? byZone.requiredPeers() : List.of();
    }

    @Override
    boolean isRelay(NodeId peer) {
        return byZone.isRelay(peer);
    }

    @Override
    boolean canRelay() {
        return !byZone.isCutOffFromZone();
    }

    @Override
    void relayDuplicates(List<Segment> duplicates) {
        byZone.relayDuplicates(duplicates);
    }

    @Override
    Optional<String> obstacleToZones() {
        return Optional.ofNullable(byZone.zones().obstacle());
    }

    @Override
    void onMembersChanged() {
        othersUseTree = false;
        direct.onMembersChanged();
        tree.onMembersChanged();
        byZone.onMembersChanged();
    }
}
