package io.fluxgossip.protocol.topic;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the members that this node's pushes cannot reach in a topology, even if every node that can forwards them. It
 * is a breadth-first search over node names. {@link Neighbours} uses it to warn of a topology that does not connect all
 * members.
 */
final class Reachability {

    private final CheckedTopology topology;
    private final String self;
    private final List<String> members;
    private final Set<String> deadEnds;

    /** @param deadEnds the peers that pass nothing on */
    Reachability(CheckedTopology topology, String self, List<String> peers, Set<String> deadEnds) {
        this.deadEnds = deadEnds;
        this.topology = topology;
        this.self = self;
        this.members = new ArrayList<>(peers);
        members.add(self);
        members.sort(null);
    }

    /** Returns the names of the members to which no path leads from this node, sorted. */
    Set<String> unreached() {
        Set<String> unreached = new TreeSet<>(members);
        unreached.remove(self);
        Deque<String> toVisit = new ArrayDeque<>(List.of(self));
        while (!toVisit.isEmpty() && !unreached.isEmpty()) {
            for (String neighbour : neighbours(toVisit.remove())) {
                if (unreached.remove(neighbour) && !deadEnds.contains(neighbour)) {
                    toVisit.add(neighbour);
                }
            }
        }
        return unreached;
    }

    private List<String> neighbours(String member) {
        List<String> peers = new ArrayList<>(members);
        peers.remove(member);
        return topology.neighbours(member, peers);
    }
}
