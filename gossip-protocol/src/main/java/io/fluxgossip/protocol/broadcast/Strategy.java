package io.fluxgossip.protocol.broadcast;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.membership.Peers;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Selects the peers to which the changes of one topic are pushed in sync mode. There is one subclass for each
 * kind of dissemination, and one instance for each open topic. {@link PushScheduler} reports events to it. The
 * strategy reacts by queuing messages in {@link PushTargets}, and by requesting missing entries through
 * {@link PullRequests}.
 *
 * <p>An <i>announcement</i> carries watermarks without entries, so that a peer can request what it lacks. A
 * <i>prune</i> asks a peer to stop pushing the topic, and a <i>graft</i> asks it to resume; only {@link PushTree}
 * and {@link ByZone} act on those.
 */
public abstract class Strategy {

    final CoreContext context;
    /** The members that receive this topic: those that may read it and are not known to have closed it. */
    final Peers peers;

    final OpenTopic topic;
    final PushTargets targets;
    final PullRequests pulls;

    Strategy(Strategies parts) {
        this.context = parts.context();
        this.peers = parts.peers();
        this.topic = parts.topic();
        this.targets = parts.targets();
        this.pulls = parts.pulls();
    }

    /** Returns whether local writes are pushed in a mode. */
    boolean pushesIn(Mode mode) {
        return mode.pushes();
    }

    /**
     * Spreads local writes.
     *
     * @param oldWatermark the watermark of this node's history before the writes
     * @param changes the number of writes
     */
    abstract void onLocalWrite(long oldWatermark, int changes);

    /**
     * Forwards a received segment that has advanced the watermark of an origin, if this strategy forwards.
     *
     * @param oldWatermark the watermark of the origin before the segment
     * @param changes the number of entries that were applied
     */
    abstract void onSegmentReceived(NodeId origin, long oldWatermark, int changes, RunSource source);

    /**
     * Returns the hop count for a push or announcement of these origins: the largest number of connections over which
     * their updates will have travelled on arrival. Returns 0 if that is unknown or not counted.
     */
    int hopCount(Collection<NodeId> origins) {
        return 0;
    }

    /** Handles pushed segments that contained nothing new for this node. */
    void onDuplicates(PeerLink from, List<Segment> duplicates, boolean hasHopCount) {}

    /** Handles a peer that pushes a backlog which another peer is delivering too. */
    public void onSecondSource(NodeId peer) {}

    /** Sends the announcements that {@link PushTree} has collected. */
    public void announceCollected() {}

    /** Handles an announcement of a peer's watermarks; by default, requests the writes that this node lacks. */
    void onAnnouncement(PeerLink from, Digest held, int hops) {
        pulls.pullMissing(from.peer(), topic, held);
    }

    /**
     * Announces the watermark of an origin that has had no push for a while, to the peers that may have missed the last
     * push.
     *
     * @param from the peer that pushed the last update to this node; this node itself for its own writes
     */
    abstract void announceTrailing(NodeId origin, NodeId from);

    /** Whether {@link #announceTrailing} must also be called for the writes of other nodes. */
    boolean announcesRemoteWrites() {
        return true;
    }

    /** Announces the watermark of an origin to all receivers except {@code from}. */
    final void announceTo(List<NodeId> receivers, NodeId origin, NodeId from) {
        for (NodeId peer : receivers) {
            if (!peer.equals(from)) {
                targets.announce(peer, topic, origin);
            }
        }
    }

    /** Offers histories that were not pushed, since the mode had no pushes, to the peers that would have got them. */
    void offerHeldBack(Collection<NodeId> origins) {
        offerTo(requiredPeers(), origins);
    }

    final void offerTo(Collection<NodeId> receivers, Collection<NodeId> origins) {
        for (NodeId peer : receivers) {
            origins.stream()
                    .filter(origin -> !origin.life().equals(peer))
                    .forEach(origin -> targets.offer(peer, topic, origin, 0));
        }
    }

    /** See {@link OverdueRequests}. */
    public DigestRequest requestOverdue(NodeId announcer, Digest known) {
        return new DigestRequest.Fragment(topic.name(), known);
    }

    /** Handles a peer's request to stop pushing to it. */
    public void onPrune(NodeId from) {}

    /** Handles a peer's request to resume pushing to it. */
    public void onGraft(NodeId from) {}

    /** Runs the next round of rumors; only {@link RumorMongering} has rounds. */
    public void runRumorRound() {}

    /** Drops what was derived from {@link #peers}, after they have changed. */
    void onMembersChanged() {}

    /** Returns the peers to which this strategy needs permanent connections. */
    abstract List<NodeId> requiredPeers();

    /** Returns the members of this node's zone to which it needs permanent connections besides. */
    List<NodeId> requiredPeersInZone() {
        return List.of();
    }

    /** Returns whether pushes ask a peer to pass them on within its zone; see {@link ByZone}. */
    boolean isRelay(NodeId peer) {
        return false;
    }

    /** Returns whether this strategy passes on the pushes that ask for it. */
    boolean canRelay() {
        return false;
    }

    /** Passes on segments of such a push that this node has received before. */
    void relayDuplicates(List<Segment> duplicates) {}

    /** Returns why writes do not travel by zone, if this strategy would otherwise let them. */
    Optional<String> obstacleToZones() {
        return Optional.empty();
    }
}
