package io.fluxgossip.protocol.message;

import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;

/**
 * A stretch of one origin's history: <i>these are all entries of {@code origin} in {@code (after, upTo]} that still
 * count</i>.
 *
 * <p>What is missing in between was overwritten or deleted later. So a batch, a conflated update, a repair and the full
 * state (with {@code after = 0}) are one type, and a prefix of a run is a run.
 *
 * @param after timestamp, exclusive; 0 is the beginning of history
 * @param upTo timestamp, inclusive; at least {@code after}
 * @param entries in version order, each of {@code origin} and within {@code (after, upTo]}
 * @param deleted deletes whose keys are not kept any more, in the order of their timestamps, within the same stretch
 * @param gcWatermark deletes up to this timestamp may be missing, since they may have been forgotten; 0 if none is
 * @param oversized timestamps of entries that are left out, since the node that is told takes no messages as large as
 *     they are; in order, within the same stretch
 */
public record Run(
        NodeId origin,
        long after,
        long upTo,
        List<Entry> entries,
        List<DormantTombstone> deleted,
        long gcWatermark,
        List<Long> oversized) {

    public Run {
        Objects.requireNonNull(origin, "origin");
        entries = List.copyOf(entries);
        deleted = List.copyOf(deleted);
        oversized = List.copyOf(oversized);
        if (after < 0 || upTo < after) {
            throw new IllegalArgumentException("a run must have 0 <= after <= upTo, was (" + after + ", " + upTo + "]");
        }
        if (gcWatermark < 0) {
            throw new IllegalArgumentException("gcWatermark must be 0 or more, was " + gcWatermark);
        }
        long last = after;
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            if (!entry.origin().equals(origin) || entry.timestamp() <= last || entry.timestamp() > upTo) {
                throw new IllegalArgumentException("entry " + entry.version() + " cannot follow " + last
                        + " in the run (" + after + ", " + upTo + "] of " + origin);
            }
            last = entry.timestamp();
        }
        last = after;
        for (int i = 0; i < deleted.size(); i++) {
            DormantTombstone tombstone = deleted.get(i);
            if (tombstone.timestamp() <= last || tombstone.timestamp() > upTo) {
                throw new IllegalArgumentException("a delete at " + tombstone.timestamp() + " cannot follow " + last
                        + " in the run (" + after + ", " + upTo + "] of " + origin);
            }
            last = tombstone.timestamp();
        }
        last = after;
        for (int i = 0; i < oversized.size(); i++) {
            long timestamp = oversized.get(i);
            if (timestamp <= last || timestamp > upTo) {
                throw new IllegalArgumentException("an entry at " + timestamp + " cannot follow " + last
                        + " in the run (" + after + ", " + upTo + "] of " + origin);
            }
            last = timestamp;
        }
    }

    /** One from which nothing is left out. */
    public Run(
            NodeId origin,
            long after,
            long upTo,
            List<Entry> entries,
            List<DormantTombstone> deleted,
            long gcWatermark) {
        this(origin, after, upTo, entries, deleted, gcWatermark, List.of());
    }

    /** The same, and all keys are known. */
    public Run(NodeId origin, long after, long upTo, List<Entry> entries) {
        this(origin, after, upTo, entries, List.of(), 0);
    }

    /**
     * Tells who still holds a write that it was deleted, by a delete that is forgotten: the write itself stands in the
     * place of the delete.
     *
     * @param gcWatermark not lower than the timestamp of the write
     */
    public static Run end(NodeId origin, DormantTombstone write, long gcWatermark) {
        long timestamp = write.timestamp();
        return new Run(origin, timestamp - 1, timestamp, List.of(), List.of(write), gcWatermark);
    }

    /** Returns whether this segment reports the {@linkplain #end end} of a write. */
    public boolean isEnd() {
        return !deleted.isEmpty() && deleted.get(0).timestamp() <= gcWatermark;
    }

    /** Returns the same segment without its GC watermark. */
    public Run alone() {
        return new Run(origin, after, upTo, entries, deleted, 0, oversized);
    }

    /** Returns whether this segment contains no write that still counts. */
    public boolean isEmpty() {
        return entries.isEmpty() && deleted.isEmpty() && oversized.isEmpty();
    }

    /** As held from this moment on: see {@link Entry#heldAt}. */
    Run heldAt(long nowMillis) {
        return withLeases(entry -> entry.heldAt(nowMillis));
    }

    /** Returns this segment as a message contains it at this moment: see {@link Entry#toldAt}. */
    Run toldAt(long nowMillis) {
        return withLeases(entry -> entry.toldAt(nowMillis));
    }

    /** As held by a node that takes the origin to be gone: it hides what that owned. */
    public Run orphaned() {
        return withLeases(entry -> entry.isOwned() ? entry.orphaned(true) : entry);
    }

    private Run withLeases(UnaryOperator<Entry> dated) {
        return hasLeases()
                ? new Run(origin, after, upTo, entries.stream().map(dated).toList(), deleted, gcWatermark, oversized)
                : this;
    }

    /** Whether a value among the entries has a time to live. */
    public boolean hasLeases() {
        for (int i = 0; i < entries.size(); i++) {
            if (entries.get(i).expires()) {
                return true;
            }
        }
        return false;
    }

    /** Origin and range without the entries: for messages. */
    public String range() {
        return origin + " (" + after + ", " + upTo + "]";
    }
}
