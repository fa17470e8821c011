package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.internal.Hashing;
import io.fluxgossip.protocol.message.Budget;
import io.fluxgossip.protocol.message.DormantTombstone;
import io.fluxgossip.protocol.message.Dropped;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.message.WireSize;
import io.fluxgossip.protocol.table.DormantTombstones;
import io.fluxgossip.protocol.table.EntryTimeline;
import io.fluxgossip.protocol.table.ReceivedRanges;
import io.fluxgossip.protocol.table.Timeline;
import io.fluxgossip.protocol.table.VersionFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The part of a replica that one origin has written, ordered by timestamp. The segments ({@link Segment}) that are sent
 * to peers and journals are read from it.
 *
 * <p>It contains only <i>current</i> writes, which are the last known ones to their keys. Each is either an entry or a
 * <i>dormant tombstone</i>: a delete of which only the key's hash and the timestamp are kept. {@link KeyIndex} adds and
 * removes them. {@link ReceivedRanges} records which timestamps have been received, including those of writes that were
 * superseded.
 */
public final class History {

    private final NodeId origin;
    private final GcWatermark gcWatermark;
    private final long originHash;

    private final EntryTimeline entries = new EntryTimeline();
    private final DormantTombstones dormantTombstones = new DormantTombstones();
    private final ReceivedRanges ranges = new ReceivedRanges();

    // What was dropped although it was current, and in which range.
    private Dropped dropped = Dropped.NOTHING;
    private long droppedAfter = Long.MAX_VALUE;
    private long droppedUpTo;

    /** The transfers of this history that are under way. */
    private List<HistoryTransfer> transfers = List.of();

    /** The open snapshots of this history. */
    private List<HistorySnapshot> snapshots = List.of();

    private long horizon;

    /** The end of the origin's last step that this node knows of; 0 if there is none. */
    private long lastStep;

    /** The end of the segments that a {@link SlicedMerge} has yet to merge; 0 if there are none. */
    private long slicedUpTo;

    History(NodeId origin, GcWatermark gcWatermark) {
        this.origin = origin;
        this.gcWatermark = gcWatermark;
        this.originHash = Hashing.hash(origin);
    }

    public NodeId origin() {
        return origin;
    }

    long originHash() {
        return originHash;
    }

    /** Returns the timestamp up to which each write is held or superseded; 0 if nothing was received. */
    public long watermark() {
        return ranges.watermark();
    }

    /** Returns the watermark at which this history is one that its origin has had. */
    long horizon() {
        return Math.max(horizon, reach());
    }

    /** Returns the watermark that this history reaches without a further message. */
    long reach() {
        return Math.max(slicedUpTo, watermark());
    }

    /** Returns how far this history is known after a timestamp without a gap, once all slices are merged. */
    long endOfMergedAfter(long timestamp) {
        return ranges.endOfKnownRangeAfter(Math.max(timestamp, slicedUpTo));
    }

    long slicedUpTo() {
        return slicedUpTo;
    }

    void setSlicedUpTo(long timestamp) {
        slicedUpTo = timestamp;
    }

    long lastStep() {
        return lastStep;
    }

    /**
     * Returns the step that segments name. If only a part of a departed origin's step is held, that is what this node
     * has before its first gap, since a receiver would wait in vain for the rest.
     */
    long lastStepToSend() {
        return Math.min(lastStep, horizon());
    }

    void raiseLastStep(long timestamp) {
        lastStep = Math.max(lastStep, timestamp);
    }

    void raiseHorizon(long timestamp) {
        horizon = Math.max(horizon, timestamp);
    }

    /** Called when the origin has departed, so that the rest of its last step will not arrive. */
    void dropHorizon() {
        horizon = 0;
    }

    /** Returns the timestamp up to which each write is held, superseded or refused. */
    long knownUpTo() {
        return ranges.knownUpTo();
    }

    /** Returns the timestamp up to which deletes may have been purged, which all histories of the topic share. */
    GcWatermark gcWatermark() {
        return gcWatermark;
    }

    /** Returns the ranges of timestamps that have been received. */
    ReceivedRanges ranges() {
        return ranges;
    }

    EntryTimeline entries() {
        return entries;
    }

    public DormantTombstones dormantTombstones() {
        return dormantTombstones;
    }

    /** Returns a copy of all dormant tombstones, oldest first. */
    public List<DormantTombstone> listDormant() {
        return dormantTombstones.between(0, Long.MAX_VALUE);
    }

    /** Returns whether this history has no current write. */
    boolean isEmpty() {
        return entries.size() == 0 && dormantTombstones.size() == 0;
    }

    public boolean showsValueAfter(long timestamp) {
        for (int position = entries.positionAfter(timestamp);
                position != Timeline.NONE;
                position = entries.next(position)) {
            if (entries.get(position).isShown()) {
                return true;
            }
        }
        return false;
    }

