package io.fluxgossip.simulator.storm;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * The faults that a {@link MixedFaultStorm} can inject. Each seed draws a subset, and system properties can exclude any
 * of them.
 */
enum Fault {
    /** Messages are lost. */
    LOSS,
    /** Messages arrive twice. */
    DUPLICATION,
    /** Messages overtake each other. */
    REORDERING,
    /** The network is partitioned. */
    PARTITIONS,
    /** Single pairs of nodes are cut off from each other, in one or both directions. */
    CUTS,
    /** The latency to and from one node is multiplied. */
    SLOWNESS,
    /** Connections break, and can be opened again at once. */
    FLAPS,
    /** Nodes are paused. */
    PAUSES,
    /** Nodes read no pushes. */
    STALLS,
    /** Nodes crash, and some restart. */
    CRASHES,
    /** Nodes leave, and new ones join. */
    LEAVES,
    /** Clocks differ by up to 30 s, also between two runs of one node. */
    SKEW,
    /** Clocks are set by some seconds while nodes run. */
    STEPS,
    /** Clocks are set by hours while nodes run. */
    LEAPS,
    /** A node starts again with an earlier clock, and has a lower generation than before. */
    EARLIER_RUNS,
    /** Values have a time to live. */
    TIMES_TO_LIVE,
    /** Tombstones are purged after seconds. */
    SHORT_MEMORY,
    /** The tombstone limit is low, and differs between nodes. */
    FEW_TOMBSTONES,
    /** Some nodes have no room for all keys for a while. */
    FULL_TOPICS,
    /** Some nodes open a topic later than others, or never. */
    LATE_TOPICS,
    /** Nodes close topics, and open some of them again. */
    CLOSINGS,
    /** Topics are switched to other modes, on one node or in the whole cluster. */
    SWITCHES,
    /** In some runs, one step in four is a crash or a leave, usually followed by a start. */
    CHURN;

    private static final List<Fault> ALL = List.of(values());

    /** Returns the faults allowed by the comma-separated lists in {@code gossip.only} and {@code gossip.without}. */
    static Set<Fault> allowed() {
        String only = System.getProperty("gossip.only");
        String without = System.getProperty("gossip.without");
        Set<Fault> allowed = only == null ? EnumSet.allOf(Fault.class) : parse(only);
        allowed.removeAll(parse(without == null ? "" : without));
        return allowed;
    }

    private static Set<Fault> parse(String names) {
        Set<Fault> faults = EnumSet.noneOf(Fault.class);
        Arrays.stream(names.split(","))
                .filter(name -> !name.isBlank())
                .map(name -> valueOf(name.strip().toUpperCase(Locale.ROOT)))
                .forEach(faults::add);
        return faults;
    }

    static Fault any(SplittableRandom random) {
        return ALL.get(random.nextInt(ALL.size()));
    }

    /** Draws about half of the allowed faults. Whether one is drawn does not depend on which others are allowed. */
    static Set<Fault> draw(SplittableRandom random, Set<Fault> allowed) {
        Set<Fault> drawn = EnumSet.noneOf(Fault.class);
        for (Fault fault : ALL) {
            if (random.nextBoolean() && allowed.contains(fault)) {
                drawn.add(fault);
            }
        }
        return drawn;
    }
}
