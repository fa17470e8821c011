package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.model.Rights;
import io.fluxgossip.model.internal.Hashing;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.RecentMap;
import io.fluxgossip.protocol.context.RoundTrips;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.link.Outbox;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.membership.QuorumMembers;
import io.fluxgossip.protocol.message.Message.ReceiptAnswer;
import io.fluxgossip.protocol.message.Message.ReceiptRequest;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Delivers the requests that ask a member whether it holds certain writes, directly or through a <i>relay</i>: a
 * connected peer that forwards the request and its answers. So a node can ask all members of a large cluster repeatedly
 * without opening connections, even if some pairs of nodes cannot connect. This class implements both sides.
 *
 * <pre>
 * requester --- request 7, target M ---&gt; relay --- request 31 ---&gt; member M
 * requester &lt;-- answer 7, relayed ------ relay &lt;-- answer 31 ----- member M
 * </pre>
 *
 * <p>Relays need stable connections. If all nodes ask all members at once, each connection that a relay opens replaces
 * one on which answers are due, and no answer arrives. So a node whose connections are congested asks directly, and
 * opens none for others. A connection with an open question is not replaced for a second.
 */
final class ReceiptRouter {

    /** Maximum number of forwarded requests that are remembered. */
    private static final int MAX_REMEMBERED = 4_096;

    /** Every third attempt uses the route that is not preferred. After it, the next relay is tried. */
    static final int ATTEMPTS_PER_CYCLE = 3;

    /** Shortest time after which a member that has not answered is late. */
    private static final long MIN_ANSWER_MILLIS = 200;

    private final CoreContext context;
    private final QuorumMembers quorumMembers;
    private final Outbox outbox;
    private final ConnectionPool links;
    private final RoundTrips roundTrips;

    /** The questions of this node that may still be answered, by the number of their request. */
    private final Map<Long, Question> open = new HashMap<>();

    /** The requests that this node has forwarded as a relay, by the new number that it gave them. */
    private final Map<Long, ForwardedRequest> forwarded = new RecentMap<>(MAX_REMEMBERED);

    /** The neighbours of possible relays, as of {@link #neighboursRevision} of the members. */
    private final Map<NodeId, Set<NodeId>> neighbours = new HashMap<>();

    private int neighboursRevision;
    private long lastNumber;

    private record ForwardedRequest(NodeId requester, long originalNumber, NodeId target) {}

    ReceiptRouter(
            CoreContext context,
            QuorumMembers quorumMembers,
            ConnectionPool links,
            Outbox outbox,
            RoundTrips roundTrips) {
        this.context = context;
        this.quorumMembers = quorumMembers;
        this.outbox = outbox;
        this.links = links;
        this.roundTrips = roundTrips;
    }

    /** Allocates a number that is unique among all receipt requests that this node sends. */
    long nextNumber() {
        return ++lastNumber;
    }

    /** Returns the time after which the answer of an average member is late. */
    long answerMillis() {
        return Math.max(MIN_ANSWER_MILLIS, roundTrips.timeoutMillis());
    }

    /** Returns the time after which the answer of this member is late. */
    long answerMillis(NodeId member) {
        return Math.max(MIN_ANSWER_MILLIS, roundTrips.questionTimeoutMillis(member, !links.isConnected(member)));
    }

    /** Returns the round trip to the farthest member through a relay that is as far from both. */
    long longestRouteMillis() {
        return 2 * roundTrips.farthestMillis();
    }

    /** Orders members by their last round trip. Those that have never been measured come first. */
    Comparator<NodeId> nearestFirst() {
        return Comparator.comparingLong(roundTrips::lastMillis);
    }

    /** One request to one member. It keeps its number when it is repeated, so that a slow answer is still accepted. */
    final class Question {
        final ReceiptRequest request;

        /** When the request was first sent to the member, and to each relay. */
        private final Map<NodeId, Long> sentMillis = new HashMap<>();

        final Set<NodeId> sentTo = sentMillis.keySet();

        /** The latest answer; {@code NO_ANSWER} before the first. A member that lacks writes answers again. */
        private Receipt receipt = Receipt.NO_ANSWER;

        private int attempts;
        private BooleanSupplier mayReadersRelay = () -> false;
        private final long startMillis = context.nowMillis();
        private final NodeId member;
        private final OpenTopic topic;
        private final Consumer<ReceiptAnswer> onAnswer;
        private final boolean prefersDirect;

        Question(NodeId member, OpenTopic topic, ReceiptRequest request, Consumer<ReceiptAnswer> onAnswer) {
            this.member = member;
            this.topic = topic;
            this.request = request;
            this.onAnswer = onAnswer;
            prefersDirect = prefersDirect(member) || (needsMoreRelays() && links.dialIfRoom(member));
            open.put(request.number(), this);
        }

        Receipt receipt() {
            return receipt;
        }

        int attempts() {
            return attempts;
        }

        void setReadersMayRelay(BooleanSupplier may) {
            mayReadersRelay = may;
        }

