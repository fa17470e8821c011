package io.fluxgossip.protocol.receipt;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.FollowUp;
import io.fluxgossip.protocol.context.Inquiry;
import io.fluxgossip.protocol.context.RttEstimator;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.membership.KnownNodes;
import io.fluxgossip.protocol.membership.Peers;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.HashedWrite;
import io.fluxgossip.protocol.message.KeyFindings;
import io.fluxgossip.protocol.message.MemberReceipts;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Message.ReceiptAnswer;
import io.fluxgossip.protocol.message.Message.ReceiptRequest;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether members hold the whole state that this node holds of a topic, or this node holds theirs, even while
 * writes continue. Such a check is an <i>inquiry</i>, and {@link Inquiry} is its direction. The node uses inquiries for
 * {@code converged}, {@code ready} and {@code leave}.
 *
 * <p>For each topic, direction and member there is one {@link MemberInquiry}. It has one request in flight at a time,
 * repeats it, and has missing writes transferred. Its {@link StateProof} creates the requests and collects the evidence
 * from the answers. Progress is reported as an effect with a {@link Receipt}: {@code HELD} on success, and otherwise
 * the reason for the delay.
 *
 * <p>Each call passes a <i>ticket</i>, a number that is higher than all earlier ones. A proof is valid for all tickets
 * that were passed before it began, so callers that wait at the same time share their messages:
 *
 * <pre>
 * inquire(ticket 1)    a proof begins
 * inquire(ticket 2)    has to wait, since the running proof may be about an older state
 * inquire(ticket 3)    has to wait
 * proof complete       reports HELD for ticket 1; the next proof begins
 * proof complete       reports HELD for ticket 3, which includes ticket 2
 * </pre>
 */
public final class StateInquiries {

    /** Shortest time after which a request is repeated. */
    private static final long RETRY_MILLIS = 200;

    /**
     * Shortest time after which a request is repeated if the member has refused writes, or lacks writes that are not
     * pushed. No quick progress is expected then, and the member answers again by itself when it has the writes.
     */
    private static final long SLOW_RETRY_MILLIS = 1_000;

    /** The retry delay doubles after each series of this many retries, at most {@link #MAX_DOUBLINGS} times. */
    private static final int RETRIES_PER_DOUBLING = 10;

    /** Number of exchange intervals after which a write is late if the topic does not push. */
    private static final int LATE_INTERVALS = 10;

    private static final int MAX_DOUBLINGS = 4;

    private static final long NEVER = Long.MAX_VALUE;

    private final CoreContext context;
    private final Peers peers;
    private final KnownNodes nodes;
    private final ConnectionPool links;
    private final ReceiptRouter router;
    private final WriteTransfer transfer;
    private final RttEstimator answerTimes;
    private final Map<Subject, MemberInquiry> inquiries = new LinkedHashMap<>();

    /** The inquiries that have a request in flight, by the number of that request. */
    private final Map<Long, MemberInquiry> byRequestNumber = new HashMap<>();

    /** The inquiries that wait for writes of their member to arrive at this node. */
    private final Set<MemberInquiry> awaitingArrivals = new LinkedHashSet<>();

    /** The due time of the retry timer that all inquiries share; {@link #NEVER} if none is armed. */
    private long armedForMillis = NEVER;

    private record Subject(String topic, Inquiry direction, NodeId member) {}

    public StateInquiries(
            CoreContext context,
            Peers peers,
            KnownNodes nodes,
            ConnectionPool links,
            ReceiptRouter router,
            WriteTransfer transfer,
            RttEstimator answerTimes) {
        this.context = context;
        this.peers = peers;
        this.nodes = nodes;
        this.links = links;
        this.router = router;
        this.transfer = transfer;
        this.answerTimes = answerTimes;
    }

    /** Sends the result of a collection to the node that has requested it, or BEHIND if the receipts are null. */
    public void answerCollection(OpenTopic topic, Effect.Asked asked, @Nullable Map<NodeId, Receipt> receipts) {
        long number = asked.request().number();
        if (receipts == null) {
            router.answer(asked.peer(), new ReceiptAnswer(number, Receipt.BEHIND, 0));
            return;
        }
        Map<NodeId, Receipt> all = new HashMap<>(receipts);
        all.put(context.self(), Receipt.HELD);
        KeyFindings replica = new KeyFindings(topic.writer().generation(), Bytes.EMPTY, 0, List.of());
        router.answer(
                asked.peer(),
                new ReceiptAnswer(
                        number,
                        Receipt.HELD,
                        0,
                        replica,
                        false,
                        MemberReceipts.of(peers.hash(), membersAndSelf(), all)));
    }

