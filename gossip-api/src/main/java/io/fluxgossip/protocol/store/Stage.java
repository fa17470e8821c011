package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Entry;
import io.fluxgossip.protocol.message.DormantTombstone;
import io.fluxgossip.protocol.message.Dropped;
import io.fluxgossip.protocol.message.Run;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The waiting segments of one origin. Writes that later ones have superseded stay for a while, since they lead to
 * earlier states, which may be complete sooner. When they take too much room, only the last write of each key is kept.
 */
final class Stage {

    /** Estimated heap of a segment without its writes, and of a write without its key and value. */
    private static final long OVERHEAD_BYTES = 200;

    /** Superseded writes may take this much, plus the bytes of the others divided by {@link #SLACK_DIVISOR}. */
    private static final long SLACK_BYTES = 512 << 10;

    private static final int SLACK_DIVISOR = 8;

    /** @param entry null for a dormant tombstone */
    private record Write(
            long keyHash, long timestamp, @Nullable Entry entry) {
        long bytes() {
            return OVERHEAD_BYTES + (entry == null ? 0 : entry.payloadBytes());
        }
    }

    /** The segments by their beginning. */
    private final NavigableMap<Long, List<Run>> segments = new TreeMap<>();

    /** The ranges that the segments cover, by their beginning. They neither touch nor overlap. */
    private final NavigableMap<Long, Long> ranges = new TreeMap<>();

    private final Map<Long, Write> lastWrites = new HashMap<>();
    private long lastWritesBytes;
    private long bytes;
    private long lastHorizon;

    long bytes() {
        return bytes;
    }

    /** Returns what the last writes of the keys would take of a heap budget once they are merged. */
    long mergedBytes(HeapBudget.Account heap) {
        int count = lastWrites.size();
        return count == 0 ? 0 : count * heap.estimateHeapBytes((int) (lastWritesBytes / count - OVERHEAD_BYTES));
    }

    boolean isEmpty() {
        return segments.isEmpty();
    }

    /** Returns how far the segments continue a history without a gap. */
    long endAfter(long from) {
        Map.Entry<Long, Long> range = ranges.floorEntry(from);
        return range == null ? from : Math.max(from, range.getValue());
    }

    boolean covers(Run segment) {
        return endAfter(segment.after()) >= segment.upTo();
    }

    /** A segment whose range is covered is still of use if it leads to an earlier state. */
    void add(Run segment) {
        if (covers(segment) && segment.horizon() >= lastHorizon) {
            return;
        }
        index(segment);
        if (bytes > lastWritesBytes + lastWritesBytes / SLACK_DIVISOR + SLACK_BYTES + ranges.size() * OVERHEAD_BYTES) {
            replaceAll(withoutSuperseded());
        }
    }

    private void index(Run segment) {
        segments.computeIfAbsent(segment.after(), _ -> new ArrayList<>(1)).add(segment);
        lastHorizon = Math.max(lastHorizon, segment.horizon());
        Map.Entry<Long, Long> before = ranges.floorEntry(segment.after());
        long start = before != null && before.getValue() >= segment.after() ? before.getKey() : segment.after();
        long end = endAfter(segment.upTo());
        ranges.subMap(start, true, end, true).clear();
        ranges.put(start, end);
        bytes += OVERHEAD_BYTES;
        writesOf(segment).forEach(this::index);
    }

    private static Stream<Write> writesOf(Run segment) {
        return Stream.concat(
                segment.entries().stream().map(entry -> new Write(entry.key().longHash(), entry.timestamp(), entry)),
                segment.deleted().stream().map(delete -> new Write(delete.keyHash(), delete.timestamp(), null)));
    }

    private void index(Write write) {
        bytes += write.bytes();
        Write last = lastWrites.get(write.keyHash);
        if (last == null || last.timestamp < write.timestamp) {
            lastWrites.put(write.keyHash, write);
            lastWritesBytes += write.bytes() - (last == null ? 0 : last.bytes());
        }
    }

    private void replaceAll(List<Run> next) {
        segments.clear();
        ranges.clear();
        lastWrites.clear();
        lastWritesBytes = 0;
        bytes = 0;
        next.forEach(this::index);
    }

    /** Returns one segment for each range. Together they lead only to the last state. */
    private List<Run> withoutSuperseded() {
        NavigableMap<Long, Write> writes = new TreeMap<>();
        lastWrites.values().forEach(write -> writes.put(write.timestamp, write));
        List<Run> joined = new ArrayList<>();
        ranges.forEach((after, upTo) -> {
            List<Run> parts = segments.subMap(after, true, upTo, true).values().stream()
                    .flatMap(List::stream)
                    .toList();
            List<Entry> entries = new ArrayList<>();
            List<DormantTombstone> deleted = new ArrayList<>();
            for (Write write : writes.subMap(after, false, upTo, true).values()) {
                if (write.entry == null) {
                    deleted.add(new DormantTombstone(write.keyHash, write.timestamp));
                } else {
                    entries.add(write.entry);
                }
            }
            joined.add(new Run(
                    segments.firstEntry().getValue().getFirst().origin(),
                    after,
                    upTo,
                    entries,
                    deleted,
                    parts.stream().mapToLong(Run::gcWatermark).max().orElseThrow(),
                    parts.stream()
                            .flatMap(part -> part.oversized().stream())
                            .distinct()
                            .sorted()
                            .toList(),
                    Collections.<Dropped>max(parts.stream().map(Run::dropped).toList()),
                    lastHorizon));
        });
        return joined;
    }

    /** Removes and returns the segments that lead from a merged history to the latest state that they can reach. */
    List<Run> takeWhole(long merged) {
        long end = endAfter(merged);
        if (segments.headMap(merged, true).values().stream()
                .flatMap(List::stream)
                .allMatch(first -> first.horizon() > end)) {
            return List.of();
        }
        List<Run> near = segments.headMap(end, true).values().stream()
                .flatMap(List::stream)
                .toList();
        long upTo = wholeUpTo(near, merged);
        near.stream().filter(segment -> segment.upTo() <= upTo).forEach(this::remove);
        dropRangesUpTo(upTo);
        return near.stream().filter(segment -> segment.horizon() <= upTo).toList();
    }

    /**
     * A segment that was read from a later state than is reached does not count. Without it, the rest may reach less.
     */
    private static long wholeUpTo(List<Run> sorted, long merged) {
        long whole = Long.MAX_VALUE;
        while (true) {
            long reached = merged;
            for (Run segment : sorted) {
                if (segment.after() <= reached && segment.horizon() <= whole) {
                    reached = Math.max(reached, segment.upTo());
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

    private void remove(Run segment) {
        List<Run> alike = Objects.requireNonNull(segments.get(segment.after()));
        alike.remove(segment);
        if (alike.isEmpty()) {
            segments.remove(segment.after());
        }
        bytes -= OVERHEAD_BYTES;
        writesOf(segment).forEach(write -> {
            bytes -= write.bytes();
            if (lastWrites.remove(write.keyHash, write)) {
                lastWritesBytes -= write.bytes();
            }
        });
    }

    List<Run> takeAll() {
        List<Run> taken = withoutSuperseded();
        replaceAll(List.of());
        return taken;
    }
}