    // Values and events that were dropped although they may be current

    public boolean hasDroppedValues() {
        return dropped != Dropped.NOTHING;
    }

    /** Returns what may have been dropped in {@code (after, upTo]}. */
    Dropped droppedIn(long after, long upTo) {
        return upTo > droppedAfter && after < droppedUpTo ? dropped : Dropped.NOTHING;
    }

    public long droppedAfter() {
        return droppedAfter;
    }

    public long droppedUpTo() {
        return droppedUpTo;
    }

    Dropped droppedAt(long timestamp) {
        return droppedIn(timestamp - 1, timestamp);
    }

    public void markDropped(long timestamp, Dropped values) {
        if (!dropped.includes(values)) {
            dropped = values;
        }
        droppedAfter = Math.min(droppedAfter, timestamp - 1);
        droppedUpTo = Math.max(droppedUpTo, timestamp);
    }

    /** Removes the beginning of the mark, if all values in this range are held. */
    void markRestored(long after, long upTo) {
        if (after <= droppedAfter && upTo >= droppedUpTo) {
            clearDropped();
        } else if (after <= droppedAfter) {
            droppedAfter = Math.max(droppedAfter, upTo);
        }
    }

    public void clearDropped() {
        dropped = Dropped.NOTHING;
        droppedAfter = Long.MAX_VALUE;
        droppedUpTo = 0;
    }

    // Changes

    /** Adds an entry. No current write of this history may have its timestamp. */
    void add(Entry entry) {
        entries.add(entry);
        onChanged(entry.timestamp());
    }

    void remove(Entry entry) {
        entries.remove(entry.timestamp());
        onChanged(entry.timestamp());
    }

    private void onChanged(long timestamp) {
        for (int i = 0; i < snapshots.size(); i++) {
            snapshots.get(i).onChanged(timestamp);
        }
    }

    void addSnapshot(HistorySnapshot snapshot) {
        snapshots = Stream.concat(snapshots.stream(), Stream.of(snapshot)).toList();
    }

    void removeSnapshot(HistorySnapshot snapshot) {
        snapshots = snapshots.stream().filter(other -> !other.equals(snapshot)).toList();
    }

    void addTransfer(HistoryTransfer transfer) {
        transfers = Stream.concat(transfers.stream(), Stream.of(transfer)).toList();
    }

    void removeTransfer(HistoryTransfer transfer) {
        transfers = transfers.stream().filter(other -> !other.equals(transfer)).toList();
    }

    /**
     * Offers an entry that a write with this timestamp has superseded to the transfers, which may still need it.
     */
    void onSuperseded(Entry entry, long byTimestamp) {
        for (int i = 0; i < transfers.size(); i++) {
            transfers.get(i).onSuperseded(entry, byTimestamp);
        }
    }

    /** Replaces the entry that has the same version. */
    void replace(Entry entry) {
        entries.replace(entry);
    }

    void addDormant(long keyHash, long timestamp) {
        dormantTombstones.add(keyHash, timestamp);
        onChanged(timestamp);
    }

    void removeDormant(long timestamp) {
        dormantTombstones.remove(timestamp);
        transfers.forEach(transfer -> transfer.onLost(timestamp));
        onChanged(timestamp);
    }

    /** Removes the dormant tombstones up to a timestamp, and returns them. */
    List<DormantTombstone> removeDormantUpTo(long upTo) {
        List<DormantTombstone> removed = dormantTombstones.between(0, upTo);
        dormantTombstones.removeUpTo(upTo);
        removed.forEach(tombstone -> onChanged(tombstone.timestamp()));
        return removed;
    }

    // Queries

    /** Returns the entry with this timestamp; null if there is none. */
    @Nullable
    Entry find(long timestamp) {
        int position = entries.positionOf(timestamp);
        return position == Timeline.NONE ? null : entries.get(position);
    }

    /** Returns whether the write with this timestamp is current, as an entry or as a dormant tombstone. */
    boolean contains(long timestamp) {
        return entries.contains(timestamp) || dormantTombstones.contains(timestamp);
    }

    /** Returns the timestamp of the last current write up to this timestamp; 0 if there is none. */
    long lastTimestampUpTo(long timestamp) {
        return Math.max(lastTimestampIn(entries, timestamp), lastTimestampIn(dormantTombstones, timestamp));
    }

    private static long lastTimestampIn(Timeline<?> timeline, long upTo) {
        int position = timeline.positionUpTo(upTo);
        return position == Timeline.NONE ? 0 : timeline.timestamp(position);
    }

    /** Returns the number of current writes up to a timestamp. */
    int countUpTo(long timestamp) {
        return entries.size()
                - entries.countAfter(timestamp, Integer.MAX_VALUE)
                + dormantTombstones.size()
                - dormantTombstones.countAfter(timestamp, Integer.MAX_VALUE);
    }

