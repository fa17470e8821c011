package io.fluxgossip.protocol.message;

import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;

/**
 * A segment of one origin's history. It states that <i>these are all current entries of {@code origin} with timestamps
 * in {@code (after, upTo]}</i>, so a receiver that holds the history up to {@code after} then holds it up to {@code
 * upTo}.
 *
 * <p>Writes in the range that are not listed have been superseded. So a batch of writes, a conflated update, a repair
 * and the whole history ({@code after = 0}) are all segments, and the beginning of a segment is a segment too.
 *
 * <pre>
 * writes of the origin   a@5  b@6  a@9
 * segment (4, 9]              b@6  a@9     a@5 is superseded
 * </pre>
 *
 * @param after the start of the range, an exclusive timestamp; 0 is the beginning of the history
 * @param upTo the end of the range, an inclusive timestamp; at least {@code after}
 * @param entries the entries of {@code origin} within the range, in the order of their timestamps
 * @param deleted the deletes within the range of which only the hash of the key is left, in the order of their
 *     timestamps
 * @param gcWatermark deletes up to this timestamp may be missing, since the sender may have purged them; 0 if none is
 *     missing
 * @param oversized the timestamps of entries within the range that are left out because they exceed the receiver's
 *     largest message, in ascending order
 * @param dropped what the tombstones in this segment may stand for, so that the receiver has to fetch it from the
 *     origin; in an event topic, whether events may be missing that have not expired
 * @param horizon how far the receiver must hold the history before it has a state that the origin has had; at least
 *     {@code upTo}
 * @param lastStep the end of the origin's last step up to the horizon; 0 if it has taken none. A receiver that lacks
 *     that step merges the segment only together with all others up to the horizon
 */
