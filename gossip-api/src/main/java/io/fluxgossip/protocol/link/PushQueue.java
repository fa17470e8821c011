package io.fluxgossip.protocol.link;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.SparseMap;
import io.fluxgossip.protocol.context.SparseSet;
import io.fluxgossip.protocol.message.Budget;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.store.Replica;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Pushes and announcements for one peer, as cursors. Their content is computed when the peer can receive, so a slow
 * peer needs no memory.
 */
public final class PushQueue {

    /** Probes and acknowledgements that wait, at most. */
    private static final int MAX_URGENT = 64;

    /** A peer that names more origins than this is sent everything again. */
    private static final int MAX_UNMOVED = 10_000;

    private final Map<String, SendCursors> backlogs = new SparseMap<>();

    /** Topics whose backlog may be sent, the next one first. Others wait for the end of their window. */
    private final Set<String> released = new SparseSet<>();

    /** Origins to announce, by topic. */
    private final Map<String, Set<NodeId>> announcements = new SparseMap<>();

    /** Topics that the peer is to push to us no more. */
    private final Set<String> prunes = new SparseSet<>();

    /** Probes and acknowledgements. */
    private final Set<Message.Notice> urgent = new SparseSet<>();

    /** How often the peer has shown the same watermark, by topic and origin. */
    private final Map<Gaps.Gap, Unmoved> unmoved = new SparseMap<>();

    private boolean ready;
    private boolean pushedLast;
    private long sentMillis;
    private long pushedMillis;
    private long feedbackUntilMillis;

    private record Unmoved(long watermark, int times) {}

    /**
     * The end of one history, which a peer lacks.
     *
     * @param changes noted since something was sent
     */
    public record Lacking(NodeId origin, long after, long changes) {

        /** Compares like {@code equals}, which a JVM would have to generate during its first push. */
        public boolean isSameAs(Lacking other) {
            return after == other.after && changes == other.changes && origin.equals(other.origin);
        }
    }

    /** Origins of one topic to announce. */
    public record Announcement(String topic, Set<NodeId> origins) {}

    // Cursors

    /** The history of an origin went on, and the peer is believed to hold it up to {@code cursor}. */
    public void extend(String topic, NodeId origin, long cursor, int changes) {
        sendCursors(topic).extended(origin, cursor, changes);
    }

    /** The peer holds less than it was believed to. */
    public void lower(String topic, NodeId origin, long to) {
        sendCursors(topic).lower(origin, to);
    }

    /** The peer holds the history at least up to here, since it sent it. */
    public void raise(String topic, NodeId origin, long to, long watermark) {
        SendCursors sendCursors = backlogs.get(topic);
        if (sendCursors != null) {
            sendCursors.raise(origin, to, watermark);
            if (sendCursors.isEmpty()) {
                backlogs.remove(topic);
            }
        }
    }

    /** The position up to which a history was sent, if this node holds it up to {@code watermark}. */
    public long toldUpTo(String topic, NodeId origin, long watermark) {
        SendCursors sendCursors = backlogs.get(topic);
        return sendCursors == null ? watermark : Math.min(watermark, sendCursors.toldUpTo(origin));
    }

    public SendCursors sendCursors(String topic) {
        return backlogs.computeIfAbsent(topic, unknown -> new SendCursors());
    }

    /**
     * Whether to send the peer, which holds {@code theirs} of an origin, the rest: at the 1st, 2nd, 4th, 8th... time.
     */
    public boolean isWorthSending(String topic, NodeId origin, long theirs) {
        if (unmoved.size() > MAX_UNMOVED) {
            unmoved.clear();
        }
        Unmoved last = unmoved.get(new Gaps.Gap(topic, origin));
        int times = last != null && last.watermark() == theirs ? last.times() + 1 : 1;
        unmoved.put(new Gaps.Gap(topic, origin), new Unmoved(theirs, times));
        return Integer.bitCount(times) == 1;
    }

    // Notices

    /** The rest of this topic may be sent. */
    public void release(String topic) {
        released.add(topic);
    }

