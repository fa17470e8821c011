package io.fluxgossip.protocol.link;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.SparseMap;
import io.fluxgossip.protocol.context.SparseSet;
import io.fluxgossip.protocol.message.Budget;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Message.Announce.Purpose;
import io.fluxgossip.protocol.store.Replica;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The fire-and-forget messages that wait for one connection. Pushes are stored as cursors: for each topic and origin,
 * the timestamp up to which the peer is believed to hold the history. The entries behind a cursor are the
 * <i>backlog</i>. A push is cut from it only when the connection has room, so a slow peer needs no memory for entries.
 *
 * <p>The queue also holds announcements of entries, <i>prunes</i> (requests to stop pushing a topic), and urgent
 * messages such as probes. The push scheduler decides which of them is sent next.
 */
public final class PushQueue {

    /** Size from which entries are <i>bulk</i>: worth a round trip to make sure that they cross a line only once. */
    public static final int BULK_BYTES = 8 << 10;

    /** Largest number of probes and acknowledgements that wait for one peer. */
    private static final int MAX_URGENT = 64;

    /** Largest number of messages about receipts that wait for one peer, which may be the relay for many members. */
    private static final int MAX_RECEIPT_MESSAGES = 256;

    /** Largest number of repeated watermarks that are counted. Beyond it the counts begin again. */
    private static final int MAX_UNMOVED = 10_000;

    /** Longest time for which an unanswered receipt request keeps a temporary connection from making room. */
    private static final long ANSWER_MILLIS = 1_000;

    /** Time without room after which a connection is full, and not just writing a message. */
    private static final long FULL_MILLIS = 50;

    private final Map<String, SendCursors> backlogs = new SparseMap<>();

    /** Topics whose backlog may be sent, the next one first. Others wait for the end of their window. */
    private final Set<String> released = new SparseSet<>();

    /** The origins to announce. */
    private final Map<Subject, Set<NodeId>> announcements = new SparseMap<>();

    /** Topics that need a message which asks the peer to stop pushing them. */
    private final Set<String> prunes = new SparseSet<>();

    /** Probes and acknowledgements. */
    private final Set<Message.Notice> urgent = new SparseSet<>();

    /** The number of times that the peer has reported the same watermark, by topic and origin. */
    private final Map<HistoryId, Unmoved> unmoved = new SparseMap<>();

    private boolean ready;

    /** Whether the last message that was selected was a push. */
    private boolean pushedLast;

    private long sentMillis;
    private long pushedMillis;
    private long reportsClosedUntilMillis;
    private long feedbackUntilMillis;
    private long fedUntilMillis;

    /** Number of receipt requests without an answer, and the time until which the answers are expected. */
    private int openQuestions;

    private long answersUntilMillis;

    private record Subject(String topic, Purpose purpose) {}

    private record Unmoved(long watermark, int times) {}

    /**
     * The end of one history, which a peer lacks.
     *
     * @param after the peer's cursor
     * @param changes the number of writes since the last push, for the count of conflated ones
     */
    public record Lacking(NodeId origin, long after, long changes) {
        /** Compares like {@code equals}, which a JVM would have to generate during its first push. */
        public boolean isSameAs(Lacking other) {
            return after == other.after && changes == other.changes && origin.equals(other.origin);
        }
    }

    /** Origins of one topic to announce. */
    public record Announcement(String topic, Purpose purpose, Set<NodeId> origins) {}

    // Cursors

    /** Records new writes of an origin, whose history the peer is assumed to hold up to {@code cursor}. */
    public void extend(String topic, NodeId origin, long cursor, int changes) {
        sendCursors(topic).extended(origin, cursor, changes);
    }

    /** Moves a cursor back, since the peer holds less than was assumed. */
    public void lower(String topic, NodeId origin, long to) {
        sendCursors(topic).lower(origin, to);
    }

    /** Moves a cursor forward to a timestamp that the peer has sent, and therefore holds. */
    public void raise(String topic, NodeId origin, long to, long watermark) {
        SendCursors sendCursors = backlogs.get(topic);
        if (sendCursors != null) {
            sendCursors.raise(origin, to, watermark);
            if (sendCursors.isEmpty()) {
                backlogs.remove(topic);
            }
        }
    }

