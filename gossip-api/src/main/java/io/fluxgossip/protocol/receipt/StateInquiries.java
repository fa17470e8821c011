package io.fluxgossip.protocol.receipt;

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
import io.fluxgossip.protocol.membership.Peers;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.HashedWrite;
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
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether members hold the whole state of this node, or this node theirs, while writes go on.
 *
 * <p>Each caller brings a ticket, a number that is higher than all before. For each topic, member and {@link Inquiry},
 * one {@link StateProof} is under way, and its result applies to all tickets that were brought before it began. So
 * callers that wait at the same time share their messages.
 */
public final class StateInquiries {

    /** Shortest time after which a question is repeated. */
    private static final long RETRY_MILLIS = 200;

    /** The time instead if the member has answered and no push is expected; it answers again by itself. */
    private static final long PATIENT_RETRY_MILLIS = 1_000;

    /** The pause doubles after each series of this many repetitions. */
    private static final int RETRIES_PER_DOUBLING = 10;

    /** Number of intervals after which a write that travels by exchanges alone is late. */
    private static final int LATE_INTERVALS = 10;

    private static final int MAX_DOUBLINGS = 4;
    private static final long NEVER = Long.MAX_VALUE;

    private final CoreContext context;
    private final Peers peers;
    private final ConnectionPool links;
    private final QuestionRoutes routes;
    private final WriteTransfer transfer;
    private final RttEstimator answerTimes;
    private final Map<Subject, Dialogue> dialogues = new LinkedHashMap<>();

    /** The dialogues with a question under way, by its number. */
    private final Map<Long, Dialogue> asking = new HashMap<>();

    /** The dialogues that wait for writes to arrive at this node. */
    private final Set<Dialogue> waitingHere = new LinkedHashSet<>();

    private long armedForMillis = NEVER;

    private record Subject(String topic, Inquiry inquiry, NodeId member) {}

    public StateInquiries(
            CoreContext context,
            Peers peers,
            ConnectionPool links,
            QuestionRoutes routes,
            WriteTransfer transfer,
            RttEstimator answerTimes) {
        this.context = context;
        this.peers = peers;
        this.links = links;
        this.routes = routes;
        this.transfer = transfer;
        this.answerTimes = answerTimes;
    }

    /** Asks members until the inquiry has succeeded with each of them, or is {@linkplain #stop stopped}. */
    public void inquire(OpenTopic topic, Inquiry inquiry, long ticket, Collection<NodeId> members) {
        for (NodeId member : members) {
            if (peers.contains(member)) {
                dialogues
                        .computeIfAbsent(
                                new Subject(topic.name(), inquiry, member), subject -> new Dialogue(subject, topic))
                        .want(ticket);
            }
        }
    }

    /** No caller waits any more, so nothing is sent. What members have confirmed is kept for the next caller. */
    public void stop(String topic, Inquiry inquiry) {
        for (NodeId member : peers.all()) {
            Dialogue dialogue = dialogues.get(new Subject(topic, inquiry, member));
            if (dialogue != null) {
                dialogue.isWanted = false;
                if (inquiry == Inquiry.WE_HOLD_MEMBERS) {
                    forget(dialogue);
                }
            }
        }
    }

    /** This node has closed a topic. */
    public void closed(String topic) {
        forgetAll(subject -> subject.topic().equals(topic));
    }

    /** A member has said that it does not have a topic open, so it does not hold what it has confirmed. */
    public void closedAt(NodeId member, String topic) {
        Dialogue dialogue = dialogues.get(new Subject(topic, Inquiry.MEMBER_HOLDS_OURS, member));
        if (dialogue != null && dialogue.receipt != Receipt.NOT_OPEN) {
            dialogue.report(dialogue.wanted, Receipt.NO_ANSWER);
            dialogue.restart();
        }
    }

    public void membersChanged() {
        forgetAll(subject -> !peers.contains(subject.member()));
    }

    private void forgetAll(Predicate<Subject> isOver) {
        dialogues.values().stream()
                .filter(dialogue -> isOver.test(dialogue.subject))
                .toList()
                .forEach(this::forget);
    }

    private void forget(Dialogue dialogue) {
        dialogue.endQuestion();
        waitingHere.remove(dialogue);
        dialogues.remove(dialogue.subject);
    }

