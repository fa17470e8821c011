package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.InquiryDirection;
import io.fluxgossip.protocol.context.TaskScheduler;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.membership.QuorumMembers;
import io.fluxgossip.protocol.message.HashedWrite;
import io.fluxgossip.protocol.message.MemberReceipts;
import io.fluxgossip.protocol.message.Message.ReceiptAnswer;
import io.fluxgossip.protocol.message.Message.ReceiptRequest;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether members hold the whole state that this node holds of a topic, or this node holds theirs, even while
 * writes continue. Such a check is an <i>inquiry</i>, and {@link InquiryDirection} is its direction.
 *
 * <p>For each topic, direction and member there is one {@link MemberInquiry}. It has one request in flight at a time,
 * repeats it, and has missing writes transferred. Its {@link StateProof} creates the requests and collects the
 * evidence. A proof is valid for the polls that were there when it began, so callers that wait at once share their
 * messages:
 *
 * <pre>
 *           a proof begins              it is complete
 * WAITING ─────────────────► PROVING ──────────────────► PROVEN
 *                               ▲──────────────────────────┘ the member has lost what it confirmed
 * </pre>
 */
final class StateInquiries {

    /**
     * Shortest time after which a request is repeated if the member has refused writes, or lacks writes that are not
     * pushed. No quick progress is expected then, and the member answers again by itself when it has the writes.
     */
    private static final long SLOW_RETRY_MILLIS = 1_000;

    /**
     * The retry delay, 200 ms in a local network, doubles after each series of this many retries, at most {@link
     * #MAX_DOUBLINGS} times.
     */
    private static final int RETRIES_PER_DOUBLING = 10;

    private static final int MAX_DOUBLINGS = 4;

    private static final long NO_COLLECTION = 0;

    /** Number of exchange intervals after which a write is late if the topic does not push. */
    private static final int LATE_INTERVALS = 10;

    /** Shortest time between two retries while bulk is crossing the line. */
    private static final long BUSY_RETRY_MILLIS = 5_000;

    /** Time after which an answer is lost although bulk is crossing the line. */
    private static final long BUSY_ANSWER_MILLIS = 30_000;

    private enum Phase {
        WAITING,
        PROVING,
        PROVEN
    }

    /** The effect that a poll needs besides the answers of the members. */
    private enum Purpose {
        /** Nothing: writes arrive as the mode sends them, and only late ones are repaired. */
        CONFIRMATION,
        /** The result of a {@link Collector}. */
        COLLECTION,
        /** That they receive the missing writes at once, whatever the mode. */
        HANDOVER,
        /** A confirmation for a node that cannot hand its last copy over. Readers may relay it. */
        LAST_COPY
    }

    /** @param isCollector whether the member is also asked for the receipts of all others */
    record Subject(String topic, InquiryDirection direction, boolean isCollector, NodeId member) {}

    private final CoreContext context;
    private final QuorumMembers quorumMembers;
    private final ConnectionPool links;
    private final WriteTransfer transfer;
    private final TaskScheduler scheduler;
    private final ReceiptRouter router;
    private final Map<Subject, MemberInquiry> inquiries = new LinkedHashMap<>();

    /** Number of proofs that have begun. It shows whether a proof is younger than a poll. */
    private long proofCount;

    StateInquiries(
            CoreContext context,
            QuorumMembers quorumMembers,
            ConnectionPool links,
            WriteTransfer transfer,
            TaskScheduler scheduler,
            ReceiptRouter router) {
        this.context = context;
        this.quorumMembers = quorumMembers;
        this.links = links;
        this.transfer = transfer;
        this.scheduler = scheduler;
        this.router = router;
    }

    /** Returns a poll whose answers apply to the state at the time at which a member is asked, or to a later one. */
    Poll poll(TopicWaits topic, InquiryDirection direction, Runnable onChange) {
        return new StatePoll(topic, direction, Purpose.CONFIRMATION, onChange);
    }

    /** Returns a poll that sends the members what they lack, without waiting for timeouts or exchanges. */
    Poll handover(TopicWaits topic, Runnable onChange) {
        return new StatePoll(topic, InquiryDirection.MEMBER_HOLDS_OURS, Purpose.HANDOVER, onChange);
    }