    /** Returns the timestamp up to which a history was sent, if this node holds it up to {@code watermark}. */
    public long sentUpTo(String topic, NodeId origin, long watermark) {
        SendCursors sendCursors = backlogs.get(topic);
        return sendCursors == null ? watermark : Math.min(watermark, sendCursors.sentUpTo(origin));
    }

    public SendCursors sendCursors(String topic) {
        return backlogs.computeIfAbsent(topic, unknown -> new SendCursors());
    }

    /**
     * Counts that the peer has reported a watermark behind that of this node. */
    public void onBehind(String topic, NodeId origin, long theirs) {
        if (unmoved.size() > MAX_UNMOVED) {
            unmoved.clear();
        }
        Unmoved last = unmoved.get(new HistoryId(topic, origin));
        int times = last != null && last.watermark() == theirs ? last.times() + 1 : 1;
        unmoved.put(new HistoryId(topic, origin), new Unmoved(theirs, times));
    }

    /**
     * Returns whether the rest of a history is sent: after the 1st, 2nd, 4th, 8th... report of the same watermark. A
     * watermark that does not move means that the peer refuses entries.
     */
    public boolean isWorthSending(String topic, NodeId origin) {
        Unmoved last = unmoved.get(new HistoryId(topic, origin));
        return last == null || Integer.bitCount(last.times()) == 1;
    }

    // Notices

    /** Allows the backlog of this topic to be sent. */
    public void release(String topic) {
        released.add(topic);
    }

    /** Announces this node's watermark of an origin to the peer. */
    public void announce(String topic, NodeId origin, Purpose purpose) {
        announcements
                .computeIfAbsent(new Subject(topic, purpose), unknown -> new SparseSet<>())
                .add(origin);
    }

    /** Asks the peer not to push this topic to this node. */
    public void prune(String topic) {
        prunes.add(topic);
    }

    /** Adds a message that is sent before all pushes. It is dropped if too many are waiting. */
    public void addUrgent(Message.Notice notice) {
        boolean isAboutReceipts = notice instanceof Message.ReceiptRequest || notice instanceof Message.ReceiptAnswer;
        if (urgent.size() < (isAboutReceipts ? MAX_RECEIPT_MESSAGES : MAX_URGENT)) {
            urgent.add(notice);
        }
    }

    /** Whether a message waits for the connection to have room. */
    public boolean hasNotices() {
        return !(released.isEmpty() && announcements.isEmpty() && urgent.isEmpty() && prunes.isEmpty());
    }

    public Message.@Nullable Notice pollUrgent() {
        return pollFirst(urgent);
    }

    /** Whether a report that a topic is closed waits, or has left so recently that a request may arrive before it. */
    public boolean mayBeReportingClosed(long nowMillis) {
        return nowMillis < reportsClosedUntilMillis || urgent.stream().anyMatch(Message.Prune.class::isInstance);
    }

    /** Removes and returns the next topic that the peer is to stop pushing; null if there is none. */
    @Nullable
    public String pollPrune() {
        return pollFirst(prunes);
    }

    /** Removes and returns the next topic whose backlog may be sent; null if there is none. */
    @Nullable
    public String pollReleased() {
        return pollFirst(released);
    }