    /** Reads an answer. One to a question that is not under way is ignored. */
    void answered(NodeId peer, ReceiptAnswer answer) {
        Dialogue dialogue = asking.get(answer.number());
        if (dialogue == null || !dialogue.sentTo.contains(peer)) {
            return;
        }
        if (answer.relayed() || peer.equals(dialogue.subject.member())) {
            dialogue.read(answer);
            if (answer.receipt() != Receipt.NOT_OPEN) {
                openedAt(dialogue.subject.member(), dialogue.subject.topic());
            }
        } else {
            routes.noteNotForwarding(peer);
            dialogue.sentTo.remove(peer);
            dialogue.attempts--;
            dialogue.ask();
        }
    }

    /** A member that opens a topic answers only the last question again, so the other inquiry asks once more. */
    private void openedAt(NodeId member, String topic) {
        for (Inquiry inquiry : Inquiry.values()) {
            Dialogue dialogue = dialogues.get(new Subject(topic, inquiry, member));
            if (dialogue != null && dialogue.receipt == Receipt.NOT_OPEN) {
                dialogue.restart();
            }
        }
    }

    /** Reads the digests for which inquiries have asked from the answer to an exchange. */
    public void exchanged(NodeId peer, List<DigestRequest> requests, Message.Answer answer) {
        if (dialogues.isEmpty() || requests.size() != 1) {
            return;
        }
        Dialogue dialogue = dialogues.get(new Subject(requests.get(0).topic(), Inquiry.WE_HOLD_MEMBERS, peer));
        if (dialogue != null && requests.get(0).equals(dialogue.digestRequest)) {
            DigestResponse response =
                    answer.responses().isEmpty() ? null : answer.responses().get(0);
            dialogue.proof.readDigest(
                    response instanceof DigestResponse.Differs differs ? differs.digest() : Digest.EMPTY);
            dialogue.goOn();
        }
    }

    /** At the end of an input: continues where the writes of a member have arrived. */
    void review() {
        for (Dialogue dialogue : List.copyOf(waitingHere)) {
            dialogue.proof.noteArrivals();
            if (dialogue.proof.isWaitingHere()) {
                context.due(FollowUp.RECEIPTS);
            } else {
                dialogue.goOn();
            }
        }
    }

    /** Repeats the questions whose time is over. A timer that an earlier one has replaced does nothing. */
    public void repeatOverdue(long timerMillis) {
        if (timerMillis == armedForMillis) {
            armedForMillis = NEVER;
            dialogues.values().forEach(Dialogue::repeatIfOverdue);
        }
    }

    /** The questions to one member, one at a time. */
    private final class Dialogue {
        private final Subject subject;
        private final OpenTopic topic;
        private final StateProof proof;

        /** Whether a caller waits. */
        private boolean isWanted;

        /** The highest ticket that was brought. */
        private long wanted;

        /** The highest ticket at the beginning of the present proof. */
        private long proving;

        /** The highest ticket for which the inquiry has succeeded. */
        private long proven;

        private @Nullable ReceiptRequest question;
        private @Nullable DigestRequest digestRequest;

        /** The peers that have been sent the question: the member, or relays. */
        private final Set<NodeId> sentTo = new HashSet<>();

        /** Number of times that the question has been sent. */
        private int attempts;

        /** The highest ticket at the creation of the question. */
        private long askedFor;

        /** The last answer to the question. */
        private Receipt receipt = Receipt.NO_ANSWER;

        /** Number of times that the time was over since the last progress. */
        private int retries;

        private long progressMillis;

        /** When to ask again; {@link #NEVER} if no step is under way. */
        private long dueMillis = NEVER;

        Dialogue(Subject subject, OpenTopic topic) {
            this.subject = subject;
            this.topic = topic;
            this.proof = new StateProof(context.self(), topic, subject.inquiry());
        }

        void want(long ticket) {
            isWanted = true;
            wanted = Math.max(wanted, ticket);
            if (proven >= ticket) {
                report(proven, Receipt.HELD);
            } else if (dueMillis == NEVER) {
                goOn();
            } else if (receipt == Receipt.NOT_OPEN) {
                restart();
            } else {
                repeatIfOverdue();
            }
        }

        void restart() {
            proof.restart();
            proving = wanted;
            proven = 0;
            goOn();
        }

        /** Takes the next step: waits for writes, reports success, begins the next proof, or asks. */
        void goOn() {
            endQuestion();
            proof.noteArrivals();
            if (proof.isWaitingHere()) {
                awaitWrites();
                return;
            }
            waitingHere.remove(this);
            retries = 0;
            progressMillis = context.nowMillis();
            if (proving > proven && proof.isComplete()) {
                proven = proving;
                report(proven, Receipt.HELD);
            }
            if (isWanted && wanted > proven) {
                if (proving == proven) {
                    proving = wanted;
                    proof.begin();
                }
                ask();
            }
        }