    /** Returns a poll whether members without a connection hold the state of this node already. */
    StatePoll lastCopy(TopicWaits topic, Runnable onChange) {
        return new StatePoll(topic, InquiryDirection.MEMBER_HOLDS_OURS, Purpose.LAST_COPY, onChange);
    }

    /** Returns a poll that also requests the result of a {@link Collector}. */
    StatePoll collection(TopicWaits topic, InquiryDirection direction, Runnable onChange) {
        return new StatePoll(topic, direction, Purpose.COLLECTION, onChange);
    }

    /** A poll about the whole state of a topic. */
    final class StatePoll extends Poll {
        private final TopicWaits topic;
        private final Purpose purpose;
        private final long earlierProofs = proofCount;
        private final Function<NodeId, Subject> subjects;

        /** The receipts that came with the last confirmation of a collector; null if none did. */
        private @Nullable MemberReceipts collected;

        private StatePoll(TopicWaits topic, InquiryDirection direction, Purpose purpose, Runnable onChange) {
            super(onChange);
            this.topic = topic;
            this.purpose = purpose;
            this.subjects = member -> new Subject(topic.open.name(), direction, purpose == Purpose.COLLECTION, member);
        }

        @Nullable
        MemberReceipts collected() {
            return collected;
        }

        /** See {@link StateProof#lackedKeys}. Returns null as well if this poll is not part of the running proof. */
        @Nullable
        Set<Long> keysLackedBy(NodeId member) {
            MemberInquiry inquiry = inquiries.get(subjects.apply(member));
            return inquiry != null && inquiry.polls.get(this) == Phase.PROVING ? inquiry.proof.lackedKeys() : null;
        }

        @Override
        void start(NodeId member) {
            inquiries
                    .computeIfAbsent(subjects.apply(member), subject -> new MemberInquiry(subject, topic))
                    .add(this);
        }

        @Override
        void stop(NodeId member) {
            Optional.ofNullable(inquiries.get(subjects.apply(member))).ifPresent(inquiry -> inquiry.remove(this));
        }
    }

    private Stream<MemberInquiry> inquiriesOf(NodeId member, String topic) {
        return Stream.of(InquiryDirection.values())
                .flatMap(direction -> Stream.of(
                        new Subject(topic, direction, false, member), new Subject(topic, direction, true, member)))
                .map(inquiries::get)
                .filter(Objects::nonNull);
    }

    void onTopicClosedAt(NodeId member, String topic) {
        inquiriesOf(member, topic)
                .filter(inquiry -> inquiry.subject.direction() == InquiryDirection.MEMBER_HOLDS_OURS
                        && inquiry.receipt() != Receipt.NOT_OPEN)
                .forEach(MemberInquiry::restart);
    }

    /** Passes the digest of a member to the proof that has asked for it. Without one, nothing is missing. */
    void onPeerState(NodeId member, String topic, PeerState state) {
        MemberInquiry inquiry = inquiries.get(new Subject(topic, InquiryDirection.WE_HOLD_MEMBERS, false, member));
        if (inquiry != null && state.askedMillis() >= inquiry.digestAskedMillis) {
            inquiry.proof.applyDigest(Objects.requireNonNullElse(state.digest(), Digest.EMPTY));
            inquiry.advance();
        }
    }

    void removeAll(Predicate<Subject> condition) {
        inquiries.values().stream()
                .filter(inquiry -> condition.test(inquiry.subject))
                .toList()
                .forEach(MemberInquiry::discard);
    }

    /** The inquiry about one topic, in one direction, with one member. It runs one proof after the other. */
    private final class MemberInquiry {
        private final Subject subject;
        private final NodeId member;
        private final TopicWaits waits;
        private final OpenTopic topic;
        private final StateProof proof;
        private final Map<StatePoll, Phase> polls = new LinkedHashMap<>();
        private final TaskScheduler.Task retry = scheduler.task(this::retry);
        private final Runnable checkArrivals = this::checkArrivals;

        /** A proof stays unfinished when its polls are closed, and is finished before the next one begins. */
        private boolean isProofRunning;

