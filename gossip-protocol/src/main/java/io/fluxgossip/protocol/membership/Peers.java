package io.fluxgossip.protocol.membership;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.internal.Hashing;
import io.fluxgossip.model.internal.LiveView;
import io.fluxgossip.protocol.message.MemberState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A sorted list of the other members that are <i>present</i>: alive or suspected, whether connected or not. It
 * also reports which members arrived and departed with the last change, and is empty until the first call of
 * {@link #set}.
 *
 * <p>The core has one instance for the whole cluster, which {@link Membership} updates. Each topic has another
 * with the subset of those members that receive its updates: see {@link #setTo}.
 */
public final class Peers {

    private final NodeId self;

    private List<NodeId> all = List.of();

    /** The cached result of {@link #hash()}; 0 if it must be computed. */
    private long hash;

    private List<NodeId> arrived = List.of();
    private List<NodeId> departed = List.of();

    private final Absences absences = new Absences();

    private @Nullable Peers withoutObservers;
    private List<NodeId> observers = List.of();
    private Function<NodeId, Optional<MemberState>> leaveOf = node -> Optional.empty();

    public Peers(NodeId self) {
        this.self = self;
    }

    /** Replaces the members with those of a view, except this node, and records which have arrived and departed. */
    public void set(LiveView view, long nowMillis) {
        List<NodeId> before = all;
        all = view.peersOf(self);
        hash = 0;
        arrived = without(all, before);
        departed = without(before, all);
        if (!absences.isEmpty()) {
            arrived.forEach(absences::onArrival);
        }
        departed.forEach(peer -> absences.onDeparture(peer, nowMillis));
        setObservers(Set.of());
    }

    /** Replaces the members with these, which are sorted. Records no arrivals or departures. */
    public void setTo(List<NodeId> members) {
        all = members;
        hash = 0;
    }

    void setObservers(Set<NodeId> present) {
        observers = present.stream().sorted().toList();
        withoutObservers().setTo(without(all, observers));
    }

    /** Returns the members that are no observers. The result follows later changes. */
    public Peers withoutObservers() {
        if (withoutObservers == null) {
            withoutObservers = new Peers(self);
        }
        return withoutObservers;
    }

    /** Returns the present observers in ascending order. */
    public List<NodeId> observers() {
        return observers;
    }

    /** Returns the elements of {@code nodes} that are not in {@code excluded}. Both lists and the result are sorted. */
    private static List<NodeId> without(List<NodeId> nodes, List<NodeId> excluded) {
        if (excluded.isEmpty()) {
            return nodes;
        }
        List<NodeId> remaining = new ArrayList<>();
        int index = 0;
        for (NodeId node : nodes) {
            while (index < excluded.size() && excluded.get(index).compareTo(node) < 0) {
                index++;
            }
            if (index < excluded.size() && excluded.get(index).equals(node)) {
                index++;
            } else {
                remaining.add(node);
            }
        }
        return remaining;
    }

    /** Returns the members that the last {@link #set} has added. */
    public List<NodeId> arrived() {
        return arrived;
    }

    public Absences absences() {
        return absences;
    }

    /** Returns the members that the last {@link #set} has removed. */
    public List<NodeId> departed() {
        return departed;
    }

    /** Whether an origin belongs to this node or to a present member, so that it may still write. */
    public boolean isPresent(NodeId origin) {
        NodeId node = origin.life();
        return node.equals(self) || contains(node);
    }

    /** Sets the lookup of the state by which a node has announced that it has left, as opposed to having failed. */
    void setLeaveLookup(Function<NodeId, Optional<MemberState>> lookup) {
        leaveOf = lookup;
    }

    public boolean hasLeft(NodeId node) {
        return leaveOf.apply(node).isPresent();
    }

    /** Whether a node has left after a complete handover. */
    public boolean hasHandedOver(NodeId node) {
        return leaveOf.apply(node)
                .filter(state -> state.phase() != MemberState.Phase.JOINED)
                .isPresent();
    }

    /** Whether a run of a node cannot return: it has left, or a later run is present, which may be this node. */
    public boolean hasEnded(NodeId node) {
        int next = Math.abs(Collections.binarySearch(all, node) + 1);
        return hasLeft(node) || isLaterRun(self, node) || (next < all.size() && isLaterRun(all.get(next), node));
    }

    private static boolean isLaterRun(NodeId node, NodeId other) {
        return node.name().equals(other.name()) && node.generation() > other.generation();
    }

    /** Returns the members in ascending order. */
    public List<NodeId> all() {
        return all;
    }

    public int size() {
        return all.size();
    }

    public boolean isEmpty() {
        return all.isEmpty();
    }

    public NodeId get(int index) {
        return all.get(index);
    }

    public boolean contains(NodeId id) {
        return Collections.binarySearch(all, id) >= 0;
    }

    /** Returns a hash of the members and this node, which is equal on all nodes that see the same members. */
    public long hash() {
        if (hash == 0) {
            hash = Hashing.hash(self);
            all.forEach(peer -> hash += Hashing.hash(peer));
        }
        return hash;
    }
}