    /**
     * Removes and returns the oldest announcement; null if there is none. An origin is announced only after its waiting
     * pushes, so the peer knows that what it still lacks then is not on its way.
     */
    public @Nullable Announcement pollAnnouncement() {
        if (announcements.isEmpty()) {
            return null;
        }
        for (Map.Entry<Subject, Set<NodeId>> waiting : announcements.entrySet()) {
            Subject subject = waiting.getKey();
            Set<NodeId> due = waiting.getValue();
            SendCursors backlog = released.contains(subject.topic) && subject.purpose != Purpose.QUERY
                    ? backlogs.get(subject.topic)
                    : null;
            if (backlog == null || !backlog.origins().containsAll(due)) {
                announcements.remove(subject);
                if (backlog != null) {
                    backlog.origins().stream()
                            .filter(due::contains)
                            .forEach(origin -> announce(subject.topic, origin, subject.purpose));
                    due.removeAll(backlog.origins());
                }
                return new Announcement(subject.topic, subject.purpose, due);
            }
        }
        return null;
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

    /** Returns the backlog of a topic if it is the end of a single history; null otherwise. */
    public @Nullable Lacking lacking(String topic) {
        SendCursors sendCursors = backlogs.get(topic);
        return sendCursors == null ? null : sendCursors.lacking();
    }

    /** Removes the backlog of a topic, when a push contains all of it. */
    public void complete(String topic) {
        SendCursors removed = backlogs.remove(topic);
        if (removed != null) {
            removed.close();
        }
    }

    /** Returns whether writes of an origin are part of a backlog that takes several pushes. */
    public boolean isWorkingOff(String topic, NodeId origin) {
        SendCursors backlog = backlogs.get(topic);
        return backlog != null && backlog.isBehind() && backlog.origins().contains(origin);
    }

    /** Replaces a backlog that waits for the line by announcements, since the peer receives it from another node. */
    public void abandonBacklog(String topic, long nowMillis) {
        SendCursors backlog = backlogs.get(topic);
        boolean isSocketFull = !ready && nowMillis - sentMillis >= FULL_MILLIS;
        if (backlog != null && (backlog.isBehind() || isSocketFull)) {
            backlog.origins().forEach(origin -> announce(topic, origin, Purpose.REPORT));
            complete(topic);
        }
    }

    /** Returns the topics of which each push since that time has left a backlog. */
    public List<String> topicsBehindSince(long millis) {
        return backlogs.isEmpty()
                ? List.of()
                : backlogs.entrySet().stream()
                        .filter(backlog -> backlog.getValue().behindSinceMillis() <= millis)
                        .map(Map.Entry::getKey)
                        .toList();
    }

    /** Ends the passes, when the connection has closed. */
    void close() {
        backlogs.values().forEach(SendCursors::close);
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

    /** Records whether the last message that was selected is a push. */
    public void onSelected(boolean push) {
        pushedLast = push;
    }

    void forget(String topic) {
        complete(topic);
        released.remove(topic);
        announcements.keySet().removeIf(subject -> subject.topic.equals(topic));
        prunes.remove(topic);
        unmoved.keySet().removeIf(history -> history.topic().equals(topic));
    }

    boolean isEmpty() {
        return urgent.isEmpty() && backlogs.isEmpty() && announcements.isEmpty() && prunes.isEmpty();
    }

    // Readiness and times

    /** Whether the connection has room for a message. */
    public boolean isReady() {
        return ready;
    }

    public void becomeReady() {
        ready = true;
    }

    /** Records that a message is sent. The connection has no room until {@link #becomeReady}. */
    public void onSent(long nowMillis, Message.Notice notice) {
        ready = false;
        sentMillis = nowMillis;
        if (notice instanceof Message.Push) {
            pushedMillis = nowMillis;
        } else if (notice instanceof Message.Prune prune && prune.closed()) {
            reportsClosedUntilMillis = nowMillis + ANSWER_MILLIS;
        }
    }

    /** Returns the time of the last message. */
    public long sentMillis() {
        return sentMillis;
    }

    /** Returns the time of the last push. */
    long pushedMillis() {
        return pushedMillis;
    }

    /** Returns whether the peer may still send the answer to a receipt request, or feedback on the last rumor. */
    boolean awaitsReply(long nowMillis) {
        return feedbackUntilMillis > nowMillis || (openQuestions > 0 && answersUntilMillis > nowMillis);
    }

    /** Records that the peer has been sent a receipt request which it answers itself. */
    public void onQuestionSent(long nowMillis) {
        openQuestions = answersUntilMillis > nowMillis ? openQuestions + 1 : 1;
        answersUntilMillis = nowMillis + ANSWER_MILLIS;
    }

    public void onQuestionAnswered() {
        openQuestions = Math.max(0, openQuestions - 1);
    }

    public void awaitFeedbackUntil(long millis) {
        feedbackUntilMillis = millis;
    }

    /** Sets the time until which the peer, an observer, is forwarded the writes of other nodes. */
    public void feedUntil(long millis) {
        fedUntilMillis = millis;
    }

    public boolean isFed(long nowMillis) {
        return nowMillis < fedUntilMillis;
    }
}
