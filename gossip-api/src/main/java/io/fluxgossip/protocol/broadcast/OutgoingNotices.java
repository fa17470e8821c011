package io.fluxgossip.protocol.broadcast;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.link.PushQueue;
import io.fluxgossip.protocol.message.Budget;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.receipt.Receipts;
import io.fluxgossip.protocol.topic.OpenTopic;
import io.fluxgossip.protocol.topic.Topics;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Selects the next message for a connection: urgent ones first, then prunes, questions about received entries, and
 * pushes and announcements in turn.
 */
final class OutgoingNotices {

    private final CoreContext context;
    private final Topics topics;
    private final Function<OpenTopic, Strategy> strategies;
    private final Receipts questions;

    /** The last push, if it contains all that its peer lacked: the next peer often lacks the same. */
    private @Nullable Complete last;

    private record Complete(String topic, PushQueue.Lacking lacking, int largestEntry, Message.Push push) {}

    OutgoingNotices(CoreContext context, Topics topics, Function<OpenTopic, Strategy> strategies, Receipts questions) {
        this.context = context;
        this.topics = topics;
        this.strategies = strategies;
        this.questions = questions;
    }

    /** At the end of an input: entries may have changed since the last one. */
    void begin() {
        last = null;
    }

    /** Whether {@link #next} may return something. After most messages there is nothing more to be sent. */
    boolean mayHaveNext(PeerLink link) {
        return link.pushes().hasNotices() || questions.isWaiting();
    }

    /** Null if there is nothing to be sent. */
    Message.@Nullable Notice next(PeerLink link) {
        PushQueue queue = link.pushes();
        Message.Notice urgent = queue.pollUrgent();
        if (urgent != null) {
            return urgent;
        }
        String pruned = queue.pollPrune();
        if (pruned != null) {
            return new Message.Prune(pruned);
        }
        Message.Notice question = questions.next(link);
        if (question != null) {
            return question;
        }
        Message.Notice first = queue.isAnnouncementNext() ? announcement(queue) : null;
        Message.Notice next = first == null ? push(queue, link.largestEntry()) : first;
        queue.noteChosen(next instanceof Message.Push);
        return next == null ? announcement(queue) : next;
    }

    private Message.@Nullable Push push(PushQueue queue, int largestEntry) {
        for (String name = queue.pollReleased(); name != null; name = queue.pollReleased()) {
            OpenTopic topic = topics.find(name);
            if (topic == null) {
                continue;
            }
            PushQueue.Lacking lacking = queue.lacking(name);
            Message.Push same = lacking == null ? null : sameAsLast(name, lacking, largestEntry);
            if (same != null) {
                queue.complete(name);
                return same;
            }
            Budget budget = new Budget(context.config().deltaBytes(), largestEntry);
            Delta delta = queue.takeDelta(name, topic.replica(), budget, context);
            if (!delta.isEmpty()) {
                Message.Push push =
                        new Message.Push(name, delta, strategies.apply(topic).hops(delta.origins()));
                last = lacking == null || queue.lacking(name) != null
                        ? null
                        : new Complete(name, lacking, largestEntry, push);
                return push;
            }
        }
        return null;
    }

    private Message.@Nullable Push sameAsLast(String topic, PushQueue.Lacking lacking, int largestEntry) {
        Complete before = last;
        if (before == null
                || !before.lacking().isSameAs(lacking)
                || before.largestEntry() != largestEntry
                || !before.topic().equals(topic)) {
            return null;
        }
        long entries = before.push().delta().entryCount();
        context.count(Counter.CONFLATED_FOR_PEERS, Math.max(0, lacking.changes() - entries));
        return before.push();
    }

    private Message.@Nullable Announce announcement(PushQueue queue) {
        PushQueue.Announcement next = queue.pollAnnouncement();
        OpenTopic topic = next == null ? null : topics.find(next.topic());
        if (next == null || topic == null) {
            return null;
        }
        NavigableMap<NodeId, Long> held = new TreeMap<>();
        next.origins().forEach(origin -> held.put(origin, topic.replica().watermark(origin)));
        return new Message.Announce(
                topic.name(), new Digest(held), strategies.apply(topic).hops(held.keySet()));
    }
}
