package io.fluxgossip.model;

import io.fluxgossip.model.internal.Names;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Identifies one run of a node: its name, and a generation that is higher at every start.
 *
 * <p>A node that restarts under its old name is another origin: what the earlier run wrote stays as it was, and no
 * counter has to survive the crash. Ordered by name, then generation.
 *
 * <p>A run may begin to write a new history, when what it wrote before is dated too far in the future, or others hold
 * writes in its name that it never made. The new one is another origin as well.
 *
 * @param name 1 to {@value #MAX_NAME_BYTES} bytes of UTF-8
 * @param generation not negative; milliseconds since the epoch, or more if the node was started twice in one; in the
 *     upper 16 bits, how many histories this run has begun before; 0 if the node was never started
 */
public record NodeId(String name, long generation) implements Comparable<NodeId> {

    /** The longest name, in bytes of UTF-8. */
    public static final int MAX_NAME_BYTES = 255;

    /** The bits of a generation that tell starts apart; those above count the histories of one run. */
    private static final int HISTORY_SHIFT = 48;

    public NodeId {
        Objects.requireNonNull(name, "name");
        int bytes = Names.bytes(name);
        if (bytes == 0 || bytes > MAX_NAME_BYTES) {
            throw new IllegalArgumentException(
                    "a node name must have 1 to " + MAX_NAME_BYTES + " bytes of UTF-8, this one has " + bytes);
        }
        if (generation < 0) {
            throw new IllegalArgumentException("generation must not be negative, was " + generation);
        }
    }

    /**
     * Returns the origin of the next history of this run.
     *
     * @throws IllegalStateException if it has begun 32,768 histories
     */
    public NodeId nextHistory() {
        if (generation >> HISTORY_SHIFT == Long.MAX_VALUE >> HISTORY_SHIFT) {
            throw new IllegalStateException(this + " has begun 32768 histories; only a restart can begin another");
        }
        return new NodeId(name, generation + (1L << HISTORY_SHIFT));
    }

    /** Returns the ID that this run has as a member, whichever of its histories this origin names. */
    public NodeId life() {
        long start = generation & (1L << HISTORY_SHIFT) - 1;
        return start == generation ? this : new NodeId(name, start);
    }

    @Override
    public int compareTo(NodeId other) {
        int byName = name.compareTo(other.name);
        return byName != 0 ? byName : Long.compare(generation, other.generation);
    }

    /** Written out, since each message needs it several times: that of a record is slow until it is compiled. */
    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof NodeId node && generation == node.generation && name.equals(node.name));
    }

    @Override
    public int hashCode() {
        return 31 * name.hashCode() + Long.hashCode(generation);
    }

    /** The name and the generation, as {@code name@generation}. */
    @Override
    public String toString() {
        return name + "@" + generation;
    }
}