    private List<NodeId> membersAndSelf() {
        return Stream.concat(peers.all().stream(), Stream.of(context.self()))
                .sorted()
                .toList();
    }

    /**
     * Starts or joins an inquiry with each of these members. It runs until it has succeeded for the ticket, or is
     * {@linkplain #stop stopped}. Nodes that are not members are skipped.
     */
    public void inquire(OpenTopic topic, Inquiry direction, long ticket, Collection<NodeId> members) {
        for (NodeId member : members) {
            if (peers.contains(member)) {
                inquiries
                        .computeIfAbsent(
                                new Subject(topic.name(), direction, member),
                                subject -> new MemberInquiry(subject, topic))
                        .addTicket(ticket);
            }
        }
    }

    /**
     * Stops sending requests and reports, because no caller waits any more. The evidence that members hold this node's
     * writes is kept for the next caller; evidence for the other direction is discarded.
     */
    public void stop(String topic, Inquiry direction) {
        for (NodeId member : peers.all()) {
            MemberInquiry inquiry = inquiries.get(new Subject(topic, direction, member));
            if (inquiry != null) {
                inquiry.hasCaller = false;
                if (direction == Inquiry.WE_HOLD_MEMBERS) {
                    remove(inquiry);
                }
            }
        }
    }

    /** Discards all inquiries about a topic that this node has closed. */
    public void onTopicClosed(String topic) {
        removeAll(subject -> subject.topic().equals(topic));
    }

    /**
     * Called when a member reports that a topic is not open there, so that it no longer holds what it has confirmed.
     */
    public void onTopicClosedAt(NodeId member, String topic) {
        for (Inquiry direction : List.of(Inquiry.MEMBER_HOLDS_OURS, Inquiry.COLLECTOR_CONFIRMS)) {
            MemberInquiry inquiry = inquiries.get(new Subject(topic, direction, member));
            if (inquiry != null && inquiry.lastReceipt != Receipt.NOT_OPEN) {
                inquiry.report(inquiry.requestedTicket, Receipt.NO_ANSWER);
                inquiry.restart();
            }
        }
    }

    /** Discards the inquiries with nodes that are no longer members. */
    public void onMembersChanged() {
        removeAll(subject -> !peers.contains(subject.member()));
    }

    private void removeAll(Predicate<Subject> condition) {
        inquiries.values().stream()
                .filter(inquiry -> condition.test(inquiry.subject))
                .toList()
                .forEach(this::remove);
    }

    private void remove(MemberInquiry inquiry) {
        inquiry.clearRequest();
        awaitingArrivals.remove(inquiry);
        inquiries.remove(inquiry.subject);
    }

    /** Handles an answer. It is ignored unless it belongs to a request in flight that was sent to this peer. */
    void onAnswer(NodeId peer, ReceiptAnswer answer) {
        MemberInquiry inquiry = byRequestNumber.get(answer.number());
        if (inquiry == null || !inquiry.sentTo.contains(peer)) {
            return;
        }
        nodes.baselines().onReceiptAnswer(peer, inquiry.subject.member(), answer);
        boolean isFromMember = answer.relayed() || peer.equals(inquiry.subject.member());
        if (isFromMember) {
            inquiry.onAnswer(answer);
            if (answer.receipt() != Receipt.NOT_OPEN) {
                onTopicOpenAt(inquiry.subject.member(), inquiry.subject.topic());
            }
        } else {
            // The peer does not relay, and has answered for itself.
            inquiry.sentTo.remove(peer);
            inquiry.attempts--;
            inquiry.sendRequest();
        }
    }

