package io.fluxgossip.protocol.membership;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.internal.Hashing;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;

/**
 * A random graph of members in which a join or a departure changes only the edges of that member. Each member has a
 * place on several rings that depends on its name alone, and is connected with the two members next to it on each ring
 * (Law and Siu, <i>Distributed Construction of Random Expander Networks</i>, INFOCOM 2003). So the graph is connected,
 * its diameter grows with the logarithm of its size, and all nodes that know the same members compute the same edges.
 */
public final class HashRings {

    /** The number of the ring on which only half of the members have a place. It provides odd degrees. */
    private static final int HALF_RING = -1;

    private HashRings() {}

    /**
     * Returns the neighbours of a node in ascending order.
     *
     * @param members the members in ascending order, with or without the node
     * @param degree the mean number of neighbours, 2 or more. Members of a smaller cluster are all connected
     */
    public static List<NodeId> neighbours(NodeId node, List<NodeId> members, int degree) {
        List<NodeId> others = Collections.binarySearch(members, node) < 0
                ? members
                : members.stream().filter(member -> !member.equals(node)).toList();
        if (others.size() <= degree) {
            return others;
        }
        long own = Hashing.hash(node.name());
        long[] hashes = new long[others.size()];
        Arrays.setAll(hashes, i -> Hashing.hash(others.get(i).name()));
        BitSet neighbours = new BitSet();
        for (int ring = degree % 2 == 1 ? HALF_RING : 0; ring < degree / 2; ring++) {
            if (isOn(ring, own)) {
                markNearest(ring, own, hashes, neighbours);
            }
        }
        return neighbours.stream().mapToObj(others::get).toList();
    }

    private static boolean isOn(int ring, long hash) {
        return ring != HALF_RING || hash % 2 == 0;
    }

    /** Marks the indexes of the hashes that follow and precede {@code own} on a ring. */
    private static void markNearest(int ring, long own, long[] hashes, BitSet marks) {
        long salt = Hashing.mix(ring);
        long ownPlace = Hashing.mix(own ^ salt);
        int next = -1;
        int previous = -1;
        long shortest = -1;
        long longest = 0;
        for (int i = 0; i < hashes.length; i++) {
            if (isOn(ring, hashes[i])) {
                long distance = Hashing.mix(hashes[i] ^ salt) - ownPlace;
                if (Long.compareUnsigned(distance, shortest) <= 0) {
                    shortest = distance;
                    next = i;
                }
                if (Long.compareUnsigned(distance, longest) >= 0) {
                    longest = distance;
                    previous = i;
                }
            }
        }
        if (next >= 0) {
            marks.set(next);
            marks.set(previous);
        }
    }
}
