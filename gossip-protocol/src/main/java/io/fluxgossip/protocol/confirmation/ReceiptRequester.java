package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.TaskScheduler;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.link.HistoryId;
import io.fluxgossip.protocol.link.Outbox;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.message.HashedWrite;
import io.fluxgossip.protocol.message.KeyFindings;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Message.ReceiptAnswer;
import io.fluxgossip.protocol.message.Message.ReceiptRequest;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Asks members whether they hold single writes, and passes their answers to the {@link Poll}s of these writes.
 *
 * <p>Writes are batched: for each member and history, one request at a time is in flight. It lists the writes with the
 * hashes of their keys, and its answer applies to the listed writes only. A connection to the member fetches the
 * request with {@link #nextRequest}, so that it follows the pushes of its writes. A member that lacks a write answers
 * again when it has it. Since messages may be lost, an unanswered request is repeated twice as soon as its answer is
 * late. Otherwise the pause doubles from 1 s to 16 s.
 */
public final class ReceiptRequester {

    private static final long FIRST_RETRY_MILLIS = 1_000;
    private static final long MAX_RETRY_MILLIS = 16_000;

    private final CoreContext context;
    private final ConnectionPool links;
    private final Outbox outbox;
    private final TaskScheduler scheduler;
    private final ReceiptRouter router;

    /** The writes that each member has yet to confirm, by history. Neither level contains an empty value. */
    private final Map<NodeId, Map<HistoryId, Unconfirmed>> unconfirmed = new HashMap<>();

    /** A write with the hash of its key, or {@link HashedWrite#UNKNOWN_KEY}, and the polls that wait for it. */
    private record Awaited(long keyHash, Set<Poll> polls) {}

    ReceiptRequester(
            CoreContext context, ConnectionPool links, Outbox outbox, TaskScheduler scheduler, ReceiptRouter router) {
        this.context = context;
        this.links = links;
        this.outbox = outbox;
        this.scheduler = scheduler;
        this.router = router;
    }

    Poll poll(OpenTopic topic, Version version, Runnable onChange) {
        HistoryId history = new HistoryId(topic.name(), version.origin());
        return new Poll(onChange) {
            @Override
            void start(NodeId member) {
                unconfirmed
                        .computeIfAbsent(member, absent -> new LinkedHashMap<>())
                        .computeIfAbsent(history, absent -> new Unconfirmed(member, topic, history))
                        .add(version, this);
            }

            @Override
            void stop(NodeId member) {
                Unconfirmed writes = unconfirmed.getOrDefault(member, Map.of()).get(history);
                Awaited write = writes == null ? null : writes.awaited.get(version.timestamp());
                if (writes != null && write != null) {
                    write.polls().remove(this);
                    if (write.polls().isEmpty()) {
                        writes.remove(version.timestamp());
                    }
                }
            }
        };
    }

    /** Has the requests to a member sent again, since its connection has closed. */
    void onDisconnected(NodeId member) {
        unconfirmed.getOrDefault(member, Map.of()).values().forEach(Unconfirmed::closeQuestion);
    }

    /** Whether any member has yet to confirm a write for which a caller waits. */
    public boolean hasUnconfirmedWrites() {
        return !unconfirmed.isEmpty();
    }

    /**
     * Creates the next request for a connection, which the caller must send; null if none is due. A request is due for
     * a history if none is in flight, and the oldest unconfirmed write is not waiting to be pushed over this
     * connection.
     */
    public Message.@Nullable Notice nextRequest(PeerLink link) {
        if (unconfirmed.isEmpty()) {
            return null;
        }
        for (Unconfirmed writes :
                unconfirmed.getOrDefault(link.peer(), Map.of()).values()) {
            long watermark = writes.topic.replica().watermark(writes.history.origin());
            long cursor = link.pushes().sentUpTo(writes.history.topic(), writes.history.origin(), watermark);
            long pushedUpTo = cursor == watermark ? Long.MAX_VALUE : cursor;
            if (writes.question == null && pushedUpTo >= writes.awaited.firstKey()) {
                ReceiptRouter.Question question = writes.createQuestion(pushedUpTo);
                question.onSentTo(link.peer());
                writes.retry.runIn(router.answerMillis(link.peer()));
                return question.request;
            }
        }
        return null;
    }

    /** The writes of one history that one member has not confirmed, and the request about them. */
    private final class Unconfirmed {
        private final NodeId member;
        private final OpenTopic topic;
        private final HistoryId history;
        private final NavigableMap<Long, Awaited> awaited = new TreeMap<>();
        private final TaskScheduler.Task ask = scheduler.task(this::ask);
        private final TaskScheduler.Task retry = scheduler.task(this::retry);

        /** The request that is in flight; null if a new one is to be sent. */
        private ReceiptRouter.@Nullable Question question;

        /** For each timestamp that the request covers, the index of the write in its list that stands for it. */
        private final Map<Long, Integer> listIndexes = new LinkedHashMap<>();

        /** Whether a write was added after the request was created. */
        private boolean hasNewWrites;

        private long retryDelayMillis = FIRST_RETRY_MILLIS;

        Unconfirmed(NodeId member, OpenTopic topic, HistoryId history) {
            this.member = member;
            this.topic = topic;
            this.history = history;
        }

        void add(Version version, Poll poll) {
            Awaited known = awaited.getOrDefault(
                    version.timestamp(), new Awaited(HashedWrite.UNKNOWN_KEY, new LinkedHashSet<>(2)));
            known.polls().add(poll);
            long keyHash = topic.replica().heldWrites().keyHashOf(version).orElse(known.keyHash());
            awaited.put(version.timestamp(), new Awaited(keyHash, known.polls()));
            hasNewWrites = true;
            retryDelayMillis = FIRST_RETRY_MILLIS;
            retry.runAt(context.nowMillis() + retryDelayMillis);
            askAgainIfBlocked();
        }

        void remove(long timestamp) {
            awaited.remove(timestamp);
            if (awaited.isEmpty()) {
                closeQuestion();
                ask.cancel();
                retry.cancel();
                Map<HistoryId, Unconfirmed> ofMember = unconfirmed.getOrDefault(member, new HashMap<>());
                ofMember.remove(history, this);
                if (ofMember.isEmpty()) {
                    unconfirmed.remove(member);
                }
            }
        }

        /** Replaces a request that lists no awaited write, or whose refused write would hold up later ones. */
        private void askAgainIfBlocked() {
            if (question == null
                    || !listIndexes.containsKey(awaited.firstKey())
                    || (hasNewWrites && question.receipt().isRefusal())) {
                if (question != null && question.receipt() != Receipt.NO_ANSWER) {
                    closeQuestion();
                }
                ask.runSoon();
            }
        }

        private void ask() {
            if (question == null && router.prefersDirect(member)) {
                outbox.wake(member);
            } else if (question == null) {
                createQuestion(Long.MAX_VALUE).send();
                retry.runIn(router.answerMillis(member));
            }
        }

        private void retry() {
            ReceiptRouter.Question toSend = question != null && question.receipt() == Receipt.NO_ANSWER
                    ? question
                    : createQuestion(Long.MAX_VALUE);
            toSend.send();
            boolean hasTriedBothRoutes = toSend.attempts() >= ReceiptRouter.ATTEMPTS_PER_CYCLE;
            if (hasTriedBothRoutes || toSend.attempts() == 1) {
                retryDelayMillis = Math.min(MAX_RETRY_MILLIS, 2 * retryDelayMillis);
            }
            retry.runIn(hasTriedBothRoutes ? retryDelayMillis / 2 : router.answerMillis(member));
        }

        void closeQuestion() {
            if (question != null) {
                question.close();
                question = null;
            }
        }

        /**
         * Creates a request that lists the oldest writes up to {@code pushedUpTo}. If not all writes fit, each key is
         * listed once, with its newest write: a member that holds that write confirms the earlier ones as well.
         */
        ReceiptRouter.Question createQuestion(long pushedUpTo) {
            closeQuestion();
            int maxListed = KeyComparison.maxListBytes(context, links.up(member)) / HashedWrite.BYTES;
            List<HashedWrite> list = new ArrayList<>();
            Map<Long, Integer> indexByKeyHash = new HashMap<>();
            long upTo = 0;
            listIndexes.clear();
            for (Map.Entry<Long, Awaited> entry :
                    awaited.headMap(pushedUpTo, true).entrySet()) {
                long keyHash = entry.getValue().keyHash();
                boolean listsKeyOnce = awaited.size() > maxListed && keyHash != HashedWrite.UNKNOWN_KEY;
                int index = listsKeyOnce ? indexByKeyHash.computeIfAbsent(keyHash, absent -> list.size()) : list.size();
                if (index == maxListed) {
                    break;
                }
                upTo = entry.getKey();
                HashedWrite write =
                        topic.replica().heldWrites().toHashedWrite(keyHash, new Version(upTo, history.origin()));
                if (index == list.size()) {
                    list.add(write);
                } else {
                    list.set(index, write);
                }
                listIndexes.put(upTo, index);
            }
            hasNewWrites = false;
            ReceiptRequest request =
                    new ReceiptRequest(router.nextNumber(), history.topic(), history.origin(), upTo, list, null, null);
            question = router.new Question(member, topic, request, this::onAnswer);
            return question;
        }

        /**
         * Records a receipt for each write of the request. Even a negative answer confirms the writes that are held.
         */
        private void onAnswer(ReceiptAnswer answer) {
            KeyFindings findings = answer.keys();
            BitSet missing = findings == null ? new BitSet() : findings.marked();
            listIndexes.forEach((timestamp, index) -> {
                Awaited write = awaited.get(timestamp);
                Receipt receipt = timestamp <= answer.held() && !missing.get(index) ? Receipt.HELD : answer.receipt();
                if (write != null) {
                    write.polls().forEach(poll -> poll.record(member, receipt));
                }
                if (write != null && receipt == Receipt.HELD) {
                    retryDelayMillis = FIRST_RETRY_MILLIS;
                    remove(timestamp);
                }
            });
            if (!awaited.isEmpty()) {
                retry.runIn(retryDelayMillis);
                askAgainIfBlocked();
            }
        }
    }
}
