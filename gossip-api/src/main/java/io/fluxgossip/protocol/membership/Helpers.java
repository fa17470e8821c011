package io.fluxgossip.protocol.membership;

import io.fluxgossip.model.Detection;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.membership.MemberTable.Row;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Selects the <i>helpers</i> of {@link ProbeDetector}: the members that are asked to probe another one. */
final class Helpers {

    /**
     * Largest number of additional helpers for a member whose address refuses connections. Many nodes probe when a
     * process ends, so without a limit the messages would grow with the square of the cluster size.
     */
    private static final int MAX_ADDITIONAL = 32;

    private final CoreContext context;
    private final Peers peers;
    private final KnownNodes nodes;
    private final MemberTable table;
    private final PeerSelection selection;
    private final MemberMessenger messenger;

    Helpers(CoreContext context, Peers peers, KnownNodes nodes, PeerSelection selection, MemberMessenger messenger) {
        this.context = context;
        this.peers = peers;
        this.nodes = nodes;
        this.table = nodes.table();
        this.selection = selection;
        this.messenger = messenger;
    }

    /**
     * Selects up to {@link Detection#indirect} helpers: the connected member that last reached the target, a neighbour
     * of the target, random connected members, then any. Connected members can answer at once, and a node with network
     * problems may be unable to dial the others. Only its neighbours reach a target that accepts no connections.
     *
     * @param mayDialNeighbour whether a neighbour of the target is selected even if none is connected
     */
    Set<NodeId> select(NodeId target, boolean mayDialNeighbour) {
        int count = Math.min(context.config().detection().indirect(), peers.size() - (peers.contains(target) ? 1 : 0));
        List<NodeId> connected = connectedExcept(target);
        Set<NodeId> selected = new LinkedHashSet<>();
        Row row = table.get(target);
        if (row != null && row.reachedBy() != null && connected.remove(row.reachedBy())) {
            selected.add(row.reachedBy());
        }
        List<NodeId> neighbours = new ArrayList<>(hasNeighbours(target) ? selection.neighboursOf(target) : List.of());
        if (!mayDialNeighbour || !Collections.disjoint(neighbours, connected)) {
            neighbours.retainAll(connected);
        }
        if (selected.size() < count && !neighbours.isEmpty()) {
            selected.add(removeRandom(neighbours));
        }
        while (selected.size() < count && !connected.isEmpty()) {
            selected.add(removeRandom(connected));
        }
        while (selected.size() < count) {
            NodeId other = peers.get(context.random().nextInt(peers.size()));
            if (!other.equals(target)) {
                selected.add(other);
            }
        }
        return selected;
    }

    /**
     * Selects up to {@link #MAX_ADDITIONAL} random connected members. They are used once before a member with a
     * refusing address is suspected, because few peers may be connected to a member that only dials out. Selects none
     * if those peers are known as its neighbours.
     */
    List<NodeId> selectMany(NodeId target) {
        if (hasNeighbours(target)) {
            return List.of();
        }
        List<NodeId> connected = connectedExcept(target);
        while (connected.size() > MAX_ADDITIONAL) {
            removeRandom(connected);
        }
        return connected;
    }

    /** Returns a connected member other than the target that is not suspected, or else one of the given helpers. */
    Optional<NodeId> selectWitness(NodeId target, Set<NodeId> selected) {
        List<NodeId> connected = connectedExcept(target);
        connected.removeIf(table::isSuspected);
        return connected.isEmpty() ? selected.stream().findFirst() : Optional.of(removeRandom(connected));
    }

    private boolean hasNeighbours(NodeId target) {
        return selection.isLarge() && nodes.capabilitiesOf(target).usesRings();
    }

    private List<NodeId> connectedExcept(NodeId target) {
        List<NodeId> connected = new ArrayList<>(messenger.connectedPeers());
        connected.removeIf(peer -> peer.equals(target) || !peers.contains(peer));
        return connected;
    }

    private NodeId removeRandom(List<NodeId> members) {
        return members.remove(context.random().nextInt(members.size()));
    }
}