    /**
     * Restarts the inquiries that wait for a member to open a topic. The member keeps only the latest request about the
     * whole state, so if both directions were waiting, only one of them gets a new answer.
     */
    private void onTopicOpenAt(NodeId member, String topic) {
        for (Inquiry direction : Inquiry.values()) {
            MemberInquiry inquiry = inquiries.get(new Subject(topic, direction, member));
            if (inquiry != null && inquiry.lastReceipt == Receipt.NOT_OPEN) {
                inquiry.restart();
            }
        }
    }

    /**
     * Called with the answer to each exchange. If an inquiry has started that exchange to get the peer's digest, passes
     * the digest to its proof. An answer without a digest means that both digests are equal, so nothing is missing.
     */
    public void onExchangeAnswer(NodeId peer, List<DigestRequest> requests, Message.Answer answer) {
        if (inquiries.isEmpty() || requests.size() != 1) {
            return;
        }
        MemberInquiry inquiry = inquiries.get(new Subject(requests.get(0).topic(), Inquiry.WE_HOLD_MEMBERS, peer));
        if (inquiry != null && requests.get(0).equals(inquiry.digestRequest)) {
            DigestResponse response =
                    answer.responses().isEmpty() ? null : answer.responses().get(0);
            inquiry.proof.applyDigest(
                    response instanceof DigestResponse.Differs differs ? differs.digest() : Digest.EMPTY);
            inquiry.advance();
        }
    }

    /** Continues the inquiries whose awaited writes have arrived. Called at the end of each input while any waits. */
    void checkAwaitedWrites() {
        for (MemberInquiry inquiry : List.copyOf(awaitingArrivals)) {
            inquiry.proof.removeArrived();
            if (inquiry.proof.isAwaitingArrivals()) {
                context.defer(FollowUp.RECEIPTS);
            } else {
                inquiry.advance();
            }
        }
    }

    /**
     * Called by the retry timer: repeats the requests that are overdue.
     *
     * @param timerMillis the due time of the timer; a timer that was replaced by one with an earlier time is ignored
     */
    public void retryOverdue(long timerMillis) {
        if (timerMillis == armedForMillis) {
            armedForMillis = NEVER;
            inquiries.values().forEach(MemberInquiry::retryOrArmTimer);
        }
    }

    /** The inquiry about one topic, in one direction, with one member. It runs one proof after the other. */
    private final class MemberInquiry {
        private final Subject subject;
        private final OpenTopic topic;
        private final StateProof proof;

        /** Whether a caller waits. Without one, no request is repeated and nothing is reported. */
        private boolean hasCaller;

        /** The highest ticket that a caller has passed. */
        private long requestedTicket;

        /** The highest ticket for which the running proof is valid; equal to {@link #provenTicket} if none runs. */
        private long provingTicket;

        /** The highest ticket for which a proof has succeeded; 0 if none has. */
        private long provenTicket;

        /** The receipts that came with the last complete proof, if the member is a collector. */
        private Map<NodeId, Receipt> collected = Map.of();

        /** The receipt request in flight; null if there is none. */
        private @Nullable ReceiptRequest request;

        /** The request of the exchange that fetches the member's digest; null if no such exchange was started. */
        private @Nullable DigestRequest digestRequest;

        /** The peers to which {@link #request} was sent: the member, or peers that forward it to the member. */
        private final Set<NodeId> sentTo = new HashSet<>();

        /** Number of times that {@link #request} was sent. */
        private int attempts;

        /** The value of {@link #requestedTicket} when {@link #request} was created. */
        private long ticketAtRequest;

        /** The reason why the member has not confirmed {@link #request}; {@code NO_ANSWER} until it has answered. */
        private Receipt lastReceipt = Receipt.NO_ANSWER;

        /** Number of retries since the last progress. */
        private int retries;

        private long lastProgressMillis;

        /** The time of the next retry; {@link #NEVER} while the inquiry is idle. */
        private long dueMillis = NEVER;

        MemberInquiry(Subject subject, OpenTopic topic) {
            this.subject = subject;
            this.topic = topic;
            this.proof = new StateProof(context.self(), topic, subject.direction());
        }

        void addTicket(long ticket) {
            hasCaller = true;
            requestedTicket = Math.max(requestedTicket, ticket);
            boolean isIdle = dueMillis == NEVER;
            if (provenTicket >= ticket) {
                report(provenTicket, Receipt.HELD);
            } else if (isIdle) {
                advance();
            } else if (lastReceipt == Receipt.NOT_OPEN) {
                restart();
            } else {
                retryOrArmTimer();
            }
        }