    /** Returns the first timestamp of a current or refused write after this one; {@link Long#MAX_VALUE} for none. */
    long firstTimestampAfter(long after) {
        long current = Math.min(entries.endOfNext(1, after), dormantTombstones.endOfNext(1, after));
        return ranges.refusedAfter(after).stream().reduce(current, Math::min);
    }

    /** Passes the timestamps of all current and refused writes after {@code after} to the action, unordered. */
    void forEachTimestampAfter(long after, LongConsumer action) {
        entries.forEachTimestampAfter(after, action);
        dormantTombstones.forEachTimestampAfter(after, action);
        ranges.refusedAfter(after).forEach(action::accept);
    }

    /** Returns the sum of the version hashes of all current and refused writes after a timestamp. */
    long hashSumAfter(long after) {
        long[] sum = {0};
        forEachTimestampAfter(after, timestamp -> sum[0] += Hashing.hash(originHash, timestamp));
        return sum[0];
    }

    /** Returns the number of entries after a timestamp, or {@code maxCount} if there are more. */
    int countEntriesAfter(long after, int maxCount) {
        return entries.countAfter(after, maxCount);
    }

    /** Returns the size of the entries after a timestamp in a message. Counting stops when it has reached the limit. */
    public int bytesAfter(long after, int limit) {
        int bytes = 0;
        for (int position = entries.positionAfter(after);
                position != Timeline.NONE && bytes < limit;
                position = entries.next(position)) {
            bytes += WireSize.entry(entries.get(position));
        }
        return bytes;
    }

    /** Adds the versions of all current and refused writes to a Bloom filter, so that a peer does not send them. */
    void addTo(VersionFilter filter) {
        forEachTimestampAfter(0, timestamp -> filter.add(Hashing.hash(originHash, timestamp)));
    }

    // Segments

    /**
     * Adds segments with the current writes that are not in a peer's Bloom filter. Up to the watermark, a segment also
     * covers the timestamps between its writes. After the watermark this node may lack writes itself, so each segment
     * covers only the timestamp of one write.
     *
     * @param segments the list to which the segments are added
     * @return whether all of them fit the budget
     */
    boolean addMissingFrom(VersionFilter peerHolds, Budget budget, List<Segment> segments) {
        SegmentReader upToWatermark = new SegmentReader(this, 0, watermark());
        SegmentReader afterWatermark = new SegmentReader(this, watermark(), Long.MAX_VALUE);
        return upToWatermark.addMissingFrom(peerHolds, budget, /* gapFree= */ true, segments)
                && afterWatermark.addMissingFrom(peerHolds, budget, /* gapFree= */ false, segments);
    }

    /** Returns an empty segment for each part without a current write of the ranges beyond gaps, as far as they fit. */
    List<Segment> emptySegmentsBeyondGaps(Budget budget) {
        List<Segment> segments = new ArrayList<>();
        int writesLeft = ReceivedRanges.MAX_RANGES;
        for (Map.Entry<Long, Long> range : ranges.heldOutOfOrder().entrySet()) {
            for (long after = range.getKey(); after < range.getValue() && writesLeft-- > 0 && !budget.isSpent(); ) {
                long nextWrite = firstTimestampAfter(after);
                long upTo = Math.min(nextWrite - 1, range.getValue());
                if (after < upTo) {
                    segments.add(Objects.requireNonNull(readSegment(after, upTo, budget)));
                }
                after = nextWrite;
            }
        }
        return segments;
    }

    /** Returns the entries of this history that are in the range of a segment, but not among its entries. */
    List<Entry> entriesMissingFrom(Segment segment) {
        List<Entry> missing = new ArrayList<>();
        List<Entry> inSegment = segment.entries();
        int next = 0;
        for (int position = entries.positionAfter(segment.after());
                position != Timeline.NONE && entries.timestamp(position) <= segment.upTo();
                position = entries.next(position)) {
            long timestamp = entries.timestamp(position);
            while (next < inSegment.size() && inSegment.get(next).timestamp() < timestamp) {
                next++;
            }
            boolean isMissing = next == inSegment.size() || inSegment.get(next).timestamp() > timestamp;
            if (isMissing) {
                missing.add(entries.get(position));
            }
        }
        return missing;
    }

    /**
     * Returns the segment {@code (after, upTo]}, or its longest prefix that fits the budget; null if not even the first
     * write fits. The bytes of the segment are subtracted from the budget.
     */
    @Nullable
    public Segment readSegment(long after, long upTo, Budget budget) {
        budget.charge(WireSize.segmentHeader(origin, lastStep));
        return new SegmentReader(this, after, upTo).readSegment(budget);
    }
}