public record Segment(
        NodeId origin,
        long after,
        long upTo,
        List<Entry> entries,
        List<DormantTombstone> deleted,
        long gcWatermark,
        List<Long> oversized,
        Dropped dropped,
        long horizon,
        long lastStep) {

    public Segment {
        Objects.requireNonNull(origin, "origin");
        entries = List.copyOf(entries);
        deleted = List.copyOf(deleted);
        oversized = List.copyOf(oversized);
        horizon = Math.max(horizon, upTo);
        lastStep = Math.min(lastStep, horizon);
        if (after < 0 || upTo < after) {
            throw new IllegalArgumentException(
                    "a segment must have 0 <= after <= upTo, was (" + after + ", " + upTo + "]");
        }
        if (lastStep < 0) {
            throw new IllegalArgumentException("lastStep must be 0 or more, was " + lastStep);
        }
        if (gcWatermark < 0) {
            throw new IllegalArgumentException("gcWatermark must be 0 or more, was " + gcWatermark);
        }
        long previous = after;
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            if (!entry.origin().equals(origin) || entry.timestamp() <= previous || entry.timestamp() > upTo) {
                throw new IllegalArgumentException("entry " + entry.version() + " cannot follow " + previous
                        + " in the segment (" + after + ", " + upTo + "] of " + origin);
            }
            previous = entry.timestamp();
        }
        previous = after;
        for (int i = 0; i < deleted.size(); i++) {
            DormantTombstone tombstone = deleted.get(i);
            if (tombstone.timestamp() <= previous || tombstone.timestamp() > upTo) {
                throw new IllegalArgumentException("a delete at " + tombstone.timestamp() + " cannot follow " + previous
                        + " in the segment (" + after + ", " + upTo + "] of " + origin);
            }
            previous = tombstone.timestamp();
        }
        previous = after;
        for (int i = 0; i < oversized.size(); i++) {
            long timestamp = oversized.get(i);
            if (timestamp <= previous || timestamp > upTo) {
                throw new IllegalArgumentException("an entry at " + timestamp + " cannot follow " + previous
                        + " in the segment (" + after + ", " + upTo + "] of " + origin);
            }
            previous = timestamp;
        }
    }

    /** Creates a segment without oversized entries, dropped values and steps. */
    public Segment(
            NodeId origin,
            long after,
            long upTo,
            List<Entry> entries,
            List<DormantTombstone> deleted,
            long gcWatermark) {
        this(origin, after, upTo, entries, deleted, gcWatermark, List.of(), Dropped.NOTHING, 0, 0);
    }

    /** Creates a segment without dormant tombstones, purged deletes and oversized entries. */
    public Segment(NodeId origin, long after, long upTo, List<Entry> entries) {
        this(origin, after, upTo, entries, List.of(), 0);
    }

    /**
     * Returns a segment that orders the receiver to drop one write, because it was deleted and the tombstone has been
     * purged. Since the delete is no longer known, the write itself is listed in {@link #deleted}.
     *
     * @param write the hash of the key and the timestamp of the write to drop
     * @param gcWatermark at least the timestamp of the write, by which {@link #isEnd} recognizes such a segment
     */
    public static Segment end(NodeId origin, DormantTombstone write, long gcWatermark) {
        long timestamp = write.timestamp();
        return new Segment(origin, timestamp - 1, timestamp, List.of(), List.of(write), gcWatermark);
    }

    /** Whether this segment orders the receiver to drop a write; see {@link #end}. */
    public boolean isEnd() {
        return !deleted.isEmpty() && deleted.getFirst().timestamp() <= gcWatermark;
    }

    /** Returns a copy whose {@link #gcWatermark} is 0, for sending a single write outside of its history. */
    public Segment alone() {
        return new Segment(origin, after, upTo, entries, deleted, 0, oversized, dropped, horizon, lastStep);
    }

    /** Returns a copy in which the tombstones of deletes are dormant. */
    public Segment withoutDeletedKeys() {
        List<Entry> kept = new ArrayList<>();
        List<DormantTombstone> dormant = new ArrayList<>(deleted);
        for (Entry entry : entries) {
            if (entry.isTombstone() && !entry.expires() && entry.timestamp() > gcWatermark) {
                dormant.add(new DormantTombstone(entry.key().longHash(), entry.timestamp()));
            } else {
                kept.add(entry);
            }
        }
        dormant.sort(Comparator.comparingLong(DormantTombstone::timestamp));
        return new Segment(origin, after, upTo, kept, dormant, gcWatermark, oversized, dropped, horizon, lastStep);
    }

    /** Returns a copy that has another {@link #horizon}. */
    public Segment withHorizon(long timestamp) {
        return horizon == timestamp
                ? this
                : new Segment(
                        origin, after, upTo, entries, deleted, gcWatermark, oversized, dropped, timestamp, lastStep);
    }

    /** Returns a copy that has another {@link #lastStep}. */
    public Segment withLastStep(long timestamp) {
        return lastStep == timestamp
                ? this
                : new Segment(
                        origin, after, upTo, entries, deleted, gcWatermark, oversized, dropped, horizon, timestamp);
    }

    /** Returns a copy in which each write counts as a step, as it does in an ordered topic. */
    public Segment ordered() {
        return withLastStep(horizon);
    }

    /** Returns a copy that has another {@link #dropped}. */
    public Segment withDropped(Dropped values) {
        return new Segment(origin, after, upTo, entries, deleted, gcWatermark, oversized, values, horizon, lastStep);
    }

    public boolean hasDroppedValues() {
        return dropped != Dropped.NOTHING;
    }

    /** Whether this segment lists no entry, no dormant tombstone and no oversized entry. */
    public boolean isEmpty() {
        return entries.isEmpty() && deleted.isEmpty() && oversized.isEmpty();
    }

    /** Returns the number of entries and dormant tombstones. */
    public int writeCount() {
        return entries.size() + deleted.size();
    }

    /** Converts the remaining lifetimes in a received segment to times of expiry; see {@link Entry#heldAt}. */
    Segment withExpiryTimes(long nowMillis) {
        return mapLeases(entry -> entry.heldAt(nowMillis));
    }

    /** Converts the times of expiry to remaining lifetimes, for sending; see {@link Entry#toldAt}. */
    Segment withRemainingLifetimes(long nowMillis) {
        return mapLeases(entry -> entry.toldAt(nowMillis));
    }

    /** Returns a copy in which owned values are hidden from readers, for a node that considers the origin gone. */
    public Segment hidden() {
        return mapLeases(entry -> entry.isOwned() ? entry.hidden(true) : entry);
    }

    /** Returns a copy with converted entries; this segment itself if no entry has a lease to convert. */
    private Segment mapLeases(UnaryOperator<Entry> conversion) {
        return hasLeases()
                ? new Segment(
                        origin,
                        after,
                        upTo,
                        entries.stream().map(conversion).toList(),
                        deleted,
                        gcWatermark,
                        oversized,
                        dropped,
                        horizon,
                        lastStep)
                : this;
    }

    /** Whether any entry has a lifetime or an owner. */
    public boolean hasLeases() {
        for (int i = 0; i < entries.size(); i++) {
            if (entries.get(i).expires()) {
                return true;
            }
        }
        return false;
    }

    /** Returns the origin and the range as text, for exceptions and logs. */
    public String range() {
        return origin + " (" + after + ", " + upTo + "]";
    }
}
