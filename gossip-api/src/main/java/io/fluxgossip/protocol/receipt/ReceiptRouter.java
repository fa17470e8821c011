package io.fluxgossip.protocol.receipt;

import io.fluxgossip.model.Hashing;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.model.Rights;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.RecentMap;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.link.Outbox;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.membership.KnownNodes;
import io.fluxgossip.protocol.membership.Peers;
import io.fluxgossip.protocol.message.Message.ReceiptAnswer;
import io.fluxgossip.protocol.message.Message.ReceiptRequest;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Numbers the requests that ask a member whether it holds certain writes, and delivers them, directly or through a
 * <i>relay</i>: a connected peer that forwards the request and its answers. With relays, {@link StateInquiries} can
 * query all members of a large cluster repeatedly without opening many connections, even if some pairs of nodes cannot
 * connect. This class implements both the requester's and the relay's side.
 *
 * <pre>
 * requester --- request 7, target M ---&gt; relay --- request 31 ---&gt; member M
 * requester &lt;-- answer 7, relayed ------ relay &lt;-- answer 31 ----- member M
 * </pre>
 *
 * <p>Relays need stable connections. If all nodes ask all members at once, each connection that a relay opens replaces
 * one on which answers are due, and no answer arrives. So a node whose connections are congested asks directly, and
 * opens none for others.
 */
public final class ReceiptRouter {

    /** Maximum number of forwarded requests that are remembered. */
    private static final int MAX_REMEMBERED = 4_096;

    /** Every third attempt uses the route that is not preferred. After it, the next relay is tried. */
    private static final int ATTEMPTS_PER_CYCLE = 3;

    private final CoreContext context;
    private final Peers peers;
    private final KnownNodes nodes;
    private final ConnectionPool links;
    private final Outbox outbox;

    /** The requests that this node has forwarded as a relay, by the new number that it gave them. */
    private final Map<Long, ForwardedRequest> forwarded = new RecentMap<>(MAX_REMEMBERED);

    private long lastNumber;

    private record ForwardedRequest(NodeId requester, long originalNumber, NodeId target) {}

    public ReceiptRouter(CoreContext context, Peers peers, KnownNodes nodes, ConnectionPool links, Outbox outbox) {
        this.context = context;
        this.peers = peers;
        this.nodes = nodes;
        this.links = links;
        this.outbox = outbox;
    }

    /** Allocates a number that is unique among all receipt requests that this node sends. */
    long nextNumber() {
        return ++lastNumber;
    }

    /**
     * Sends a request for a member, and returns the peer to which it was sent: the member itself or a relay.
     *
     * @param attempt number of times that the request has already been sent without an answer
     */
    NodeId send(NodeId member, OpenTopic topic, ReceiptRequest request, int attempt) {
        List<NodeId> relays = isDirect(member, attempt) ? List.of() : relaysTo(member, topic);
        NodeId peer = relays.isEmpty() ? member : relays.get(attempt / ATTEMPTS_PER_CYCLE % relays.size());
        outbox.send(peer, relays.isEmpty() ? request : request.routed(request.number(), member));
        return peer;
    }

    /**
     * Whether this attempt goes straight to the member. That is preferred if the member is connected, or if this node
     * may keep connections to all members and is not dialling this one yet. Retries use both routes, since either may
     * be broken without this node knowing.
     */
    private boolean isDirect(NodeId member, int attempt) {
        boolean mayDial = peers.size() <= context.config().maxLinks() && links.find(member) == null;
        boolean prefersDirect = links.isConnected(member) || mayDial || links.isCongested();
        boolean triesOtherRoute = (attempt + 1) % ATTEMPTS_PER_CYCLE == 0;
        return prefersDirect != triesOtherRoute;
    }

    /**
     * Returns the peers that can be relays for a member, the preferred one first. All nodes rank them in the same order
     * (rendezvous hashing), so that few relays need a connection to the member.
     */
    private List<NodeId> relaysTo(NodeId member, OpenTopic topic) {
        long memberHash = Hashing.hash(member);
        NavigableMap<Long, NodeId> ranked = new TreeMap<>();
        for (NodeId peer : peers.all()) {
            boolean canRelay = links.isConnected(peer)
                    && !peer.equals(member)
                    && nodes.capabilitiesOf(peer).relays();
            if (canRelay && topic.mayRead(peer)) {
                ranked.put(Hashing.hash(memberHash, Hashing.hash(peer)), peer);
            }
        }
        return List.copyOf(ranked.values());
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
                && peers.contains(target)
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
     * Passes an answer on to the requester if it belongs to a request that this node has forwarded. The request is
     * remembered until the answer is {@link Receipt#HELD}, since further answers follow until then. Called with every
     * answer, since its connection may then be closed.
     */
    void onAnswer(NodeId peer, ReceiptAnswer answer) {
        PeerLink link = links.up(peer);
        if (link != null && !answer.relayed()) {
            link.pushes().onQuestionAnswered();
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
