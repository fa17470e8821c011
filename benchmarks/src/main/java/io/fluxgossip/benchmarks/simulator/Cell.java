package io.fluxgossip.benchmarks.simulator;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Segment;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * The initial difference between two nodes: one row of the {@link Matrix}.
 *
 * @param origins the number of writers; both nodes know all of them, unless all keys are missing
 * @param keys the number of current entries; a key has 9 bytes and a value 64
 * @param missing the number of the newest entries that are missing; {@code keys} for all
 * @param overlap which of the nodes lack them
 */
public record Cell(int origins, int keys, int missing, Overlap overlap) {

    /** Timestamp of the first write. It is a day before simulated time begins, so all writes lie in the past. */
    private static final long FIRST_WRITE = 1_767_139_200_000L << Version.COUNTER_BITS;

    private static final Bytes VALUE = Bytes.utf8("v".repeat(64));

    /** Which of the two nodes lack entries. */
    public enum Overlap {
        /** The first node holds all entries. */
        ONE_SIDE,
        /** Each node lacks the missing entries of half of the origins, which the other node holds. */
        BOTH_SIDES
    }

    public static List<Cell> all() {
        return Stream.of(few(), of(100_000)).flatMap(List::stream).toList();
    }

    public static List<Cell> few() {
        return of(100);
    }

    private static List<Cell> of(int keys) {
        List<Cell> cells = new ArrayList<>();
        for (int origins : keys > 100 ? new int[] {3, 100, 1_000} : new int[] {3, 100}) {
            cells.add(new Cell(origins, keys, 0, Overlap.ONE_SIDE));
            for (int missing : keys > 100 ? new int[] {1, 100, keys} : new int[] {1, keys}) {
                for (Overlap overlap : Overlap.values()) {
                    cells.add(new Cell(origins, keys, missing, overlap));
                }
            }
        }
        return cells;
    }

    /** Returns the entries of the first node. */
    Delta first() {
        return held(origin -> overlap == Overlap.ONE_SIDE || origin % 2 == 0);
    }

    /** Returns the entries of the second node. */
    Delta second() {
        return held(origin -> overlap == Overlap.BOTH_SIDES && origin % 2 == 1);
    }

    /** Returns all entries of the selected origins, and those of the other origins without the missing ones. */
    private Delta held(IntPredicate inFull) {
        List<Segment> segments = new ArrayList<>();
        for (int origin = 0; origin < origins; origin++) {
            Segment segment = segment(origin, inFull.test(origin) ? keys : keys - missing);
            if (segment.upTo() > 0) {
                segments.add(segment);
            }
        }
        return new Delta(segments);
    }

    /**
     * Returns the history of one origin, up to the key {@code below}. Each origin begins with a superseded write, and
     * then the origins write the keys in rotation. The history is empty if {@code below} is 0.
     */
    private Segment segment(int origin, int below) {
        NodeId id = new NodeId(String.format("origin-%04d", origin), 1);
        List<Entry> entries = new ArrayList<>();
        long last = below > 0 ? timestamp(origin - origins) : 0;
        for (int key = origin; key < below; key += origins) {
            last = timestamp(key);
            entries.add(new Entry(Bytes.utf8(String.format("key%06d", key)), VALUE, new Version(last, id)));
        }
        return new Segment(id, 0, last, entries);
    }

    private static long timestamp(int write) {
        return FIRST_WRITE + ((long) write << Version.COUNTER_BITS);
    }
}
