package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Hashing;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.Budget;
import io.fluxgossip.protocol.message.DormantTombstone;
import io.fluxgossip.protocol.message.Run;
import io.fluxgossip.protocol.message.WireSize;
import io.fluxgossip.protocol.table.DormantTombstones;
import io.fluxgossip.protocol.table.EntryTimeline;
import io.fluxgossip.protocol.table.ReceivedRanges;
import io.fluxgossip.protocol.table.Timeline;
import io.fluxgossip.protocol.table.VersionFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The part of a replica that one origin has written: its current entries in the order of their versions, and the
 * watermark.
 */
public final class History {

    private final NodeId origin;
    private final GcWatermark gc;
    private final long hash;

    private final EntryTimeline entries = new EntryTimeline();

    /** Deletes whose keys are not kept any more. */
    private final DormantTombstones deleted = new DormantTombstones();

    private final ReceivedRanges ranges = new ReceivedRanges();

    History(NodeId origin, GcWatermark gc) {
        this.origin = origin;
        this.gc = gc;
        this.hash = Hashing.hash(origin);
    }

    public NodeId origin() {
        return origin;
    }

    long hash() {
        return hash;
    }

    public long watermark() {
        return ranges.watermark();
    }

    /** Returns the timestamp up to which each write is held, superseded or refused. */
    long knownUpTo() {
        return ranges.knownUpTo();
    }

    /** The GC watermark of the topic. */
    GcWatermark gc() {
        return gc;
    }

    /** Returns the ranges of timestamps that have been received. */
    ReceivedRanges ranges() {
        return ranges;
    }

    EntryTimeline entries() {
        return entries;
    }

    DormantTombstones deleted() {
        return deleted;
    }

    /** All dormant tombstones, in the order of their timestamps. */
    public List<DormantTombstone> dormant() {
        return deleted.between(0, Long.MAX_VALUE);
    }

    boolean isEmpty() {
        return entries.size() == 0 && deleted.size() == 0;
    }

    // Current writes

    /** Adds an entry. No current write of this history may have its timestamp. */
    void add(Entry entry) {
        entries.add(entry);
    }

    /** Forgets an entry that was superseded. */
    void drop(Entry entry) {
        entries.remove(entry.timestamp());
    }

    /** Replaces the entry that has the same version. */
    void replace(Entry entry) {
        entries.replace(entry);
    }

    /** Adds a dormant tombstone: the hash of a deleted key, with the timestamp of the delete. */
    void addDormant(long keyHash, long timestamp) {
        deleted.add(keyHash, timestamp);
    }

    void dropDormant(long timestamp) {
        deleted.remove(timestamp);
    }

    /** Removes the dormant tombstones up to a timestamp, and returns them. */
    List<DormantTombstone> takeDormant(long upTo) {
        List<DormantTombstone> taken = deleted.between(0, upTo);
        deleted.removeUpTo(upTo);
        return taken;
    }

    // What is known

    /** Returns the current entry with this timestamp; null if there is none. */
    @Nullable
    Entry find(long timestamp) {
        int place = entries.placeOf(timestamp);
        return place == Timeline.NONE ? null : entries.get(place);
    }

    /** Whether the write with this timestamp is the last known one of its key. */
    boolean tells(long timestamp) {
        return entries.holds(timestamp) || deleted.holds(timestamp);
    }

    /** Returns the timestamp of the last current write up to this timestamp; 0 if there is none. */
    long lastUpTo(long timestamp) {
        return Math.max(lastUpTo(timestamp, entries), lastUpTo(timestamp, deleted));
    }

    private static long lastUpTo(long timestamp, Timeline<?> timeline) {
        int place = timeline.placeUpTo(timestamp);
        return place == Timeline.NONE ? 0 : timeline.timestamp(place);
    }

    /** Passes the timestamps of all current and refused writes after {@code after} to the reader, in no order. */
    void timestampsBeyond(long after, LongConsumer reader) {
        entries.timestampsAfter(after, reader);
        deleted.timestampsAfter(after, reader);
        ranges.refusedBeyond(after).forEach(reader::accept);
    }

    /** Returns the sum of the hashes of all writes after a timestamp. */
    long sumBeyond(long after) {
        long[] sum = {0};
        timestampsBeyond(after, timestamp -> sum[0] += Hashing.hash(hash, timestamp));
        return sum[0];
    }

    /** Counts the entries after a timestamp, and stops at {@code bound}. */
    int countBeyond(long timestamp, int bound) {
        return entries.countAfter(timestamp, bound);
    }

    void addTo(VersionFilter filter) {
        timestampsBeyond(0, timestamp -> filter.add(Hashing.hash(hash, timestamp)));
    }

    // Excerpts

    /**
     * Cuts segments with the writes that a filter lacks. A segment is marked as complete only up to the watermark.
     *
     * @param runs receives them
     * @return whether all of them fitted
     */
    boolean notIn(VersionFilter filter, Budget budget, List<Run> runs) {
        SegmentReader held = new SegmentReader(this, 0, watermark());
        SegmentReader beyond = new SegmentReader(this, watermark(), Long.MAX_VALUE);
        return held.notIn(filter, budget, true, runs) && beyond.notIn(filter, budget, false, runs);
    }

    /** Returns the current entries in the range of a segment that the segment does not contain. */
    List<Entry> heldBut(Run run) {
        List<Entry> held = new ArrayList<>();
        List<Entry> told = run.entries();
        int next = 0;
        for (int place = entries.placeAfter(run.after());
                place != Timeline.NONE && entries.timestamp(place) <= run.upTo();
                place = entries.next(place)) {
            long timestamp = entries.timestamp(place);
            while (next < told.size() && told.get(next).timestamp() < timestamp) {
                next++;
            }
            if (next == told.size() || told.get(next).timestamp() > timestamp) {
                held.add(entries.get(place));
            }
        }
        return held;
    }

    /**
     * Returns the segment {@code (after, upTo]}, or its longest beginning that fits the budget; null if that would
     * cover no timestamp.
     */
    @Nullable
    public Run cut(long after, long upTo, Budget budget) {
        budget.charge(WireSize.runHeader(origin));
        return new SegmentReader(this, after, upTo).cut(budget);
    }
}
