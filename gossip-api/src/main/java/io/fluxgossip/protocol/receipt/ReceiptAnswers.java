package io.fluxgossip.protocol.receipt;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.FollowUp;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.link.Outbox;
import io.fluxgossip.protocol.message.HashedWrite;
import io.fluxgossip.protocol.message.KeyFindings;
import io.fluxgossip.protocol.message.KeyRanges;
import io.fluxgossip.protocol.message.Message.ReceiptAnswer;
import io.fluxgossip.protocol.message.Message.ReceiptRequest;
import io.fluxgossip.protocol.store.JournalCursor;
import io.fluxgossip.protocol.topic.OpenTopic;
import io.fluxgossip.protocol.topic.Topics;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers peers that ask whether this node holds writes: at once, and again when the answer changes.
 *
 * <p>Invariant: the answer is {@link Receipt#HELD} only if each listed write, or a newer one of its key, is held.
 */
public final class ReceiptAnswers {

    /** Largest number of questions that wait for writes. A peer whose question is not kept repeats it. */
    private static final int MAX_WAITING = 4_096;

    /** Largest number of writes that these questions list together. */
    private static final int MAX_WAITING_WRITES = 1 << 18;

    private final CoreContext context;
    private final Topics topics;
    private final ConnectionPool links;
    private final Outbox outbox;

    /** The last question of each peer about each subject. */
    private final Map<Subject, Question> waiting = new LinkedHashMap<>();

    /** What a question is about: the history of an origin, or the whole state of that node. */
    private record Subject(NodeId peer, String topic, NodeId origin, boolean isWholeState) {}

    public ReceiptAnswers(CoreContext context, Topics topics, ConnectionPool links, Outbox outbox) {
        this.context = context;
        this.topics = topics;
        this.links = links;
        this.outbox = outbox;
    }

    void asked(NodeId peer, ReceiptRequest request) {
        Question question = new Question(peer, request);
        if (question.answerIfChanged()) {
            return;
        }
        Subject subject = new Subject(peer, request.topic(), request.origin(), request.upTo() == 0);
        waiting.remove(subject);
        if (hasRoomFor(request)) {
            waiting.put(subject, question);
            context.due(FollowUp.RECEIPTS);
        }
    }

    private boolean hasRoomFor(ReceiptRequest request) {
        int writes = waiting.values().stream()
                .mapToInt(question -> question.request.writes().size())
                .sum();
        return waiting.size() < MAX_WAITING && writes + request.writes().size() <= MAX_WAITING_WRITES;
    }

    /** At the end of an input: answers peers that wait for writes that have arrived. */
    void review() {
        waiting.values().removeIf(Question::answerIfChanged);
        if (!waiting.isEmpty()) {
            context.due(FollowUp.RECEIPTS);
        }
    }

    /** A connection has ended, and with it the questions of that peer. */
    void gone(NodeId peer) {
        waiting.keySet().removeIf(subject -> subject.peer().equals(peer));
    }

    /** One question, and how far this node has got with it. */
    private final class Question {
        private final NodeId peer;
        private final ReceiptRequest request;
        private @Nullable Receipt answered;

        /** Number of listed writes, from the first one on, that are known to be in memory. */
        private int held;

        /** Whether the journal has caught up since all listed writes were in memory; null before they were. */
        private @Nullable BooleanSupplier stored;

        Question(NodeId peer, ReceiptRequest request) {
            this.peer = peer;
            this.request = request;
        }

        /** Returns whether all is held, so that no further answer will follow. */
        boolean answerIfChanged() {
            OpenTopic topic = topics.find(request.topic());
            Receipt receipt = receipt(topic);
            if (answered == null || receipt == Receipt.HELD || receipt.isRefusal() != answered.isRefusal()) {
                answered = receipt;
                outbox.send(peer, answer(topic, receipt));
            }
            return receipt == Receipt.HELD;
        }

        private Receipt receipt(@Nullable OpenTopic topic) {
            if (topic == null) {
                held = 0;
                stored = null;
                return Receipt.NOT_OPEN;
            }
            if (!topic.mayRead(peer)) {
                return Receipt.FORBIDDEN;
            }
            if (topic.replica().watermark(request.origin()) < request.upTo()) {
                Version last = new Version(request.upTo(), request.origin());
                return topic.whyLacking(new HashedWrite(HashedWrite.UNKNOWN_KEY, last, false), peer);
            }
            for (; held < request.writes().size(); held++) {
                if (!topic.holds(request.writes().get(held))) {
                    return topic.whyLacking(request.writes().get(held), peer);
                }
            }
            return isStored(topic) ? Receipt.HELD : Receipt.BEHIND;
        }

        /** The journal may never have the newest write of a busy key, so it is enough that it has caught up once. */
        private boolean isStored(OpenTopic topic) {
            JournalCursor journal = journalOf(topic);
            if (journal == null) {
                return true;
            }
            if (stored == null) {
                stored = journal.caughtUpWithNow();
            }
            return topic.heldUpTo(request.origin()) >= request.upTo()
                    && (stored.getAsBoolean() || request.writes().stream().allMatch(write -> isStored(topic, write)));
        }

        private boolean isStored(OpenTopic topic, HashedWrite write) {
            HashedWrite last =
                    journalOf(topic) == null ? null : topic.replica().held().last(write.keyHash());
            return last == null
                    || topic.heldUpTo(last.version().origin()) >= last.version().timestamp();
        }

        /** Acknowledgements of writes may have to wait for the disk; questions about whole states do not. */
        private @Nullable JournalCursor journalOf(OpenTopic topic) {
            return request.upTo() == 0 ? null : topic.requiredJournal();
        }

        private ReceiptAnswer answer(@Nullable OpenTopic topic, Receipt receipt) {
            if (topic == null || !topic.mayRead(peer)) {
                return new ReceiptAnswer(request.number(), receipt, 0);
            }
            long watermark = receipt == Receipt.HELD ? 0 : topic.heldUpTo(request.origin());
            return new ReceiptAnswer(request.number(), receipt, watermark, findings(topic, receipt), false);
        }

        private KeyFindings findings(OpenTopic topic, Receipt receipt) {
            KeyRanges ranges = request.ranges();
            if (ranges != null) {
                return KeyComparison.compare(topic.replica(), ranges, KeyComparison.listBytes(context, links.up(peer)));
            }
            BitSet lacking = new BitSet();
            for (int i = 0; receipt != Receipt.HELD && i < request.writes().size(); i++) {
                HashedWrite write = request.writes().get(i);
                lacking.set(i, !topic.holds(write) || !isStored(topic, write));
            }
            return new KeyFindings(topic.writer().generation(), Bytes.wrap(lacking.toByteArray()), 0, List.of());
        }
    }
}