        /** Null if no request is in flight. */
        private ReceiptRouter.@Nullable Question question;

        private long digestAskedMillis = TaskScheduler.NEVER;
        private int retriesSinceProgress;
        private long progressMillis;
        private long sentMillis;
        private long proofStartWallMillis;
        private long proofNumber;

        /** The number of the first request for the collection of the running proof, which repetitions name too. */
        private long collectionId = NO_COLLECTION;

        /** The answer with the result of that collection; null until it has arrived. */
        private @Nullable ReceiptAnswer collection;

        MemberInquiry(Subject subject, TopicWaits waits) {
            this.subject = subject;
            this.member = subject.member();
            this.waits = waits;
            this.topic = waits.open;
            this.proof = StateProof.of(
                    context.self(),
                    topic,
                    subject.direction(),
                    () -> transfer.isReceivingOlderThan(topic, proofStartWallMillis));
        }

        private Receipt receipt() {
            return question == null ? Receipt.NO_ANSWER : question.receipt();
        }

        private boolean isUnanswered() {
            return question != null && receipt() == Receipt.NO_ANSWER;
        }

        private boolean isBehind() {
            return receipt() == Receipt.BEHIND || receipt() == Receipt.GAP;
        }

        private boolean isHandover() {
            return waitingPolls().anyMatch(poll -> poll.purpose == Purpose.HANDOVER);
        }

        private boolean isAwaited() {
            return polls.containsValue(Phase.WAITING) || polls.containsValue(Phase.PROVING);
        }

        /** A collector is also asked for the receipts of all others: last if it is the target, and otherwise first. */
        private boolean isCollecting() {
            return subject.isCollector()
                    && collection == null
                    && (subject.direction() == InquiryDirection.WE_HOLD_MEMBERS || proof.isComplete());
        }

        private boolean isComplete() {
            return proof.isComplete() && (!subject.isCollector() || collection != null);
        }

        void add(StatePoll poll) {
            boolean wasAwaited = isAwaited();
            // Behind a cut the running proof may never end, so a last copy joins it, or replaces one that is too old.
            boolean joins = poll.purpose == Purpose.LAST_COPY && isProofRunning;
            polls.put(poll, joins ? Phase.PROVING : Phase.WAITING);
            if (receipt() == Receipt.NOT_OPEN || (joins && proofNumber <= poll.earlierProofs)) {
                restart(); // The member may have opened the topic since it answered.
            } else if (!wasAwaited && isAnswerExpected()) {
                retry.runAt(sentMillis + router.answerMillis(member));
            } else if (!wasAwaited) {
                advance();
            }
        }

        /** Whether the request for an earlier poll is so recent that a new one would only make its answer worthless. */
        private boolean isAnswerExpected() {
            return question != null
                    && !receipt().isRefusal()
                    && question.sentTo.stream().allMatch(links::isConnected)
                    && context.nowMillis() < sentMillis + router.answerMillis(member);
        }

        /** The evidence that a member holds this node's writes is kept for the next poll. */
        void remove(StatePoll poll) {
            polls.remove(poll);
            if (polls.isEmpty() && subject.direction() == InquiryDirection.WE_HOLD_MEMBERS) {
                discard();
            }
        }

        void discard() {
            endRequest();
            inquiries.remove(subject);
        }

        /** Discards all evidence and begins a new proof, because the member has closed or reopened the topic. */
        void restart() {
            proof.restart();
            onProofBegun();
            polls.keySet().stream()
                    .filter(poll -> poll.answerOf(member) == Receipt.HELD)
                    .forEach(poll -> poll.record(member, Receipt.NO_ANSWER));
            polls.replaceAll((poll, phase) -> Phase.PROVING);
            advance();
        }