        /** Discards all evidence and starts a new proof, because the member has closed or reopened the topic. */
        void restart() {
            proof.restart();
            provingTicket = requestedTicket;
            provenTicket = 0;
            advance();
        }

        /**
         * Ends the current request and takes the next step: waits for writes to arrive here, or reports a completed
         * proof. Then, if a ticket is still open, sends the next request, of a new proof if none is running.
         */
        void advance() {
            clearRequest();
            proof.removeArrived();
            if (proof.isAwaitingArrivals()) {
                awaitArrivals();
                return;
            }
            awaitingArrivals.remove(this);
            retries = 0;
            lastProgressMillis = context.nowMillis();
            if (provingTicket > provenTicket && proof.isComplete()) {
                provenTicket = provingTicket;
                collected = acceptCollection();
                report(provenTicket, Receipt.HELD);
            }
            if (hasCaller && requestedTicket > provenTicket) {
                if (provingTicket == provenTicket) {
                    provingTicket = requestedTicket;
                    proof.begin();
                }
                sendRequest();
            }
        }

        /** Returns the receipts of a collection; only that of the collector itself if it sees other members. */
        private Map<NodeId, Receipt> acceptCollection() {
            MemberReceipts result = proof.collected();
            if (result == null) {
                return Map.of();
            }
            Map<NodeId, Receipt> receipts = result.membersHash() == peers.hash()
                    ? result.byNode(membersAndSelf())
                    : Map.of(subject.member(), Receipt.HELD);
            receipts.forEach((member, receipt) -> {
                MemberInquiry direct = inquiries.get(new Subject(subject.topic(), Inquiry.MEMBER_HOLDS_OURS, member));
                if (receipt == Receipt.HELD && direct != null && direct.provingTicket == direct.provenTicket) {
                    direct.proof.skipWritesProvenBy(proof);
                }
            });
            return receipts;
        }

        /**
         * Waits for the member's writes that this node lacks. At first they are left to arrive by push, and they are
         * fetched only if they are still missing at a retry. If the topic does not push and the member is connected,
         * they are fetched at once.
         */
        private void awaitArrivals() {
            NodeId member = subject.member();
            Collection<HashedWrite> missing = proof.writesMissingHere();
            Receipt reason = missing.isEmpty()
                    ? Receipt.BEHIND
                    : topic.reasonForLacking(missing.iterator().next(), member);
            report(requestedTicket, reason);
            boolean wasWaiting = !awaitingArrivals.add(this);
            if (wasWaiting || (!topic.mode().pushes() && links.isConnected(member))) {
                transfer.fetch(member, topic, missing);
            }
            context.defer(FollowUp.RECEIPTS);
            scheduleRetry(RETRY_MILLIS);
        }

        /**
         * Sends the request that the proof needs next, and schedules its retry. An unanswered request is sent again
         * with the same number, so that a slow answer to an earlier attempt is still accepted.
         */
        void sendRequest() {
            NodeId member = subject.member();
            if (proof.needsDigest()) {
                DigestRequest comparison = topic.compareRequestForDigest();
                if (transfer.tryStartExchange(member, comparison)) {
                    digestRequest = comparison;
                }
            } else {
                ReceiptRequest toSend = request == null || lastReceipt != Receipt.NO_ANSWER ? newRequest() : request;
                sentTo.add(router.send(member, topic, toSend, attempts++));
            }
            scheduleRetry(RETRY_MILLIS);
        }

        /**
         * Replaces the current request. A member that may not read the topic gets an empty one, which reveals no keys.
         */
        private ReceiptRequest newRequest() {
            clearRequest();
            long number = router.nextNumber();
            int maxBytes = KeyComparison.maxListBytes(context, links.up(subject.member()));
            ReceiptRequest next = topic.mayRead(subject.member())
                    ? proof.createRequest(number, maxBytes, /* isRetry= */ retries > 0)
                    : new ReceiptRequest(number, topic.name(), context.self(), 0);
            request = next;
            ticketAtRequest = requestedTicket;
            byRequestNumber.put(number, this);
            return next;
        }

