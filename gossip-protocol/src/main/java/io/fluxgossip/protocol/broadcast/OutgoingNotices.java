package io.fluxgossip.protocol.broadcast;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.confirmation.ReceiptRequester;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.link.PushQueue;
import io.fluxgossip.protocol.message.Budget;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.topic.OpenTopic;
import io.fluxgossip.protocol.topic.Topics;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Builds the next notice (a message without an answer) for a connection that can send, from what its
 * {@link PushQueue} has recorded. {@link PushScheduler} calls it at the end of an input. The order of priority
 * is:
 *
 * <ol>
 *   <li>urgent messages, such as probes;
 *   <li>prunes, which ask the peer to stop pushing a topic;
 *   <li>requests for receipts, which ask whether the peer holds a write;
 *   <li>pushes and announcements (watermarks without entries) in turn, so that neither starves the other.
 * </ol>
 */
final class OutgoingNotices {

    private final CoreContext context;
    private final Topics topics;
    private final Function<OpenTopic, Strategy> strategies;
    private final ReceiptRequester receipts;

    /**
     * The last push that was built, if it contains the whole backlog of its peer; null otherwise. The next peer often
     * lacks exactly the same, and is then sent the same object.
     */
    private @Nullable CachedPush cachedPush;

    /**
     * A push with the inputs from which it was built.
     *
     * @param lacking the backlog of the peer: the end of one history
     * @param largestEntry the size in bytes of the largest entry that the peer accepts
     */
    private record CachedPush(String topic, PushQueue.Lacking lacking, int largestEntry, Message.Push push) {}

    OutgoingNotices(
            CoreContext context, Topics topics, Function<OpenTopic, Strategy> strategies, ReceiptRequester receipts) {
        this.context = context;
        this.topics = topics;
        this.strategies = strategies;
        this.receipts = receipts;
    }

    /** Drops the cached push before messages are sent for another input, since entries may have changed. */
    void clearCachedPush() {
        cachedPush = null;
    }

    /** Whether {@link #next} may return a message. This is a cheap test, since the usual answer is no. */
    boolean mayHaveNext(PeerLink link) {
        return link.pushes().hasNotices() || receipts.hasUnconfirmedWrites();
    }

    /** Removes and returns the next message for a connection; null if there is none. */
    Message.@Nullable Notice next(PeerLink link) {
        Message.Notice next = select(link);
        if (next instanceof Message.ReceiptRequest request && request.target() == null) {
            link.pushes().onQuestionSent(context.nowMillis());
        }
        return next;
    }

    private Message.@Nullable Notice select(PeerLink link) {
        PushQueue queue = link.pushes();
        Message.Notice urgent = queue.pollUrgent();
        if (urgent != null) {
            return urgent;
        }
        String pruned = queue.pollPrune();
        if (pruned != null) {
            return new Message.Prune(pruned);
        }
        Message.Notice question = receipts.nextRequest(link);
        if (question != null) {
            return question;
        }
        Message.Notice next = queue.isAnnouncementNext() ? nextAnnouncement(queue) : null;
        if (next == null) {
            next = markedIfRelay(nextPush(queue, link.largestEntry()), link.peer());
        }
        queue.onSelected(next instanceof Message.Push);
        return next == null ? nextAnnouncement(queue) : next;
    }

    /** Builds a push for the next topic whose backlog may be sent, up to the byte budget; null if there is none. */
    private Message.@Nullable Push nextPush(PushQueue queue, int largestEntry) {
        for (String name = queue.pollReleased(); name != null; name = queue.pollReleased()) {
            OpenTopic topic = topics.find(name);
            if (topic == null) {
                continue;
            }
            PushQueue.Lacking lacking = queue.lacking(name);
            Message.Push reused = lacking == null ? null : reuseCachedPush(name, lacking, largestEntry);
            if (reused != null) {
                queue.complete(name);
                return reused;
            }
            Budget budget = new Budget(context.config().deltaBytes(), largestEntry);
            Delta delta = queue.takeDelta(name, topic.replica(), budget, context);
            if (!delta.isEmpty()) {
                Message.Push push =
                        new Message.Push(name, delta, strategies.apply(topic).hopCount(delta.origins()));
                // The push is reusable if the backlog was the end of one history, and nothing of it is left.
                cachedPush = lacking != null && queue.lacking(name) == null
                        ? new CachedPush(name, lacking, largestEntry, push)
                        : null;
                return push;
            }
        }
        return null;
    }

    /** Adds the request to pass a push on within the peer's zone, if the peer is a relay of its topic. */
    private Message.@Nullable Push markedIfRelay(Message.@Nullable Push push, NodeId peer) {
        return push != null && strategies.apply(topics.get(push.topic())).isRelay(peer)
                ? new Message.Push(push.topic(), push.delta(), push.hops(), /* isForRelay= */ true)
                : push;
    }

    /** Returns the cached push if it was built from the same inputs; null otherwise. */
    private Message.@Nullable Push reuseCachedPush(String topic, PushQueue.Lacking lacking, int largestEntry) {
        CachedPush cached = cachedPush;
        if (cached == null) {
            return null;
        }
        boolean hasSameInputs = cached.lacking().isSameAs(lacking)
                && cached.largestEntry() == largestEntry
                && cached.topic().equals(topic);
        if (!hasSameInputs) {
            return null;
        }
        long entries = cached.push().delta().entryCount();
        context.count(Counter.CONFLATED_FOR_PEERS, Math.max(0, lacking.changes() - entries));
        return cached.push();
    }

    /** Builds the oldest queued announcement with current watermarks; null if there is none or its topic is closed. */
    private Message.@Nullable Announce nextAnnouncement(PushQueue queue) {
        PushQueue.Announcement next = queue.pollAnnouncement();
        OpenTopic topic = next == null ? null : topics.find(next.topic());
        if (next == null || topic == null) {
            return null;
        }
        NavigableMap<NodeId, Long> held = new TreeMap<>();
        next.origins().forEach(origin -> held.put(origin, topic.replica().watermark(origin)));
        // The hop count is that of the first origin, since the root of a tree is the lowest one.
        int hops = next.purpose() == Message.Announce.Purpose.REPORT
                ? strategies.apply(topic).hopCount(held.isEmpty() ? List.of() : List.of(held.firstKey()))
                : 0;
        return new Message.Announce(topic.name(), new Digest(held), hops, next.purpose());
    }
}