        /**
         * Ends the current request and takes the next step: waits for writes to arrive here, or reports a complete
         * proof. Then, if a poll still waits, sends the next request, of a new proof if none is running.
         */
        void advance() {
            endRequest();
            proof.removeArrived();
            if (proof.isAwaitingArrivals()) {
                awaitArrivals();
                return;
            }
            retriesSinceProgress = 0;
            progressMillis = context.nowMillis();
            if (isProofRunning && isComplete()) {
                isProofRunning = false;
                polls.replaceAll(this::confirm);
            }
            if (isAwaited()) {
                if (!isProofRunning) {
                    polls.replaceAll((poll, phase) -> phase == Phase.WAITING ? Phase.PROVING : phase);
                    proofStartWallMillis = context.wallMillis();
                    proof.begin();
                    onProofBegun();
                }
                send();
            }
        }

        private void onProofBegun() {
            isProofRunning = true;
            proofNumber = ++proofCount;
            collectionId = NO_COLLECTION;
            collection = null;
        }

        private Phase confirm(StatePoll poll, Phase phase) {
            if (phase != Phase.PROVING) {
                return phase;
            }
            poll.collected = collection == null ? null : collection.collected();
            poll.record(member, Receipt.HELD);
            return Phase.PROVEN;
        }

        private Stream<StatePoll> waitingPolls() {
            return polls.keySet().stream().filter(poll -> polls.get(poll) != Phase.PROVEN);
        }

        private void reportProgress() {
            waitingPolls().forEach(poll -> poll.onProgress(context.nowMillis()));
        }

        /** Passes on the reason for a delay. */
        private void report(Receipt reason) {
            waitingPolls().forEach(poll -> poll.record(member, reason));
        }

        /**
         * Waits for the member's writes that this node lacks. They are left to arrive by push, and fetched only if they
         * are late. If the topic does not push and the member is connected, they are fetched at once.
         */
        private void awaitArrivals() {
            Collection<HashedWrite> missing = proof.removeAllArrived();
            report(
                    missing.isEmpty()
                            ? Receipt.BEHIND
                            : topic.reasonForLacking(missing.iterator().next(), member));
            if (retriesSinceProgress > 0 || (!topic.mode().pushes() && links.isConnected(member))) {
                transfer.fetch(member, topic, missing);
            }
            waits.awaitChange(checkArrivals);
            scheduleRetry(0);
        }

        private void checkArrivals() {
            proof.removeArrived();
            if (proof.isAwaitingArrivals()) {
                waits.awaitChange(checkArrivals);
            } else {
                advance();
            }
        }

        /** Sends the request that the proof needs next, or repeats the unanswered one. */
        private void send() {
            sentMillis = context.nowMillis();
            if (proof.needsDigest()) {
                digestAskedMillis = Math.min(digestAskedMillis, context.nowMillis());
                transfer.compare(member, topic);
            } else if (question != null && isUnanswered() && !proof.tryWithdraw(question.request)) {
                question.send();
            } else {
                newQuestion().send();
            }
            scheduleRetry(0);
        }

        /** A member that may not read the topic gets an empty request, which reveals no keys. */
        private ReceiptRouter.Question newQuestion() {
            Optional.ofNullable(question).ifPresent(ReceiptRouter.Question::close);
            long number = router.nextNumber();
            ReceiptRequest request = topic.mayRead(member)
                    ? nextRequest(number)
                    : new ReceiptRequest(number, topic.name(), context.self(), 0);
            question = router.new Question(member, topic, request, this::onAnswer);
            question.setReadersMayRelay(() -> waitingPolls().anyMatch(poll -> poll.purpose == Purpose.LAST_COPY));
            return question;
        }

        private ReceiptRequest nextRequest(long number) {
            if (!isCollecting()) {
                int maxBytes = KeyComparison.maxListBytes(context, links.up(member));
                return proof.createRequest(number, maxBytes, /* isRetry= */ retriesSinceProgress > 0);
            }
            if (collectionId == NO_COLLECTION) {
                collectionId = number;
            }
            boolean isReversed = subject.direction() == InquiryDirection.WE_HOLD_MEMBERS;
            return new ReceiptRequest(
                    number, topic.name(), context.self(), 0, List.of(), null, null, isReversed, collectionId);
        }

        private void endRequest() {
            Optional.ofNullable(question).ifPresent(ReceiptRouter.Question::close);
            question = null;
            digestAskedMillis = TaskScheduler.NEVER;
            retry.cancel();
            waits.cancel(checkArrivals);
        }