        /** Forgets the current request, so that it is not repeated and further answers to it are ignored. */
        void clearRequest() {
            if (request != null) {
                byRequestNumber.remove(request.number());
            }
            request = null;
            digestRequest = null;
            lastReceipt = Receipt.NO_ANSWER;
            sentTo.clear();
            attempts = 0;
            dueMillis = NEVER;
        }

        void onAnswer(ReceiptAnswer answer) {
            if (answer.receipt() == Receipt.NOT_OPEN) {
                awaitMember(ticketAtRequest, Receipt.NOT_OPEN);
                // The answer may be outdated for a later ticket: the member may have opened the topic in between.
                if (ticketAtRequest < requestedTicket) {
                    restart();
                }
            } else if (!topic.mayRead(subject.member())) {
                awaitMember(requestedTicket, Receipt.FORBIDDEN);
            } else if (!proof.usesWatermarks()
                    && !nodes.capabilitiesOf(subject.member()).comparesKeys()) {
                proof.switchToWatermarks();
                report(requestedTicket, Receipt.BEHIND);
                advance();
            } else if (proof.isFromAnotherReplica(answer)) {
                report(requestedTicket, Receipt.NO_ANSWER);
                restart();
            } else {
                proof.applyAnswer(Objects.requireNonNull(request), answer);
                // If this node is the one that waits, a negative answer only names writes that need not be awaited.
                boolean isMemberBehind = answer.receipt() != Receipt.HELD && !awaitingArrivals.contains(this);
                if (isMemberBehind) {
                    awaitMember(requestedTicket, answer.receipt());
                    return;
                }
                if (!proof.isComplete()) {
                    report(requestedTicket, Receipt.BEHIND);
                }
                advance();
            }
        }

        /** Reports why the member cannot confirm the request, and keeps the request open for a further answer. */
        private void awaitMember(long ticket, Receipt reason) {
            lastReceipt = reason;
            report(ticket, reason);
            boolean expectsNoPush = reason.isRefusal() || !topic.mode().pushes();
            scheduleRetry(expectsNoPush ? SLOW_RETRY_MILLIS : RETRY_MILLIS);
        }

        /**
         * Schedules a retry with backoff, but not before the usual time for an answer, or for the next round of a
         * collector, has passed.
         */
        private void scheduleRetry(long baseDelayMillis) {
            int doublings = Math.min(MAX_DOUBLINGS, retries / RETRIES_PER_DOUBLING);
            long roundMillis = proof.isCollecting() ? Inquiry.pauseMillis(peers.size()) : 0;
            dueMillis = context.nowMillis()
                    + roundMillis
                    + Math.max(baseDelayMillis << doublings, answerTimes.timeoutMillis());
            retryOrArmTimer();
        }

        /** Retries if that is due. Otherwise makes sure that the shared timer fires no later than the due time. */
        void retryOrArmTimer() {
            if (hasCaller && context.nowMillis() >= dueMillis) {
                retries++;
                pushIfLate();
                sendRequest();
            } else if (hasCaller && dueMillis < armedForMillis) {
                armedForMillis = dueMillis;
                context.arm(new Timer(Timer.Kind.INQUIRY_RETRY, "", null, dueMillis), dueMillis - context.nowMillis());
            }
        }

        /**
         * Pushes the writes that the member still lacks after the time in which writes usually arrive. Either they were
         * lost, or no node would send them.
         */
        private void pushIfLate() {
            long usualDelayMillis =
                    topic.mode().pushes() ? topic.windowMillis(true) : LATE_INTERVALS * topic.intervalMillis();
            boolean isBehind = lastReceipt == Receipt.BEHIND || lastReceipt == Receipt.GAP;
            if (isBehind && context.nowMillis() - lastProgressMillis > usualDelayMillis) {
                transfer.push(subject.member(), topic, proof.writesMissingAtMember());
            }
        }

        /** Reports a result to the callers with this ticket or a lower one. */
        void report(long ticket, Receipt result) {
            if (hasCaller) {
                context.add(new Effect.Inquired(
                        subject.member(),
                        subject.topic(),
                        subject.direction(),
                        ticket,
                        result,
                        result == Receipt.HELD ? collected : Map.of()));
            }
        }
    }
}