        /** Retries use both routes, since either may be broken without this node knowing. */
        void send() {
            boolean triesOtherRoute = (attempts + 1) % ATTEMPTS_PER_CYCLE == 0;
            boolean isDirect = triesOtherRoute ? !prefersDirect : prefersDirect;
            Predicate<NodeId> hasRight = mayReadersRelay.getAsBoolean() ? topic::mayRead : topic::mayWrite;
            List<NodeId> relays = isDirect ? List.of() : relaysTo(member, hasRight);
            NodeId peer = relays.isEmpty() ? member : relays.get(attempts / ATTEMPTS_PER_CYCLE % relays.size());
            onSentTo(peer);
            outbox.send(peer, peer.equals(member) ? request : request.routed(request.number(), member));
        }

        void onSentTo(NodeId peer) {
            attempts++;
            sentMillis.putIfAbsent(peer, context.nowMillis());
        }

        private void receive(NodeId peer, ReceiptAnswer answer) {
            if (answer.relayed() && receipt == Receipt.NO_ANSWER) {
                roundTrips.onRelayedAnswer(member, context.nowMillis() - sentMillis.getOrDefault(peer, startMillis));
            }
            if (answer.relayed() && prefersDirect) {
                // The member is up, so each further question would lose the same time on a silent connection.
                links.renewIfSilent(member, startMillis);
            }
            if (answer.relayed() && answer.receipt() == Receipt.FORBIDDEN) {
                // The member has judged the relay, which may be a reader by a rule that this node does not have.
                onSentTo(member);
                outbox.send(member, request);
            } else if (answer.relayed() || peer.equals(member)) {
                receipt = answer.receipt();
                onAnswer.accept(answer);
            }
        }

        /** Ignores further answers. */
        void close() {
            open.remove(request.number());
        }
    }

    /** Whether so many members are being asked that the kept peers lack connections to relay all requests. */
    private boolean needsMoreRelays() {
        long maxLinks = context.config().maxLinks();
        return open.size() > maxLinks * maxLinks;
    }

    /** Whether a member is connected, or this node may keep connections to all and is not dialling this one yet. */
    boolean prefersDirect(NodeId member) {
        boolean mayDial = quorumMembers.present().size() <= context.config().maxLinks() && links.find(member) == null;
        return links.isConnected(member) || mayDial || links.isCongested();
    }

    /**
     * Returns the peers that can be relays for a member, the preferred one first: a neighbour of the member, which
     * keeps a connection to it anyway. All nodes rank the others in the same order (rendezvous hashing), so that few
     * relays need a connection to the member. A relay usually needs the right to write, since the member would
     * otherwise answer that its missing writes are forbidden.
     */
    private List<NodeId> relaysTo(NodeId member, Predicate<NodeId> hasRight) {
        long memberHash = Hashing.hash(member);
        NavigableMap<Long, NodeId> ranked = new TreeMap<>();
        for (PeerLink link : links.up()) {
            NodeId peer = link.peer();
            if (!peer.equals(member) && quorumMembers.isAlive(peer) && hasRight.test(peer)) {
                long rank = Hashing.hash(memberHash, Hashing.hash(peer)) >>> 1;
                ranked.put(neighboursOf(peer).contains(member) ? -rank : rank, peer);
            }
        }
        return List.copyOf(ranked.values());
    }

    private Set<NodeId> neighboursOf(NodeId peer) {
        if (neighboursRevision != quorumMembers.revision()) {
            neighboursRevision = quorumMembers.revision();
            neighbours.clear();
        }
        return neighbours.computeIfAbsent(peer, unknown -> Set.copyOf(quorumMembers.neighboursOf(peer)));
    }

    /** Sends an answer to the peer from which its request has arrived, unless that connection has closed. */
    void answer(NodeId peer, ReceiptAnswer answer) {
        if (links.isConnected(peer)) {
            outbox.send(peer, answer);
        }
    }

    /** Forwards a request if its target is a member, there is room, and both may read the topic; drops it otherwise. */
    void forwardRequest(NodeId requester, NodeId target, ReceiptRequest request) {
        boolean hasRoom = links.find(target) != null || !links.isCongested();
        if (hasRoom
                && quorumMembers.present().contains(target)
                && mayRead(requester, request.topic())
                && mayRead(target, request.topic())) {
            long number = nextNumber();
            forwarded.put(number, new ForwardedRequest(requester, request.number(), target));
            outbox.send(target, request.routed(number, null));
        }
    }

    private boolean mayRead(NodeId node, String topic) {
        return context.config().access(node, topic) != Rights.Access.NONE;
    }

    /**
     * Passes an answer to its question, or on to the requester if this node has forwarded the request. That is
     * remembered until the answer is {@link Receipt#HELD}, since further answers follow until then.
     */
    void onAnswer(NodeId peer, ReceiptAnswer answer) {
        PeerLink link = links.up(peer);
        if (link != null && !answer.relayed()) {
            link.pushes().onQuestionAnswered();
        }
        Question question = open.get(answer.number());
        if (question != null && question.sentTo.contains(peer)) {
            question.receive(peer, answer);
        }
        ForwardedRequest request = forwarded.get(answer.number());
        if (request != null && request.target().equals(peer) && links.isConnected(request.requester())) {
            outbox.send(
                    request.requester(),
                    new ReceiptAnswer(
                            request.originalNumber(),
                            answer.receipt(),
                            answer.held(),
                            answer.keys(),
                            /* relayed= */ true,
                            answer.collected()));
            if (answer.receipt() == Receipt.HELD) {
                forwarded.remove(answer.number());
            }
        }
    }
}
