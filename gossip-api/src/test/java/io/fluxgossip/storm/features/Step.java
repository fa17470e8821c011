package io.fluxgossip.storm.features;

import java.util.List;
import java.util.stream.IntStream;

/**
 * One action of a plan. A step that does not apply, such as a write on a node that is down, does nothing, so each
 * subset of the steps is a plan as well.
 *
 * @param node number of the member, or 0 for the observer
 * @param target number of a key or of another node; for a partition, a bit for each node on one side
 * @param amount milliseconds if the action takes a time, and kB/s for a line; otherwise it selects a variant
 */
record Step(Action action, int node, int target, int amount) {

    /** Number of bits that assign nodes to the sides of a partition. Further nodes share them. */
    static final int SIDE_BITS = 29;

    /** What a step does, with its relative frequency and the features that it needs. */
    enum Action {
        WAIT(0),
        PUT(10, Feature.VALUES),
        PUT_EXPIRING(5, Feature.VALUES, Feature.LIFETIMES),
        PUT_OWNED(5, Feature.VALUES, Feature.OWNERS),
        PUT_IF(4, Feature.VALUES, Feature.CONDITIONS),
        REMOVE(5, Feature.VALUES),
        COUNT(14, Feature.COUNTERS),
        WRITE_SET(12, Feature.SETS),
        WRITE_SIBLINGS(10, Feature.SIBLINGS),
        WRITE_MERGED(10, Feature.MERGE_FUNCTION),
        WRITE_STEP(12, Feature.ORDERED),
        PUBLISH(10, Feature.EVENTS),
        SUBSCRIBE(3, Feature.EVENTS),
        WRITE_ROW(0),
        TOGGLE_CANDIDATE(0),
        /** Waits for acknowledgements of the latest write. */
        CONFIRM(0, Feature.ACKS),
        /** Waits on this node for the latest write. */
        AWAIT(0, Feature.AWAIT),
        CONVERGED(3, Feature.VALUES, Feature.CONVERGED),
        OPEN_TOPICS(1, Feature.SOME_MEMBERS),
        SWITCH_MODE(2, Feature.MODES),

        PARTITION(2, Feature.PARTITIONS),
        CUT_PAIR(3, Feature.CUT_PAIRS),
        CUT_ONE_WAY(2, Feature.ONE_WAY_CUTS),
        LOSS(2, Feature.LOSS),
        HEAL(4),
        PAUSE(3, Feature.PAUSES),
        CRASH(3, Feature.CRASHES),
        LEAVE(3, Feature.LEAVES),
        START(7),
        SET_CLOCK(2, Feature.CLOCKS),
        SET_DISK(3, Feature.DURABLE, Feature.DISK_FAULTS),
        OPEN_ROOM(10, Feature.ROOMS),
        WRITE_ROOM(10, Feature.ROOMS),
        CLOSE_ROOM(4, Feature.ROOMS),
        SWITCH_ROOM(2, Feature.ROOMS),
        LIMIT_LINE(5, Feature.THIN_LINES),
        BURST(6, Feature.THIN_LINES),
        REOPEN_EVENTS(2, Feature.MANY_EVENTS),
        WRITE_FOR_READERS(0, Feature.MANY_READERS),
        SWITCH_FOR_READERS(0, Feature.MANY_READERS),
        WRITE_GROUPS(0, Feature.UNREACHABLE_PAIRS);

        final int weight;

        @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
        final List<Feature> needs;

        Action(int weight, Feature... needs) {
            this.weight = weight;
            this.needs = List.of(needs);
        }
    }

    static Step waiting(int millis) {
        return new Step(Action.WAIT, 0, 0, millis);
    }

    static String nameOf(int node) {
        return node == 0 ? "o1" : "n" + node;
    }

    boolean isOnFirstSide(int number) {
        return ((target >> (number % SIDE_BITS)) & 1) == 1;
    }

    /** Whether a cut drops messages without an error. */
    boolean isSilent() {
        return amount % 3 == 0;
    }

    private String silence() {
        return isSilent() ? " silently" : "";
    }

    @Override
    public String toString() {
        return switch (action) {
            case WAIT -> "WAIT " + amount + " ms";
            case HEAL -> "HEAL";
            case PARTITION ->
                "PARTITION "
                        + IntStream.range(0, SIDE_BITS)
                                .filter(this::isOnFirstSide)
                                .mapToObj(Step::nameOf)
                                .toList() + silence();
            case CUT_PAIR, CUT_ONE_WAY -> action + " " + nameOf(node) + " " + nameOf(target) + silence();
            case PAUSE, SET_CLOCK -> action + " " + nameOf(node) + " " + amount + " ms";
            case CRASH, LEAVE, START, OPEN_TOPICS, TOGGLE_CANDIDATE -> action + " " + nameOf(node);
            default -> action + " " + nameOf(node) + " (" + target + ", " + amount + ")";
        };
    }
}
