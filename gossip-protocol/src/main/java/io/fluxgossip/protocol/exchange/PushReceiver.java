package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.broadcast.PushScheduler;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.topic.OpenTopic;
import io.fluxgossip.protocol.topic.Topics;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Processes the fire-and-forget messages about entries: pushes, announcements of entries, and prunes, which ask this
 * node to stop pushing. A push or announcement for a topic that is not open is answered with a prune that says so.
 *
 * <p>A {@link PeerSync} is null if the connection has closed since the message arrived. Entries are still applied then.
 */
public record PushReceiver(
        CoreContext context,
        Topics topics,
        PushScheduler pushScheduler,
        DivergenceRepairs repairs,
        SegmentApplier segments,
        HolderReports holders,
        PeerSyncs syncs) {

    void onPush(NodeId peer, @Nullable PeerSync sync, Message.Push push) {
        context.count(Counter.PUSHES_RECEIVED, 1);
        OpenTopic topic = topics.findForPeer(peer, push.topic());
        if (topic == null) {
            holders.deny(peer, push.topic());
            return;
        }
        holders.doubtIfLacking(peer, topic);
        if (sync != null && syncs.sources().onPush(sync, topic, push.delta())) {
            pushScheduler.strategyOf(topic).onSecondSource(peer);
        }
        List<Segment> duplicates = segments.applyPush(topic, push, peer, sync != null);
        boolean hasHopCount = push.hops() > 0;
        syncs.onPush(topic, push);
        boolean isDuplicate = duplicates.size() == push.delta().segments().size();
        topic.pushCounts().add(isDuplicate);
        if (isDuplicate) {
            context.count(Counter.PUSHES_STALE, 1);
        }
        if (sync != null) {
            pushScheduler.onDuplicates(sync.link(), topic, duplicates, hasHopCount);
            repairs.checkPending(sync, topic);
            if (push.isForRelay()) {
                pushScheduler.onRelayRequest(peer, topic, duplicates, isStuck(topic, push, sync));
            }
        }
    }

    /**
     * Returns whether a push has left this node behind its sender for more than the repair of a gap: the node has
     * refused writes, or is fetching the topic from another member.
     */
    private boolean isStuck(OpenTopic topic, Message.Push push, PeerSync sync) {
        return push.delta().segments().stream()
                        .anyMatch(segment -> topic.replica().watermark(segment.origin()) < segment.upTo())
                && (topic.replica().hasRefusedWrites()
                        || !topic.mayWrite(sync.peer())
                        || !syncs.sources().isAvailableTo(topic.name(), sync));
    }

    void onAnnounce(NodeId peer, @Nullable PeerSync sync, Message.Announce announce) {
        OpenTopic topic = topics.findForPeer(peer, announce.topic());
        if (topic == null) {
            holders.deny(peer, announce.topic());
        } else if (sync != null) {
            holders.doubtIfLacking(peer, topic);
            syncs.sources().onAnnouncement(sync, announce);
            pushScheduler.onAnnouncement(topic, announce, sync.link());
        }
    }

    void onPrune(NodeId peer, @Nullable PeerSync sync, Message.Prune prune) {
        OpenTopic topic = topics.findForPeer(peer, prune.topic());
        if (topic != null && prune.closed()) {
            holders.set(peer, topic, /* isOpen= */ false);
        } else if (topic != null && sync != null) {
            pushScheduler.strategyOf(topic).onPrune(peer);
        }
    }
}
