package io.fluxgossip.protocol.membership;

import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.internal.NodeConfig.Selection;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.message.MemberState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Selects the peer for the next exchange or probe. By default it works in <i>passes</i>: all peers once in random
 * order, then all again in another order. So that an idle cluster opens few connections, a pass skips peers:
 *
 * <ul>
 *   <li>In a <i>large</i> cluster, where {@code maxLinks} does not suffice to connect all pairs, a node keeps
 *       connections to its neighbours on {@link HashRings}, and skips the other peers except in one of 256 rounds. So
 *       each member is probed by {@code maxLinks} others, and a join or a departure changes only that many connections.
 *   <li>Otherwise it skips unconnected peers while no further connection may be opened, except in one of 20 rounds.
 * </ul>
 *
 * <p>With {@link Selection#UNIFORM} each peer is drawn independently instead.
 */
public final class PeerSelection {

    /** Number of rounds after which an unconnected peer may be selected although the connection limit is reached. */
    private static final int ROUNDS_PER_DIAL = 20;

    /** Mean number of rounds after which a node of a large cluster selects a peer that is not its neighbour. */
    private static final int ROUNDS_PER_DISTANT_PEER = 256;

    /** With a lower {@code maxLinks}, push strategies may leave no room for neighbours, so none are kept. */
    private static final int MIN_NEIGHBOURS = 8;

    private final CoreContext context;
    private final Peers peers;
    private final KnownNodes nodes;
    private final MemberTable table;
    private final Connections connections;

    /** The connections of this node. */
    public interface Connections {

        boolean isConnected(NodeId peer);

        /** Whether the connection to a peer stays open while it is idle, and not only for pushes within a zone. */
        boolean isKept(NodeId peer);

        /** Whether this node may open another connection without closing one. */
        boolean hasRoom();
    }

    /** The peers of the current pass, in their random order. */
    private final List<NodeId> order = new ArrayList<>();

    /** The index of the next peer in {@link #order}. */
    private int nextIndex;

    private int roundsSinceDial;

    public PeerSelection(CoreContext context, Peers peers, KnownNodes nodes, Connections connections) {
        this.context = context;
        this.peers = peers;
        this.nodes = nodes;
        this.table = nodes.table();
        this.connections = connections;
    }

    /** Returns the next peer; null if there are no peers. */
    @Nullable
    public NodeId next() {
        if (peers.isEmpty()) {
            return null;
        }
        return context.config().selection() == Selection.UNIFORM ? randomPeer() : nextInTurn();
    }

    private NodeId randomPeer() {
        return peers.get(context.random().nextInt(peers.size()));
    }

    private NodeId nextInTurn() {
        roundsSinceDial++;
        boolean mayDial = isLarge()
                ? context.random().nextInt(ROUNDS_PER_DISTANT_PEER) == 0
                : connections.hasRoom() || roundsSinceDial >= ROUNDS_PER_DIAL;
        NodeId next = nextInOrder();
        // A connected peer may be the first of this pass and the last of the next, so up to two passes are searched.
        int maxSkipped = 2 * peers.size();
        for (int skipped = 0; !mayDial && !isRegularPeer(next) && skipped < maxSkipped; skipped++) {
            next = nextInOrder();
        }
        if (!connections.isConnected(next)) {
            roundsSinceDial = 0;
        }
        return next;
    }

    private boolean isRegularPeer(NodeId peer) {
        return connections.isConnected(peer) && (!isLarge() || connections.isKept(peer));
    }

    /** Returns the next peer of the pass. Departed peers are skipped; new peers are included in the next pass. */
    private NodeId nextInOrder() {
        while (true) {
            if (nextIndex == order.size()) {
                shuffle();
            }
            NodeId next = order.get(nextIndex++);
            if (peers.contains(next)) {
                return next;
            }
        }
    }

    private void shuffle() {
        order.clear();
        // one by one: addAll would copy the peers first
        for (int i = 0; i < peers.size(); i++) {
            order.add(peers.get(i));
        }
        for (int i = order.size() - 1; i > 0; i--) {
            Collections.swap(order, i, context.random().nextInt(i + 1));
        }
        nextIndex = 0;
    }

    // Neighbours in a large cluster

    /** Whether rounds go to the neighbours only, and so use no temporary connections. */
    public boolean isLarge() {
        return isLargeWith(0);
    }

    private boolean isLargeWith(int furtherMembers) {
        int maxLinks = context.config().maxLinks();
        return table.presentCount() - table.presentObserverCount() + furtherMembers > 2L * maxLinks
                && maxLinks >= MIN_NEIGHBOURS
                && context.config().selection() != Selection.UNIFORM;
    }

    /**
     * Returns the peers to which this node keeps connections for its rounds; none unless the cluster is large. Reported
     * nodes count for that, or a joining node would close connections that it needs a moment later.
     */
    public List<NodeId> neighbours() {
        return isLargeWith(nodes.pending().size())
                ? onRings(context.self(), context.config().maxLinks())
                : List.of();
    }

    /** Returns the two {@linkplain #neighbours() neighbours} on the first ring, which alone connects all members. */
    public List<NodeId> nearestNeighbours() {
        return isLarge() ? onRings(context.self(), 2) : List.of();
    }

    /**
     * Returns the peers that keep a connection to a member. Suspected members are skipped, so that failure detection
     * moves on to the next ones when many are lost at once.
     */
    List<NodeId> neighboursOf(NodeId member) {
        return isLarge() ? onRings(member, context.config().maxLinks()) : List.of();
    }

    private List<NodeId> onRings(NodeId member, int degree) {
        List<NodeId> alive = new ArrayList<>(peers.size());
        for (MemberTable.Row row : table.all()) {
            MemberState state = row.memberState();
            if (state.state() == MemberStatus.ALIVE && !state.isObserver()) {
                alive.add(state.member());
            }
        }
        return HashRings.neighbours(member, alive, degree);
    }
}
