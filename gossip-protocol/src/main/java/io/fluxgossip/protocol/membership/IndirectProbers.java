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

/** Selects the <i>indirect probers</i> of {@link ProbeDetector}: the members that are asked to probe another one. */
record IndirectProbers(
        CoreContext context, Peers peers, MemberTable table, PeerSelection selection, MemberMessenger messenger) {

    /**
     * Largest number of additional probers for a member whose address refuses connections. Many nodes probe when a
     * process ends, so without a limit the messages would grow with the square of the cluster size.
     */
    private static final int MAX_ADDITIONAL = 32;

    /** Number of neighbours that the last attempt asks for a member that may only dial out. */
    private static final int LAST_NEIGHBOURS = 6;

    /**
     * Selects up to {@link Detection#indirect} probers: the connected member that last reached the target, a neighbour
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
        List<NodeId> neighbours = neighboursOf(target);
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
        if (selection.isLarge()) {
            return List.of();
        }
        List<NodeId> connected = connectedExcept(target);
        while (connected.size() > MAX_ADDITIONAL) {
            removeRandom(connected);
        }
        return connected;
    }

    /**
     * Selects neighbours of a target for the last attempt to reach it, connected ones first. One is enough, and none if
     * a neighbour suspects it already. But if few nodes suspect it, or it has needed a prober before, it may only dial
     * out. Some neighbours then cannot reach it: those that only dial out too, and those that are new.
     *
     * @param isConfirmed whether enough other nodes suspect the target
     */
    List<NodeId> selectLast(NodeId target, boolean isConfirmed) {
        Row row = table.get(target);
        if (row == null) {
            return List.of();
        }
        List<NodeId> neighbours = neighboursOf(target);
        boolean isAccusedByNeighbour = neighbours.removeAll(row.accusers());
        boolean hasNeededProber = row.reachedBy() != null && !target.equals(row.reachedBy());
        boolean isDoubtful = hasNeededProber || !isConfirmed;
        int count = Math.min(neighbours.size(), isDoubtful ? LAST_NEIGHBOURS : isAccusedByNeighbour ? 0 : 1);
        List<NodeId> connected = connectedExcept(target);
        connected.retainAll(neighbours);
        neighbours.removeAll(connected);
        List<NodeId> selected = new ArrayList<>();
        while (selected.size() < count) {
            selected.add(removeRandom(connected.isEmpty() ? neighbours : connected));
        }
        return List.copyOf(selected);
    }

    /** Returns a connected member other than the target that is not suspected, or else one of the given probers. */
    Optional<NodeId> selectWitness(NodeId target, Set<NodeId> selected) {
        List<NodeId> connected = connectedExcept(target);
        connected.removeIf(table::isSuspected);
        return connected.isEmpty() ? selected.stream().findFirst() : Optional.of(removeRandom(connected));
    }

    private List<NodeId> neighboursOf(NodeId target) {
        return new ArrayList<>(selection.isLarge() ? selection.neighboursOf(target) : List.of());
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
