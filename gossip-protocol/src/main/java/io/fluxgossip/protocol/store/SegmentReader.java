package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Entry;
import io.fluxgossip.model.internal.Hashing;
import io.fluxgossip.protocol.message.Budget;
import io.fluxgossip.protocol.message.DormantTombstone;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.message.WireSize;
import io.fluxgossip.protocol.table.DormantTombstones;
import io.fluxgossip.protocol.table.EntryTimeline;
import io.fluxgossip.protocol.table.Timeline;
import io.fluxgossip.protocol.table.VersionFilter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Builds segments ({@link Segment}) from the range {@code (after, upTo]} of a {@link History}. An instance serves one
 * call of {@link #readSegment} or {@link #addMissingFrom}, during which the history must not change.
 *
 * <p>A history keeps two sorted lists: its entries, and its dormant tombstones, which are deletes of which only the
 * hash of the key is kept. The reader walks through both in the order of timestamps, and collects writes until the
 * {@link Budget} of bytes is spent.
 *
 * <p>A segment asserts that it contains <i>all</i> current writes in its range, and the receiver will not request that
 * range again. So the range of a segment must never include a write that the reader has skipped or this node lacks.
 */
final class SegmentReader {

    private final History history;
    private final long after;
    private final long upTo;
    private final long horizon;
    private final EntryTimeline entries;
    private final DormantTombstones tombstones;

    // The positions of the next entry and of the next dormant tombstone; Timeline.NONE at the end.
    private int entryPosition;
    private int tombstonePosition;

    /** The superseded entries of the range that a {@link HistoryTransfer} has kept, oldest first. */
    private final Iterator<Entry> superseded;

    private @Nullable Entry nextSuperseded;

    /** The entry at {@link #entryPosition} once it has been read, so that an event is unpacked only once. */
    private @Nullable Entry nextEntry;

    private enum Kind {
        ENTRY,
        TOMBSTONE,
        SUPERSEDED
    }

    /** The kind of the next write. Set by {@link #selectNext}. */
    private Kind selected = Kind.ENTRY;

    // The content of the segment that is being built. Each list is allocated when its first element is added.
    private List<Entry> collectedEntries = List.of();
    private List<DormantTombstone> collectedTombstones = List.of();
    private List<Long> oversizedTimestamps = List.of();

    /** The timestamp of the write that was visited last; {@code after} before the first. */
    private long lastVisited;

    SegmentReader(History history, long after, long upTo) {
        this(history, after, upTo, Collections.emptyIterator(), history.horizon());
    }

    SegmentReader(History history, long after, long upTo, Iterator<Entry> superseded, long horizon) {
        this.horizon = horizon;
        this.superseded = superseded;
        this.nextSuperseded = superseded.hasNext() ? superseded.next() : null;
        this.history = history;
        this.after = after;
        this.upTo = upTo;
        this.entries = history.entries();
        this.tombstones = history.dormantTombstones();
        this.entryPosition = entries.positionAfter(after);
        this.tombstonePosition = tombstones.positionAfter(after);
        this.lastVisited = after;
    }

    /** Selects the oldest write that has not been visited. Returns false if the range has no further write. */
    private boolean selectNext() {
        boolean hasEntry = entryPosition != Timeline.NONE && entries.timestamp(entryPosition) <= upTo;
        boolean hasTombstone = tombstonePosition != Timeline.NONE && tombstones.timestamp(tombstonePosition) <= upTo;
        boolean isAtEntry = hasEntry
                && (!hasTombstone || entries.timestamp(entryPosition) < tombstones.timestamp(tombstonePosition));
        selected = isAtEntry ? Kind.ENTRY : Kind.TOMBSTONE;
        boolean hasCurrent = hasEntry || hasTombstone;
        if (nextSuperseded != null && (!hasCurrent || nextSuperseded.timestamp() < selectedTimestamp())) {
            selected = Kind.SUPERSEDED;
            return true;
        }
        return hasCurrent;
    }

    private long selectedTimestamp() {
        return selected == Kind.TOMBSTONE
                ? tombstones.timestamp(tombstonePosition)
                : selectedEntry().timestamp();
    }

    private Entry selectedEntry() {
        if (selected == Kind.ENTRY && nextEntry == null) {
            nextEntry = entries.get(entryPosition);
        }
        return Objects.requireNonNull(selected == Kind.ENTRY ? nextEntry : nextSuperseded);
    }

    private int selectedWireBytes() {
        return selected == Kind.TOMBSTONE ? WireSize.DORMANT_TOMBSTONE : WireSize.entry(selectedEntry());
    }

    /** Moves past the selected write. */
    private void advance() {
        nextEntry = null;
        switch (selected) {
            case ENTRY -> entryPosition = entries.next(entryPosition);
            case TOMBSTONE -> tombstonePosition = tombstones.next(tombstonePosition);
            case SUPERSEDED -> nextSuperseded = superseded.hasNext() ? superseded.next() : null;
        }
    }

    /** Adds the selected write to the segment, and moves past it. */
    private void collect() {
        lastVisited = selectedTimestamp();
        if (selected != Kind.TOMBSTONE) {
            if (collectedEntries.isEmpty()) {
                collectedEntries = new ArrayList<>();
            }
            collectedEntries.add(selectedEntry());
        } else {
            if (collectedTombstones.isEmpty()) {
                collectedTombstones = new ArrayList<>();
            }
            collectedTombstones.add(tombstones.get(tombstonePosition));
        }
        advance();
    }

    /** Adds only the timestamp of the selected write to the segment, and moves past it. */
    private void collectAsOversized() {
        lastVisited = selectedTimestamp();
        if (oversizedTimestamps.isEmpty()) {
            oversizedTimestamps = new ArrayList<>();
        }
        oversizedTimestamps.add(lastVisited);
        advance();
    }

    /**
     * Returns one segment for the whole range, or for its longest prefix that fits the budget; null if not even the
     * first write fits. An entry that is too large for the receiver's messages is represented by its timestamp, so that
     * it does not delay later entries.
     */
    @Nullable
    Segment readSegment(Budget budget) {
        while (selectNext()) {
            int wireBytes = selectedWireBytes();
            boolean isOversized = budget.isOversized(wireBytes);
            if (!budget.spend(isOversized ? WireSize.OVERSIZED : wireBytes)) {
                return lastVisited == after ? null : buildSegment(after, lastVisited);
            }
            if (isOversized) {
                collectAsOversized();
            } else {
                collect();
            }
        }
        return buildSegment(after, upTo);
    }

    /**
     * Adds segments with the writes that are not in a peer's Bloom filter, until the budget is spent. A write that is
     * in the filter, or is too large for the peer, is skipped. It ends the current segment, since the filter may be
     * wrong.
     *
     * <p>For example, the history has writes at 2, 5, 7 and 9, and the filter contains 2 and 9. If the range is free of
     * gaps, the result is the segment {@code (2, 7]}. Otherwise it is {@code (4, 5]} and {@code (6, 7]}.
     *
     * @param gapFree whether this node has received the whole range, so that a segment may also cover the timestamps
     *     between its writes
     * @param segments the list to which the segments are added
     * @return whether all missing writes fit the budget
     */
    boolean addMissingFrom(VersionFilter peerHolds, Budget budget, boolean gapFree, List<Segment> segments) {
        long segmentAfter = after;
        while (selectNext()) {
            long previousTimestamp = lastVisited;
            lastVisited = selectedTimestamp();
            boolean isInFilter = peerHolds.mayContain(Hashing.hash(history.originHash(), lastVisited));
            if (isInFilter || budget.isOversized(selectedWireBytes())) {
                flushSegment(segments, segmentAfter);
                advance();
                continue;
            }
            boolean startsSegment = collectedEntries.isEmpty() && collectedTombstones.isEmpty();
            if (startsSegment) {
                budget.charge(WireSize.segmentHeader(history.origin(), history.lastStep()));
                segmentAfter = gapFree ? previousTimestamp : lastVisited - 1;
            }
            if (!budget.spend(selectedWireBytes())) {
                flushSegment(segments, segmentAfter);
                return false;
            }
            collect();
            if (!gapFree) {
                flushSegment(segments, segmentAfter);
            }
        }
        flushSegment(segments, segmentAfter);
        return true;
    }

    /** Adds the collected writes, if there are any, as a segment that ends with the last of them. */
    private void flushSegment(List<Segment> segments, long segmentAfter) {
        if (!collectedEntries.isEmpty() || !collectedTombstones.isEmpty()) {
            segments.add(buildSegment(segmentAfter, lastCollectedTimestamp()));
        }
    }

    private long lastCollectedTimestamp() {
        long lastEntry =
                collectedEntries.isEmpty() ? 0 : collectedEntries.getLast().timestamp();
        long lastTombstone = collectedTombstones.isEmpty()
                ? 0
                : collectedTombstones.getLast().timestamp();
        return Math.max(lastEntry, lastTombstone);
    }

    /** Returns a segment with the collected writes, and begins an empty collection. */
    private Segment buildSegment(long segmentAfter, long segmentUpTo) {
        Segment segment = new Segment(
                history.origin(),
                segmentAfter,
                segmentUpTo,
                collectedEntries,
                collectedTombstones,
                history.gcWatermark().forSegment(segmentAfter, segmentUpTo),
                oversizedTimestamps,
                history.droppedIn(segmentAfter, segmentUpTo),
                horizon,
                history.lastStepToSend());
        collectedEntries = List.of();
        oversizedTimestamps = List.of();
        collectedTombstones = List.of();
        return segment;
    }
}