        private boolean isLineBusy() {
            return proof.isAwaitingArrivals()
                    ? transfer.isReceiving(topic)
                    : question != null && question.sentTo.stream().anyMatch(transfer::isLineBusy);
        }

        private void onAnswer(ReceiptAnswer answer) {
            if (answer.receipt() == Receipt.NOT_OPEN) {
                // The answer is older than a poll that has come since, and revokes earlier confirmations.
                if (polls.containsValue(Phase.WAITING) || polls.containsValue(Phase.PROVEN)) {
                    restart();
                } else {
                    awaitMember(Receipt.NOT_OPEN);
                }
                return;
            }
            if (!topic.mayRead(member)) {
                awaitMember(Receipt.FORBIDDEN);
            } else if (proof.isFromAnotherReplica(answer)) {
                restart();
            } else {
                onEvidence(answer);
            }
            // A member keeps only the latest request about the whole state, so other inquiries may get no new answer.
            inquiriesOf(member, topic.name())
                    .filter(other -> other.receipt() == Receipt.NOT_OPEN)
                    .forEach(MemberInquiry::restart);
        }

        private void onEvidence(ReceiptAnswer answer) {
            // If this node is the one that waits, a negative answer only names writes that need not be awaited.
            boolean isMemberBehind = answer.receipt() != Receipt.HELD && !proof.isAwaitingArrivals();
            if ((answer.receipt() == Receipt.HELD && !proof.isAwaitingArrivals()) || isCollecting()) {
                reportProgress();
            }
            ReceiptRequest request = Objects.requireNonNull(question).request;
            if (answer.receipt() == Receipt.HELD && request.collection() != NO_COLLECTION) {
                collection = answer;
            }
            proof.applyAnswer(request, answer);
            waitingPolls().filter(poll -> poll.purpose == Purpose.LAST_COPY).forEach(poll -> poll.onChange.run());
            boolean wasPrompt = context.nowMillis() - progressMillis < router.answerMillis(member);
            if (isBehind() && isHandover() && proof.handOver(member, transfer, wasPrompt)) {
                reportProgress();
            } else if (isMemberBehind) {
                awaitMember(answer.receipt());
                return;
            }
            if (!isComplete()) {
                report(Receipt.BEHIND);
            }
            advance();
        }

        /** Reports why the member cannot confirm the request, which stays open for a further answer. */
        private void awaitMember(Receipt reason) {
            report(reason);
            boolean awaitsExchanges = !topic.mode().pushes() && !isHandover();
            scheduleRetry(reason.isRefusal() || awaitsExchanges ? SLOW_RETRY_MILLIS : 0);
        }

        /** Retries with backoff, but not before the usual time for an answer, or for a collector's next round. */
        private void scheduleRetry(long minDelayMillis) {
            int doublings = Math.min(MAX_DOUBLINGS, retriesSinceProgress / RETRIES_PER_DOUBLING);
            long roundMillis = isCollecting()
                    ? InquiryDirection.pauseMillis(quorumMembers.present().size())
                    : 0;
            retry.runIn(roundMillis + (Math.max(minDelayMillis, router.answerMillis(member)) << doublings));
        }

        /**
         * Also sends the writes that the member lacks after their usual time: they were lost, or no node sends them.
         * A handover has sent them with the last answer.
         */
        private void retry() {
            if (!isAwaited()) {
                return;
            }
            if (isLineBusy() && (proof.isAwaitingArrivals() || (isBehind() && isHandover()))) {
                reportProgress();
            }
            long patienceMillis = isUnanswered() ? BUSY_ANSWER_MILLIS : BUSY_RETRY_MILLIS;
            if (isLineBusy() && context.nowMillis() - sentMillis < patienceMillis) {
                scheduleRetry(0);
                return;
            }
            retriesSinceProgress++;
            long usualDelayMillis = topic.mode().pushes()
                    ? topic.mode().windowMillis(true)
                    : LATE_INTERVALS * topic.mode().intervalMillis();
            if (isBehind() && !isHandover() && context.nowMillis() - progressMillis > usualDelayMillis) {
                proof.repair(member, transfer);
            }
            send();
        }
    }
}
