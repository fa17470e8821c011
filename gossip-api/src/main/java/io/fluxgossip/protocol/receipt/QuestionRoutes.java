package io.fluxgossip.protocol.receipt;

import io.fluxgossip.model.Hashing;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.model.Rights;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.RecentMap;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.link.Outbox;
import io.fluxgossip.protocol.membership.Peers;
import io.fluxgossip.protocol.message.Message.ReceiptAnswer;
import io.fluxgossip.protocol.message.Message.ReceiptRequest;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Numbers questions, and gets them to members to which this node has no connection: a connected peer forwards the
 * question and its answers. So asking all members of a large cluster again and again opens few connections, and works
 * if some pairs cannot connect.
 */
public final class QuestionRoutes {

    /** Number of forwarded questions whose answers can be passed back, and of peers known not to forward. */
    private static final int MAX_REMEMBERED = 4_096;

    /** One in this many attempts takes the way that is not preferred. */
    private static final int ATTEMPTS_PER_DETOUR = 3;

    private final CoreContext context;
    private final Peers peers;
    private final ConnectionPool links;
    private final Outbox outbox;

    /** The questions that this node has forwarded, by the number that it gave them. */
    private final Map<Long, Forwarded> forwarded = new RecentMap<>(MAX_REMEMBERED);

    /** Peers of earlier versions, which answer a question themselves instead of forwarding it. */
    private final Set<NodeId> notForwarding = Collections.newSetFromMap(new RecentMap<>(MAX_REMEMBERED));

    private long lastNumber;

    private record Forwarded(NodeId asker, long number, NodeId target) {}

    public QuestionRoutes(CoreContext context, Peers peers, ConnectionPool links, Outbox outbox) {
        this.context = context;
        this.peers = peers;
        this.links = links;
        this.outbox = outbox;
    }

    long nextNumber() {
        return ++lastNumber;
    }

    /**
     * Sends a question, and returns the peer to which it went.
     *
     * @param attempt number of times that the question has been sent without an answer
     */
    NodeId send(NodeId member, OpenTopic topic, ReceiptRequest question, int attempt) {
        List<NodeId> relays = isDirect(member, attempt) ? List.of() : relaysTo(member, topic);
        NodeId peer = relays.isEmpty() ? member : relays.get(attempt / ATTEMPTS_PER_DETOUR % relays.size());
        outbox.send(peer, relays.isEmpty() ? question : question.routed(question.number(), member));
        return peer;
    }

    /** Later attempts use both ways, since either may be broken without this node knowing. */
    private boolean isDirect(NodeId member, int attempt) {
        boolean mayDial = peers.size() <= context.config().maxLinks() && links.find(member) == null;
        boolean isDetour = (attempt + 1) % ATTEMPTS_PER_DETOUR == 0;
        return (links.isConnected(member) || mayDial) != isDetour;
    }

    /** All nodes prefer the same relays for a member (rendezvous hashing), so that few need a connection to it. */
    private List<NodeId> relaysTo(NodeId member, OpenTopic topic) {
        long target = Hashing.hash(member);
        NavigableMap<Long, NodeId> ranked = new TreeMap<>();
        for (NodeId peer : peers.all()) {
            if (links.isConnected(peer)
                    && !peer.equals(member)
                    && !notForwarding.contains(peer)
                    && topic.mayRead(peer)) {
                ranked.put(Hashing.hash(target, Hashing.hash(peer)), peer);
            }
        }
        return List.copyOf(ranked.values());
    }

    /** A peer has answered for itself although it was to forward the question. */
    void noteNotForwarding(NodeId peer) {
        notForwarding.add(peer);
    }

    /** Forwards the question of a peer, if both that peer and the target may read the topic. */
    void forward(NodeId asker, NodeId target, ReceiptRequest question) {
        if (peers.contains(target) && mayRead(asker, question.topic()) && mayRead(target, question.topic())) {
            long number = nextNumber();
            forwarded.put(number, new Forwarded(asker, question.number(), target));
            outbox.send(target, question.routed(number, null));
        }
    }

    private boolean mayRead(NodeId node, String topic) {
        return context.config().access(node, topic) != Rights.Access.NONE;
    }

    /** Passes an answer back if it belongs to a forwarded question. */
    void passBack(NodeId peer, ReceiptAnswer answer) {
        Forwarded question = forwarded.get(answer.number());
        if (question != null && question.target().equals(peer) && links.isConnected(question.asker())) {
            outbox.send(
                    question.asker(),
                    new ReceiptAnswer(question.number(), answer.receipt(), answer.held(), answer.keys(), true));
            if (answer.receipt() == Receipt.HELD) {
                forwarded.remove(answer.number());
            }
        }
    }
}
