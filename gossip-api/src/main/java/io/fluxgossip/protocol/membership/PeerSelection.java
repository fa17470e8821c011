package io.fluxgossip.protocol.membership;

import io.fluxgossip.model.NodeConfig.Selection;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Selects the peer for the next exchange or probe. Each peer has one turn in a pass. If there are more peers than
 * connections, exchanges use open connections, and one in twenty goes to the peer whose turn it is.
 */
public final class PeerSelection {

    /** Rounds from one that may open a connection to the next, when there is no room for more. */
    private static final int ROUNDS_PER_DIAL = 20;

    private final CoreContext context;
    private final Peers peers;
    private final Connected connected;

    /** The connections of this node. */
    public interface Connected {

        boolean isConnected(NodeId peer);

        /** Whether this node may open one more without closing another. */
        boolean hasRoom();
    }

    /** Those whose turn it is in this pass. */
    private final List<NodeId> order = new ArrayList<>();

    /** The place of the next peer in it. */
    private int place;

    private int roundsSinceDial;

    public PeerSelection(CoreContext context, Peers peers, Connected connected) {
        this.context = context;
        this.peers = peers;
        this.connected = connected;
    }

    /** Null if nobody is there. */
    @Nullable
    public NodeId next() {
        if (peers.isEmpty()) {
            return null;
        }
        return context.config().selection() == Selection.UNIFORM ? anyone() : nextInTurn();
    }

    private NodeId anyone() {
        return peers.get(context.chance().nextInt(peers.size()));
    }

    private NodeId nextInTurn() {
        roundsSinceDial++;
        boolean mayDial = connected.hasRoom() || roundsSinceDial >= ROUNDS_PER_DIAL;
        NodeId next = nextInOrder();
        // a pass may begin with the last one of the one before, and so with all the others in between
        int most = 2 * peers.size();
        for (int skipped = 0; !mayDial && !connected.isConnected(next) && skipped < most; skipped++) {
            next = nextInOrder();
        }
        roundsSinceDial = connected.isConnected(next) ? roundsSinceDial : 0;
        return next;
    }

    /** New peers join in the next pass; departed peers are skipped. */
    private NodeId nextInOrder() {
        while (true) {
            if (place == order.size()) {
                shuffle();
            }
            NodeId next = order.get(place++);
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
            Collections.swap(order, i, context.chance().nextInt(i + 1));
        }
        place = 0;
    }
}
