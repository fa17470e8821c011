package io.fluxgossip.protocol.store;

import io.fluxgossip.protocol.message.DormantTombstone;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.store.Capacity.Need;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;

/**
 * The waiting segments of one origin. Writes that later ones have superseded stay for a while, since they lead to
 * earlier states, which may be complete sooner. When they may take too much room, only the last write of each key is
 * kept.
 *
 * <p>There is no index of keys, which would take half as much heap as the entries. The segments of one <i>pass</i> have
 * the same horizon and contain each key once, so only the others can be superseded or supersede.
 */
final class Stage {

    /** Estimated heap of a segment without its writes. */
    private static final long SEGMENT_BYTES = 200;

    /** Superseded writes may take this much, plus the bytes of the others divided by {@link #SLACK_DIVISOR}. */
    private static final long SLACK_BYTES = 512 << 10;

    private static final int SLACK_DIVISOR = 8;

    private final Function<Segment, Need> sizeOfWrites;

    /** The segments by their beginning. */
    private final NavigableMap<Long, List<Segment>> segments = new TreeMap<>();

    /** The ranges that the segments cover, by their beginning. They neither touch nor overlap. */
    private final NavigableMap<Long, Long> ranges = new TreeMap<>();

    private long bytes;
    private long lastHorizon;
    private long lastStep;

    // The horizon of the first segment, and the size of the writes that have arrived with this horizon.
    private long passHorizon;
    private Need passSize = Need.NONE;

    /** The size of the writes that were left when the superseded ones were last removed. */
    private Need compactedSize = Need.NONE;

    Stage(Function<Segment, Need> sizeOfWrites) {
        this.sizeOfWrites = sizeOfWrites;
    }

    /** Returns the estimated heap of all segments. */
    long bytes() {
        return bytes;
    }

    /** Returns a lower bound for the room that the segments need once they are merged. */
    Need mergedSize() {
        return passSize.heapBytes() > compactedSize.heapBytes() ? passSize : compactedSize;
    }

    /** Returns the end of the last step that a segment has named. */
    long lastStep() {
        return lastStep;
    }

    boolean isEmpty() {
        return segments.isEmpty();
    }

    /** Returns how far the segments continue a history without a gap. */
    private long endAfter(long from) {
        Map.Entry<Long, Long> range = ranges.floorEntry(from);
        return range == null ? from : Math.max(from, range.getValue());
    }

    /**
     * Returns how far the segments and the merged ranges together continue a history without a gap.
     *
     * @param merged returns how far the merged ranges continue the history after a timestamp
     */
    long end(LongUnaryOperator merged) {
        long end = merged.applyAsLong(0);
        while (endAfter(end) > end) {
            end = merged.applyAsLong(endAfter(end));
        }
        return end;
    }

    boolean covers(Segment segment) {
        return endAfter(segment.after()) >= segment.upTo();
    }

    /** A segment whose range is covered is still of use if it leads to an earlier state. */
    void add(Segment segment) {
        if (covers(segment) && segment.horizon() >= lastHorizon) {
            return;
        }
        addAndKeepAll(segment);
        compactIfWasteful();
    }

    /** Keeps each write, also one that another segment of its range has left out as superseded. */
    void addAndKeepAll(Segment segment) {
        if (segment.horizon() != passHorizon && (isEmpty() || segment.after() <= segments.firstKey())) {
            passHorizon = segment.horizon();
            passSize = Need.NONE;
        }
        Need size = insert(segment);
        if (segment.horizon() == passHorizon) {
            passSize = passSize.plus(size);
        }
    }

    private void compactIfWasteful() {
        long neededBytes = mergedSize().heapBytes();
        if (bytes > neededBytes + neededBytes / SLACK_DIVISOR + SLACK_BYTES + ranges.size() * SEGMENT_BYTES) {
            compact();
        }
    }

    /** Returns the size of the writes. */
    private Need insert(Segment segment) {
        segments.computeIfAbsent(segment.after(), _ -> new ArrayList<>(1)).add(segment);
        lastHorizon = Math.max(lastHorizon, segment.horizon());
        lastStep = Math.max(lastStep, segment.lastStep());
        Map.Entry<Long, Long> before = ranges.floorEntry(segment.after());
        long start = before != null && before.getValue() >= segment.after() ? before.getKey() : segment.after();
        long end = endAfter(segment.upTo());
        ranges.subMap(start, true, end, true).clear();
        ranges.put(start, end);
        Need size = sizeOfWrites.apply(segment);
        bytes += SEGMENT_BYTES + size.heapBytes();
        return size;
    }