    /** Announces to the peer that this node holds more of this origin. */
    public void announce(String topic, NodeId origin) {
        announcements.computeIfAbsent(topic, unknown -> new SparseSet<>()).add(origin);
    }

    /** Asks the peer not to push this topic to this node. */
    public void prune(String topic) {
        prunes.add(topic);
    }

    /** The peer is to be sent this before anything else; what waits beyond the limit is left out. */
    public void addUrgent(Message.Notice notice) {
        if (urgent.size() < MAX_URGENT) {
            urgent.add(notice);
        }
    }

    /** Whether something may be sent as soon as the peer takes it. */
    public boolean hasNotices() {
        return !(released.isEmpty() && announcements.isEmpty() && urgent.isEmpty() && prunes.isEmpty());
    }

    public Message.@Nullable Notice pollUrgent() {
        return pollFirst(urgent);
    }

    /** A topic that the peer is not to push any more. */
    @Nullable
    public String pollPrune() {
        return pollFirst(prunes);
    }

    /** The topic whose turn it is. */
    @Nullable
    public String pollReleased() {
        return pollFirst(released);
    }

    /** The topic that has waited for the longest time. */
    @Nullable
    public Announcement pollAnnouncement() {
        Map.Entry<String, Set<NodeId>> first = pollFirst(announcements.entrySet());
        return first == null ? null : new Announcement(first.getKey(), first.getValue());
    }

    private static <T> @Nullable T pollFirst(Set<T> set) {
        Iterator<T> all = set.iterator();
        if (!all.hasNext()) {
            return null;
        }
        T first = all.next();
        all.remove();
        return first;
    }

    /** What the peer lacks of a topic, if that is the end of one history; null otherwise. */
    public @Nullable Lacking lacking(String topic) {
        SendCursors sendCursors = backlogs.get(topic);
        return sendCursors == null ? null : sendCursors.lacking();
    }

    /** The peer is sent all that it lacks of a topic. */
    public void complete(String topic) {
        backlogs.remove(topic);
    }

    /** Cuts the delta that the peer lacks, up to the budget; the topic goes to the end of the queue if more is left. */
    public Delta takeDelta(String topic, Replica replica, Budget budget, CoreContext context) {
        SendCursors sendCursors = backlogs.get(topic);
        if (sendCursors == null) {
            return Delta.EMPTY;
        }
        Delta delta = sendCursors.takeDelta(replica, budget, context);
        if (sendCursors.isEmpty()) {
            backlogs.remove(topic);
        } else {
            released.add(topic);
        }
        return delta;
    }

    /**
     * Returns whether an announcement is sent before the next push, so that pushes never delay announcements without
     * end.
     */
    public boolean isAnnouncementNext() {
        return pushedLast;
    }

    /** The topic that was chosen last. */
    public void noteChosen(boolean push) {
        pushedLast = push;
    }

    void forget(String topic) {
        backlogs.remove(topic);
        released.remove(topic);
        announcements.remove(topic);
        prunes.remove(topic);
        unmoved.keySet().removeIf(gap -> gap.topic().equals(topic));
    }

    boolean isEmpty() {
        return urgent.isEmpty() && backlogs.isEmpty() && announcements.isEmpty() && prunes.isEmpty();
    }

    // Readiness and times

    /** Whether the peer takes something now. */
    public boolean isReady() {
        return ready;
    }

    public void becomeReady() {
        ready = true;
    }

    /** Something is sent at this time. */
    public void noteSent(long nowMillis, boolean push) {
        ready = false;
        sentMillis = nowMillis;
        if (push) {
            pushedMillis = nowMillis;
        }
    }

    /** When something was last sent. */
    public long sentMillis() {
        return sentMillis;
    }

    /** When a delta was last sent. */
    long pushedMillis() {
        return pushedMillis;
    }

    /** By when the peer says something about what it was sent, if it says anything. */
    long feedbackUntilMillis() {
        return feedbackUntilMillis;
    }

    public void awaitFeedbackUntil(long millis) {
        feedbackUntilMillis = millis;
    }
}
