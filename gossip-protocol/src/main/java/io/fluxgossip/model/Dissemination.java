package io.fluxgossip.model;

import io.fluxgossip.model.internal.Durations;
import java.time.Duration;
import java.util.Objects;

/** Selects the peers to which a node pushes an update of a topic in sync mode. */
public sealed interface Dissemination {

    /**
     * Reads what {@code toString} writes, and shorter forms: {@code auto}, {@code direct}, {@code flood(ring)}, {@code
     * tree}, {@code tree(random5,500ms)}, {@code rumor(3,200ms,useless:2)}.
     *
     * @throws IllegalArgumentException saying what is wrong
     */
    static Dissemination parse(String text) {
        return DisseminationParser.dissemination(text);
    }

    /** To all neighbours but the one it came from. Reaches everyone as long as the graph is connected. */
    static Dissemination flood(Topology topology) {
        return new Flood(topology);
    }

    /** From the node that wrote to all others, and no further: the least messages, and the least latency. */
    static Dissemination direct() {
        return new Direct();
    }

    /** The writer pushes to all members: see {@link #direct()}. */
    record Direct() implements Dissemination {

        @Override
        public String toString() {
            return "direct";
        }
    }

    /** Each node pushes to its neighbours in a graph: see {@link #flood(Topology)}. */
    record Flood(Topology topology) implements Dissemination {
        public Flood {
            Objects.requireNonNull(topology, "topology");
        }

        @Override
        public String toString() {
            return "flood(" + topology + ")";
        }
    }

    /** An epidemic with a fanout of 3 and a round every 200 ms, that stops after two useless rounds in a row. */
    static Dissemination rumor() {
        return new Rumor(3, Duration.ofMillis(200), Stop.useless(2));
    }

    /**
     * Rumor mongering (Demers et al., <i>Epidemic Algorithms for Replicated Database Maintenance</i>, PODC 1987): a
     * node that has received an update sends it to random peers, round after round, until a rule ends that. Some peers
     * may receive nothing; exchanges send them the update later.
     *
     * @param fanout peers to which the update is sent in a round, 1 or more
     * @param interval between rounds, 1 ms or more
     */
    static Dissemination rumor(int fanout, Duration interval, Stop stop) {
        return new Rumor(fanout, interval, stop);
    }

    /** Each node pushes to random peers: see {@link #rumor(int, Duration, Stop)}. */
    record Rumor(int fanout, Duration interval, Stop stop) implements Dissemination {
        public Rumor {
            if (fanout < 1) {
                throw new IllegalArgumentException("fanout must be 1 or more, was " + fanout);
            }
            interval = Durations.bounded(interval);
            if (interval.toMillis() < 1) {
                throw new IllegalArgumentException("interval must be at least 1 ms, was " + interval);
            }
            Objects.requireNonNull(stop, "stop");
        }

        @Override
        public String toString() {
            return "rumor(" + fanout + "," + interval.toMillis() + "ms," + stop + ")";
        }
    }

    /** A push tree over a random graph in which everyone has five neighbours; a graft after half a second or more. */
    static Dissemination tree() {
        return tree(Topology.randomRegular(5));
    }

    /** A push tree over this graph; a graft after half a second or more. */
    static Dissemination tree(Topology overlay) {
        return new Tree(overlay, Duration.ofMillis(500));
    }

    /**
     * A push tree (Plumtree: Leitao, Pereira and Rodrigues, <i>Epidemic Broadcast Trees</i>, SRDS 2007). Updates flow
     * along a tree that duplicates have pruned out of the overlay; on its other edges they are only announced, and who
     * misses one that was announced pulls it and grafts that edge onto the tree.
     *
     * @param graftAfter how long an announced update may take to come along the tree; 1 ms or more. Where updates are
     *     seen to come later than that, they are given longer, 5 s at most
     */
    record Tree(Topology overlay, Duration graftAfter) implements Dissemination {
        public Tree {
            Objects.requireNonNull(overlay, "overlay");
            graftAfter = Durations.bounded(graftAfter);
            if (graftAfter.toMillis() < 1) {
                throw new IllegalArgumentException("graftAfter must be at least 1 ms, was " + graftAfter);
            }
        }

        @Override
        public String toString() {
            return "tree(" + overlay + "," + graftAfter.toMillis() + "ms)";
        }
    }

    /**
     * {@link #direct()} among up to {@value Auto#SMALL} nodes, {@link #tree()} among more, and where nodes keep too few
     * connections to reach all others. If the topic has a topology, updates are flooded along that instead. Otherwise,
     * if all nodes have a zone, they are pushed directly within the writer's zone, and through one member into each
     * other.
     */
    static Dissemination auto() {
        return new Auto();
    }

    /** Chooses by the size of the cluster: see {@link #auto()}. */
    record Auto() implements Dissemination {

        /** Largest number of nodes for which the writer sends its updates to all others itself. */
        public static final int SMALL = 32;

        @Override
        public String toString() {
            return "auto";
        }
    }

    /** The rule by which a node stops pushing a rumor. */
    sealed interface Stop {

        /** Reads {@code never}, {@code sends:8}, {@code useless:2} or {@code coin:4}. */
        static Stop parse(String text) {
            return DisseminationParser.stop(text);
        }

        /** Never ends; for experiments. */
        static Stop never() {
            return new Never();
        }

        /** Ends after the update was sent {@code times} times. */
        static Stop sends(int times) {
            return new Sends(times);
        }

        /** Ends after {@code rounds} rounds in a row in which all receivers had the update already. */
        static Stop useless(int rounds) {
            return new Useless(rounds);
        }

        /** After each round with the chance 1 / {@code k}. */
        static Stop coin(int k) {
            return new Coin(k);
        }

        /** Pushes go on: see {@link #never()}. */
        record Never() implements Stop {

            @Override
            public String toString() {
                return "never";
            }
        }

        /** Stops after a number of pushes: see {@link #sends(int)}. */
        record Sends(int times) implements Stop {
            public Sends {
                positive("times", times);
            }

            @Override
            public String toString() {
                return "sends:" + times;
            }
        }

        /** Stops after a number of rounds in which all peers knew the update: see {@link #useless(int)}. */
        record Useless(int rounds) implements Stop {
            public Useless {
                positive("rounds", rounds);
            }

            @Override
            public String toString() {
                return "useless:" + rounds;
            }
        }

        /** Stops at random after a round: see {@link #coin(int)}. */
        record Coin(int k) implements Stop {
            public Coin {
                positive("k", k);
            }

            @Override
            public String toString() {
                return "coin:" + k;
            }
        }

        private static void positive(String what, int value) {
            if (value < 1) {
                throw new IllegalArgumentException(what + " must be 1 or more, was " + value);
            }
        }
    }
}
