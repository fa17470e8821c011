package io.fluxgossip.model;

import java.util.List;
import java.util.Map;

/**
 * A graph of members, along whose edges updates travel. All nodes that know the same members compute the same
 * graph. The methods below number members by the order of their names.
 */
@FunctionalInterface
public interface Topology {

    /**
     * The neighbours of {@code self}.
     *
     * @param peers the names of all other members, in ascending order
     * @return some of {@code peers}; other names are ignored. If this method throws, or returns null or a list with
     *     null, updates go to all peers
     */
    List<String> neighbours(String self, List<String> peers);

    /**
     * Whether every member can reach all others in this graph, for any list of members. If not, each node checks that
     * itself, and logs which members it cannot reach.
     */
    default boolean connectsAll() {
        return false;
    }

    /**
     * Returns the graph with this name: {@code full}, {@code ring}, {@code line}, {@code grid}, {@code star}, {@code
     * tree4} or {@code random5}.
     *
     * @throws IllegalArgumentException if the name is none of these
     */
    static Topology parse(String text) {
        return Topologies.parse(text);
    }

    /** Connects each member with all others. */
    static Topology full() {
        return Topologies.Shape.FULL;
    }

    /** Connects each member with the previous and the next one, and the last with the first. */
    static Topology ring() {
        return Topologies.Shape.RING;
    }

    /** Connects each member with the previous and the next one. */
    static Topology line() {
        return Topologies.Shape.LINE;
    }

    /**
     * Arranges the members in rows of a square, and connects each with those left, right, above and below. The last row
     * may be shorter.
     */
    static Topology grid() {
        return Topologies.Shape.GRID;
    }

    /**
     * Connects each member with its parent and its children.
     *
     * @param arity number of children, 1 or more
     */
    static Topology tree(int arity) {
        if (arity < 1) {
            throw new IllegalArgumentException("a tree must have 1 child per node or more, was " + arity);
        }
        return new Topologies.Tree(arity);
    }

    /** Connects the first member with all others. */
    static Topology star() {
        return Topologies.Shape.STAR;
    }

    /**
     * Connects each member with the same number of random others. The graph is connected, and its diameter grows with
     * the logarithm of the number of members. It depends only on the list of members.
     *
     * @param degree number of neighbours, 2 or more. If there are no more members than that, all are connected with
     *     each other. A member can have one neighbour less if the degree and the number of members are odd, or if a
     *     pair is drawn twice
     */
    static Topology randomRegular(int degree) {
        if (degree < 2) {
            throw new IllegalArgumentException("a degree must be 2 or more, was " + degree);
        }
        return new Topologies.RandomRegular(degree);
    }

    /**
     * Returns a fixed graph. A member that is not in it has no neighbours, and receives updates by exchanges with any
     * member.
     *
     * @param neighbours names of members, each with the names to which it pushes
     */
    static Topology of(Map<String, List<String>> neighbours) {
        return new Topologies.StaticTopology(neighbours);
    }
}
