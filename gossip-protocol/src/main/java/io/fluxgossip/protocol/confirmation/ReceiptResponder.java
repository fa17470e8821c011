package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.FollowUp;
import io.fluxgossip.protocol.context.TaskScheduler;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.link.Outbox;
import io.fluxgossip.protocol.message.HashedWrite;
import io.fluxgossip.protocol.message.KeyFindings;
import io.fluxgossip.protocol.message.KeyRanges;
import io.fluxgossip.protocol.message.Message.ReceiptAnswer;
import io.fluxgossip.protocol.message.Message.ReceiptRequest;
import io.fluxgossip.protocol.store.JournalCursor;
import io.fluxgossip.protocol.topic.NotOpenReplies;
import io.fluxgossip.protocol.topic.OpenTopic;
import io.fluxgossip.protocol.topic.Topics;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers the requests in which peers ask whether this node holds certain writes. The answer is a {@link Receipt}:
 * {@code HELD}, or the reason why not.
 *
 * <p>Each request is answered at once. Unless the answer is {@code HELD}, the request stays pending, and is evaluated
 * again at the end of each input. It is answered again when all writes are held, and when the reason changes from a
 * delay to a {@linkplain Receipt#isRefusal refusal} or back.
 *
 * <p>A request with {@code upTo > 0} is about writes of one history, and usually comes from {@link ReceiptRequester}.
 * A request with {@code upTo == 0} comes from {@link StateInquiries}, and is part of a comparison of whole states.
 *
 * <p>Invariant: the answer is {@link Receipt#HELD} only if each listed write, or a newer one of its key, is held.
 */
final class ReceiptResponder {

    /** Maximum number of pending requests. A further one is answered but not kept; its sender repeats it. */
    private static final int MAX_PENDING_REQUESTS = 4_096;

    /** Maximum number of writes that all pending requests list together. */
    private static final int MAX_PENDING_WRITES = 1 << 18;

    /** Time after which a request is dropped. Its sender repeats it at least twice as often while a caller waits. */
    private static final long KEEP_MILLIS = 60_000;

    private final CoreContext context;
    private final Topics topics;
    private final ConnectionPool links;
    private final Outbox outbox;
    private final NotOpenReplies notOpenReplies;
    private final TaskScheduler.Task expiry;

    /** The requests that wait for writes to arrive. A new request replaces the pending one with the same subject. */
    private final Map<Subject, PendingRequest> pending = new LinkedHashMap<>();

    /** The requests about topics that are not open. They are evaluated only when a topic is opened. */
    private final Map<Subject, PendingRequest> awaitingTopic = new LinkedHashMap<>();

    /** Number of writes that the requests of both maps list. */
    private int listedWrites;

    /** The subject of a peer's request: the history of {@code origin}, or the whole state of that node. */
    private record Subject(NodeId peer, String topic, NodeId origin, boolean isWholeState) {}

    ReceiptResponder(
            CoreContext context,
            Topics topics,
            ConnectionPool links,
            Outbox outbox,
            TaskScheduler scheduler,
            NotOpenReplies notOpenReplies) {
        this.notOpenReplies = notOpenReplies;
        this.expiry = scheduler.task(this::removeExpired);
        this.context = context;
        this.topics = topics;
        this.links = links;
        this.outbox = outbox;
    }

    /** Answers a request, and keeps it if some of its writes are not held yet.  */
    void onRequest(NodeId peer, ReceiptRequest request) {
        PendingRequest received = new PendingRequest(peer, request);
        boolean isFinished = received.answerIfChanged();
        if (isFinished) {
            return;
        }
        Subject subject = new Subject(peer, request.topic(), request.origin(), request.upTo() == 0);
        if (subject.isWholeState() && !topics.contains(request.topic())) {
            notOpenReplies.add(request.origin(), request.topic());
        }
        remove(subject);
        boolean hasRoom = mapOf(subject).size() < MAX_PENDING_REQUESTS
                && listedWrites + request.writes().size() <= MAX_PENDING_WRITES;
        if (hasRoom) {
            keep(subject, received);
            expiry.runAt(received.expiryMillis);
        }
    }

    private Map<Subject, PendingRequest> mapOf(Subject subject) {
        return topics.contains(subject.topic()) ? pending : awaitingTopic;
    }

    private void keep(Subject subject, PendingRequest request) {
        mapOf(subject).put(subject, request);
        listedWrites += request.request.writes().size();
        context.defer(FollowUp.RECEIPTS);
    }

    private void remove(Subject subject) {
        PendingRequest removed = (pending.containsKey(subject) ? pending : awaitingTopic).remove(subject);
        if (removed != null) {
            listedWrites -= removed.request.writes().size();
        }
    }

    private Map<Subject, PendingRequest> select(BiPredicate<Subject, PendingRequest> condition) {
        Map<Subject, PendingRequest> selected = new LinkedHashMap<>();
        for (Map<Subject, PendingRequest> kept : List.of(pending, awaitingTopic)) {
            kept.forEach((subject, request) -> {
                if (condition.test(subject, request)) {
                    selected.put(subject, request);
                }
            });
        }
        return selected;
    }

    /** Evaluates the requests about a topic that was opened or closed, and keeps them where they then belong. */
    void onTopicOpenedOrClosed(String topic) {
        select((subject, request) -> subject.topic().equals(topic)).forEach((subject, request) -> {
            remove(subject);
            if (!request.answerIfChanged()) {
                keep(subject, request);
            }
        });
    }

    private void removeExpired() {
        select((subject, request) -> request.expiryMillis <= context.nowMillis())
                .keySet()
                .forEach(this::remove);
        if (!pending.isEmpty() || !awaitingTopic.isEmpty()) {
            expiry.runIn(KEEP_MILLIS);
        }
    }

    /** Evaluates the pending requests again. Called at the end of each input while there are any. */
    void checkPendingRequests() {
        List<Subject> finished = new ArrayList<>();
        pending.forEach((subject, request) -> {
            if (request.answerIfChanged()) {
                finished.add(subject);
            }
        });
        finished.forEach(this::remove);
        if (!pending.isEmpty()) {
            context.defer(FollowUp.RECEIPTS);
        }
    }

    /** Drops the pending requests of a peer whose connection has closed. */
    void onDisconnected(NodeId peer) {
        select((subject, request) -> subject.peer().equals(peer)).keySet().forEach(this::remove);
    }

    /** A received request, with the progress of its evaluation. */
    private final class PendingRequest {
        private final NodeId peer;
        private final ReceiptRequest request;
        private final long expiryMillis = context.nowMillis() + KEEP_MILLIS;

        /** The receipt in the last answer; null before the first answer. */
        private @Nullable Receipt lastSent;

        /** Number of listed writes, from the first one on, that were found in memory and are not checked again. */
        private int heldCount;

        /**
         * Tests whether the journal has stored the state in which all listed writes were first found in memory; null
         * before that moment.
         */
        private @Nullable BooleanSupplier hasJournalCaughtUp;

        PendingRequest(NodeId peer, ReceiptRequest request) {
            this.peer = peer;
            this.request = request;
        }

        /** Sends an answer if one is due, and returns whether all writes are held, which finishes the request. */
        boolean answerIfChanged() {
            OpenTopic topic = topics.find(request.topic());
            Receipt receipt = evaluate(topic);
            boolean isFinished = receipt == Receipt.HELD;
            if (lastSent == null || isFinished || receipt.isRefusal() != lastSent.isRefusal()) {
                lastSent = receipt;
                outbox.send(peer, createAnswer(topic, receipt));
            }
            return isFinished;
        }

        /** Returns {@code HELD}, or the reason for the first write that is missing. A null topic is not open here. */
        private Receipt evaluate(@Nullable OpenTopic topic) {
            if (topic == null) {
                // If the topic is opened again, it has a new replica, so the evaluation has to start over.
                heldCount = 0;
                hasJournalCaughtUp = null;
                return Receipt.NOT_OPEN;
            }
            if (!topic.mayRead(peer)) {
                return Receipt.FORBIDDEN;
            }
            if (topic.replica().watermark(request.origin()) < request.upTo()) {
                Version last = new Version(request.upTo(), request.origin());
                return topic.reasonForLacking(new HashedWrite(HashedWrite.UNKNOWN_KEY, last, false), peer);
            }
            for (; heldCount < request.writes().size(); heldCount++) {
                if (!topic.holds(request.writes().get(heldCount))) {
                    return topic.reasonForLacking(request.writes().get(heldCount), peer);
                }
            }
            if (areAllDurable(topic)) {
                return Receipt.HELD;
            }
            Objects.requireNonNull(journalToAwait(topic)).demand();
            return Receipt.BEHIND;
        }

        /**
         * Whether the listed writes are on disk, or need not be. The journal may never have the newest write of a key
         * that is written all the time, so it is also enough that the journal has caught up once.
         */
        private boolean areAllDurable(OpenTopic topic) {
            JournalCursor journal = journalToAwait(topic);
            if (journal == null) {
                return true;
            }
            if (hasJournalCaughtUp == null) {
                hasJournalCaughtUp = journal.catchUpCondition();
            }
            if (heldUpTo(topic, request.origin()) < request.upTo()) {
                return false;
            }
            return hasJournalCaughtUp.getAsBoolean()
                    || request.writes().stream().allMatch(write -> isKeyDurable(topic, write));
        }

        /** Whether the latest write to the key of {@code write} is on disk, or need not be. */
        private boolean isKeyDurable(OpenTopic topic, HashedWrite write) {
            HashedWrite latest = journalToAwait(topic) == null
                    ? null
                    : topic.replica().heldWrites().lastWriteOf(write.keyHash());
            return latest == null
                    || heldUpTo(topic, latest.version().origin())
                            >= latest.version().timestamp();
        }

        /**
         * Returns the journal that must have stored the writes before they are confirmed; null if memory is enough.
         * Comparisons of whole states never wait for the disk.
         */
        private @Nullable JournalCursor journalToAwait(OpenTopic topic) {
            return request.upTo() == 0 ? null : topic.requiredJournal();
        }

        private ReceiptAnswer createAnswer(@Nullable OpenTopic topic, Receipt receipt) {
            if (topic == null || !topic.mayRead(peer)) {
                return new ReceiptAnswer(request.number(), receipt, 0);
            }
            long watermark = receipt == Receipt.HELD ? 0 : heldUpTo(topic, request.origin());
            return new ReceiptAnswer(request.number(), receipt, watermark, createFindings(topic, receipt), false);
        }

        /** Compares the key ranges of the request if it has any. Otherwise marks the listed writes that are missing. */
        private KeyFindings createFindings(OpenTopic topic, Receipt receipt) {
            KeyRanges ranges = request.ranges();
            if (ranges != null) {
                return KeyComparison.compare(topic, ranges, KeyComparison.maxListBytes(context, links.up(peer)));
            }
            BitSet missing = new BitSet();
            for (int i = 0; receipt != Receipt.HELD && i < request.writes().size(); i++) {
                HashedWrite write = request.writes().get(i);
                missing.set(i, !topic.holds(write) || !isKeyDurable(topic, write));
            }
            return new KeyFindings(
                    KeyComparison.encodeReplicaId(topic), Bytes.wrap(missing.toByteArray()), 0, List.of());
        }
    }

    /**
     * Returns the timestamp up to which this node confirms the writes of an origin to peers: its watermark, or
     * that of the {@linkplain OpenTopic#requiredJournal required journal} if that is lower.
     */
    private static long heldUpTo(OpenTopic topic, NodeId origin) {
        long held = topic.replica().watermark(origin);
        JournalCursor required = topic.requiredJournal();
        return required == null ? held : Math.min(held, required.storedUpTo(origin));
    }
}