        /** Pushes are given time to arrive. Without pushes, a connected member is asked for its writes at once. */
        private void awaitWrites() {
            NodeId member = subject.member();
            Collection<HashedWrite> lacking = proof.lackingHere();
            report(
                    wanted,
                    lacking.isEmpty()
                            ? Receipt.BEHIND
                            : topic.whyLacking(lacking.iterator().next(), member));
            boolean isNew = waitingHere.add(this);
            if (!isNew || (!topic.mode().pushes() && links.isConnected(member))) {
                transfer.fetch(member, topic, lacking);
            }
            context.due(FollowUp.RECEIPTS);
            repeatAfter(RETRY_MILLIS);
        }

        /** An unanswered question is sent again with its number, so that a slow answer still counts. */
        void ask() {
            NodeId member = subject.member();
            if (proof.needsDigest()) {
                DigestRequest request = topic.compareOutright();
                digestRequest = transfer.ask(member, request) ? request : digestRequest;
            } else {
                ReceiptRequest next = question == null || receipt != Receipt.NO_ANSWER ? newQuestion() : question;
                sentTo.add(routes.send(member, topic, next, attempts++));
            }
            repeatAfter(RETRY_MILLIS);
        }

        /** A member that may not read the topic learns nothing about its keys. */
        private ReceiptRequest newQuestion() {
            endQuestion();
            long number = routes.nextNumber();
            int bytes = KeyComparison.listBytes(context, links.up(subject.member()));
            ReceiptRequest next = topic.mayRead(subject.member())
                    ? proof.question(number, bytes, retries > 0)
                    : new ReceiptRequest(number, topic.name(), context.self(), 0);
            question = next;
            askedFor = wanted;
            asking.put(number, this);
            return next;
        }

        void endQuestion() {
            if (question != null) {
                asking.remove(question.number());
            }
            question = null;
            digestRequest = null;
            receipt = Receipt.NO_ANSWER;
            sentTo.clear();
            attempts = 0;
            dueMillis = NEVER;
        }

        void read(ReceiptAnswer answer) {
            if (answer.receipt() == Receipt.NOT_OPEN) {
                awaitMember(askedFor, Receipt.NOT_OPEN);
                if (askedFor < wanted) {
                    restart();
                }
            } else if (!topic.mayRead(subject.member())) {
                awaitMember(wanted, Receipt.FORBIDDEN);
            } else {
                proof.read(Objects.requireNonNull(question), answer);
                if (answer.receipt() != Receipt.HELD && !waitingHere.contains(this)) {
                    awaitMember(wanted, answer.receipt());
                    return;
                }
                if (!proof.isComplete()) {
                    report(wanted, Receipt.BEHIND);
                }
                goOn();
            }
        }

        private void awaitMember(long ticket, Receipt reason) {
            receipt = reason;
            report(ticket, reason);
            repeatAfter(reason.isRefusal() || !topic.mode().pushes() ? PATIENT_RETRY_MILLIS : RETRY_MILLIS);
        }

        private void repeatAfter(long millis) {
            int doublings = Math.min(MAX_DOUBLINGS, retries / RETRIES_PER_DOUBLING);
            dueMillis = context.nowMillis() + Math.max(millis << doublings, answerTimes.timeoutMillis());
            repeatIfOverdue();
        }

        void repeatIfOverdue() {
            if (isWanted && context.nowMillis() >= dueMillis) {
                retries++;
                pushIfLate();
                ask();
            } else if (isWanted && dueMillis < armedForMillis) {
                armedForMillis = dueMillis;
                context.arm(new Timer.InquiryReview(dueMillis), dueMillis - context.nowMillis());
            }
        }

        /** Writes that should have reached the member by now were lost, or no node would send them. */
        private void pushIfLate() {
            long usualMillis =
                    topic.mode().pushes() ? topic.windowMillis(true) : LATE_INTERVALS * topic.intervalMillis();
            boolean isBehind = receipt == Receipt.BEHIND || receipt == Receipt.GAP;
            if (isBehind && context.nowMillis() - progressMillis > usualMillis) {
                transfer.push(subject.member(), topic, proof.lackingThere());
            }
        }

        void report(long ticket, Receipt result) {
            if (isWanted) {
                context.add(new Effect.Inquired(subject.member(), subject.topic(), subject.inquiry(), ticket, result));
            }
        }
    }
}