    /** Removes the superseded writes, and joins small segments. Afterwards the segments lead only to the last state. */
    private void compact() {
        Map<Long, Long> lastWrites = lastWritesOfRepeatedKeys();
        List<Segment> joined = JoinedSegments.of(
                takeAll(),
                lastHorizon,
                lastStep,
                (keyHash, timestamp) -> timestamp >= lastWrites.getOrDefault(keyHash, 0L));
        for (Segment segment : joined) {
            compactedSize = compactedSize.plus(insert(segment));
        }
    }

    /** Returns the last timestamp of each key that has more than one write, by the hash of the key. */
    private Map<Long, Long> lastWritesOfRepeatedKeys() {
        long[] keyHashes =
                writes().mapToLong(DormantTombstone::keyHash).sorted().toArray();
        Map<Long, Long> lastWrites = new HashMap<>();
        for (int i = 1; i < keyHashes.length; i++) {
            if (keyHashes[i] == keyHashes[i - 1]) {
                lastWrites.put(keyHashes[i], 0L);
            }
        }
        writes().forEach(write ->
                lastWrites.computeIfPresent(write.keyHash(), (_, last) -> Math.max(last, write.timestamp())));
        return lastWrites;
    }

    /** Returns the hash of the key and the timestamp of each write. */
    private Stream<DormantTombstone> writes() {
        return segmentsUpTo(Long.MAX_VALUE)
                .flatMap(segment -> Stream.concat(
                        segment.entries().stream()
                                .map(entry -> new DormantTombstone(entry.key().longHash(), entry.timestamp())),
                        segment.deleted().stream()));
    }

    /** Returns the segments that begin at or before a timestamp, in the order of their beginnings. */
    private Stream<Segment> segmentsUpTo(long after) {
        return segments.headMap(after, true).values().stream().flatMap(List::stream);
    }

    /**
     * Removes and returns the segments that lead from the merged history to the latest state that they can reach.
     *
     * @param merged see {@link #end}
     */
    List<Segment> takeWhole(LongUnaryOperator merged) {
        long end = end(merged);
        if (segmentsUpTo(merged.applyAsLong(0)).allMatch(first -> first.horizon() > end)) {
            return List.of();
        }
        List<Segment> near = segmentsUpTo(end).toList();
        long upTo = wholeUpTo(near, merged);
        near.stream().filter(segment -> segment.upTo() <= upTo).forEach(this::remove);
        dropRangesUpTo(upTo);
        return near.stream().filter(segment -> segment.horizon() <= upTo).toList();
    }

    /**
     * A segment that was read from a later state than is reached does not count. Without it, the rest may reach less.
     */
    private static long wholeUpTo(List<Segment> sorted, LongUnaryOperator merged) {
        long whole = Long.MAX_VALUE;
        while (true) {
            long reached = merged.applyAsLong(0);
            for (Segment segment : sorted) {
                if (segment.after() <= reached && segment.horizon() <= whole) {
                    reached = Math.max(reached, merged.applyAsLong(segment.upTo()));
                }
            }
            if (reached == whole) {
                return whole;
            }
            whole = reached;
        }
    }

    /** The first range then begins with the first segment that is left. */
    private void dropRangesUpTo(long merged) {
        long end = endAfter(merged);
        ranges.headMap(merged, true).clear();
        if (end > merged) {
            ranges.put(segments.firstKey(), end);
        }
    }

    private void remove(Segment segment) {
        List<Segment> alike = Objects.requireNonNull(segments.get(segment.after()));
        alike.remove(segment);
        if (alike.isEmpty()) {
            segments.remove(segment.after());
        }
        Need size = sizeOfWrites.apply(segment);
        bytes -= SEGMENT_BYTES + size.heapBytes();
        compactedSize = compactedSize.minus(size);
        if (segment.horizon() == passHorizon) {
            passSize = passSize.minus(size);
        }
    }

    /** Removes and returns all segments, in the order of their beginnings. */
    List<Segment> takeAll() {
        List<Segment> all = segmentsUpTo(Long.MAX_VALUE).toList();
        segments.clear();
        ranges.clear();
        bytes = 0;
        passHorizon = 0;
        passSize = Need.NONE;
        compactedSize = Need.NONE;
        return all;
    }
}
