package io.fluxgossip.protocol.table;

import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Records which timestamps of one history have been received, like the selective acknowledgements of TCP. A replica has
 * one instance for each origin, and uses it to decide what to request from peers. The cursor of a journal uses one to
 * record what it has written.
 *
 * <p>A write is <i>known</i> if it is held, superseded or refused, and so needs no further request. A write is
 * <i>refused</i> if it was not stored because of a limit; it is requested again when there is room. The
 * <i>watermark</i> is the timestamp up to which every write is held or superseded, so it stays before the first refused
 * write. Ranges that were received after a gap are <i>out of order</i>.
 *
 * <pre>
 * received (0, 10] and (15, 20], refused the write at 7
 *
 * watermark 6, known up to 10, gap (10, 15], out of order (15, 20]
 * </pre>
 *
 * <p>All ranges have the form {@code (after, upTo]}. Maps of ranges have {@code after} as key and {@code upTo} as
 * value.
 */
public final class ReceivedRanges {

    /** Largest number of out-of-order ranges. Further ones are not recorded, so peers send them again. */
    public static final int MAX_RANGES = 1_024;

    /** Largest number of refused writes that are tracked individually. If there are more, the oldest are tracked. */
    public static final int MAX_REFUSED = 1_024;

    /** Every write up to this timestamp is known. */
    private long knownUpTo;

    /** The received ranges after {@link #knownUpTo}. They neither touch nor overlap. */
    private final TreeMap<Long, Long> outOfOrder = new TreeMap<>();

    /** The timestamps of the refused writes that are tracked. */
    private final NavigableSet<Long> refused = new TreeSet<>();

    /** Whether more than {@link #MAX_REFUSED} writes were refused, so that {@link #refused} is incomplete. */
    private boolean hasUntrackedRefusals;

    /** Returns the timestamp up to which every write is held or superseded; 0 if nothing was received. */
    public long watermark() {
        return refused.isEmpty() ? knownUpTo : Math.min(knownUpTo, refused.first() - 1);
    }

    /** Returns the timestamp up to which every write is held, superseded or refused. */
    public long knownUpTo() {
        return knownUpTo;
    }

    /** Returns the end of the last received range, whether there is a gap before it or not. */
    public long lastKnown() {
        return outOfOrder.isEmpty() ? knownUpTo : outOfOrder.lastEntry().getValue();
    }

    /** Returns the highest timestamp t for which all of {@code (after, t]} is known; {@code after} if there is none. */
    public long endOfKnownRangeAfter(long after) {
        Map.Entry<Long, Long> range = outOfOrder.floorEntry(after);
        long end = after <= knownUpTo || range == null ? knownUpTo : range.getValue();
        return Math.max(after, end);
    }

    /** Returns whether a range has been received although an earlier one is missing. */
    public boolean hasGap() {
        return !outOfOrder.isEmpty();
    }

    /** Returns whether any part of {@code (after, upTo]} has been received. */
    public boolean overlaps(long after, long upTo) {
        Map.Entry<Long, Long> range = outOfOrder.lowerEntry(upTo);
        return after < knownUpTo || (range != null && range.getValue() > after);
    }

    /** Returns whether a write was refused that is not known to be superseded. */
    public boolean hasRefusedWrites() {
        return !refused.isEmpty();
    }

    /** Returns whether more writes were refused than are tracked individually. */
    public boolean hasUntrackedRefusals() {
        return hasUntrackedRefusals;
    }

    /** Returns the timestamps of the tracked refused writes that are higher than {@code after}. */
    public Set<Long> refusedAfter(long after) {
        return refused.tailSet(after, false);
    }

    /**
     * Returns the ranges after the watermark in which every write is held or superseded: the known ranges, split around
     * each refused write. If some refusals are untracked, the ranges after the last tracked one are left out. The
     * caller must not modify the result.
     */
    public Map<Long, Long> heldOutOfOrder() {
        if (refused.isEmpty()) {
            return outOfOrder;
        }
        NavigableMap<Long, Long> held = new TreeMap<>(outOfOrder);
        if (watermark() < knownUpTo) {
            held.put(watermark(), knownUpTo);
        }
        for (long timestamp : refused) {
            exclude(held, timestamp);
        }
        return hasUntrackedRefusals ? new TreeMap<>(held.headMap(refused.last())) : held;
    }

    /** Removes one timestamp from the range that contains it, and keeps the parts before and after it. */
    private static void exclude(NavigableMap<Long, Long> ranges, long timestamp) {
        Map.Entry<Long, Long> range = ranges.lowerEntry(timestamp);
        if (range != null && timestamp <= range.getValue()) {
            ranges.remove(range.getKey());
            if (range.getKey() < timestamp - 1) {
                ranges.put(range.getKey(), timestamp - 1);
            }
            if (timestamp < range.getValue()) {
                ranges.put(timestamp, range.getValue());
            }
        }
    }

    /** Returns whether this timestamp is in a received range, in order or not, and is not tracked as refused. */
    public boolean covers(long timestamp) {
        Map.Entry<Long, Long> range = outOfOrder.lowerEntry(timestamp);
        boolean isKnown = timestamp <= knownUpTo || (range != null && timestamp <= range.getValue());
        return isKnown && !refused.contains(timestamp);
    }

    /**
     * Records that {@code (after, upTo]} has been received. This clears earlier refusals within the range, so the
     * caller must call {@link #markRefused} afterwards for each write that it has refused this time.
     */
    public void cover(long after, long upTo) {
        if (!refused.isEmpty()) {
            refused.subSet(after, false, Math.max(after, upTo), true).clear();
        }
        if (upTo <= knownUpTo) {
            return;
        }
        if (after <= knownUpTo) {
            knownUpTo = upTo;
        } else if (outOfOrder.size() < MAX_RANGES) {
            addOutOfOrder(after, upTo);
        }
        // If a gap was filled, the ranges that follow it are in order.
        while (!outOfOrder.isEmpty() && outOfOrder.firstKey() <= knownUpTo) {
            knownUpTo = Math.max(knownUpTo, outOfOrder.pollFirstEntry().getValue());
        }
    }

    /** Records that the write with this timestamp was refused, which keeps the watermark before it. */
    public void markRefused(long timestamp) {
        refused.add(timestamp);
        if (refused.size() > MAX_REFUSED) {
            refused.pollLast();
            hasUntrackedRefusals = true;
        }
    }

    /** Stops tracking a refused write because it is superseded, so that the watermark can advance past it. */
    public void removeRefused(long timestamp) {
        refused.remove(timestamp);
    }

    /** Turns all refused writes into gaps, so that peers send them again. The held ranges between them stay known. */
    @SuppressWarnings("ReferenceEquality") // only asks whether this is a copy
    public void forgetRefused() {
        Map<Long, Long> held = heldOutOfOrder();
        knownUpTo = watermark();
        refused.clear();
        hasUntrackedRefusals = false;
        if (held != outOfOrder) {
            outOfOrder.clear();
            held.entrySet().stream()
                    .limit(MAX_RANGES)
                    .forEach(range -> outOfOrder.put(range.getKey(), range.getValue()));
        }
    }

    /**
     * If anything after {@code limit} is known, forgets all that is known after {@code keepUpTo}, and all out-of-order
     * ranges and refusals, so that peers send these writes again. Otherwise does nothing.
     */
    public void truncate(long limit, long keepUpTo) {
        boolean exceedsLimit = knownUpTo > limit
                || (!outOfOrder.isEmpty() && outOfOrder.lastEntry().getValue() > limit);
        if (exceedsLimit) {
            knownUpTo = Math.min(knownUpTo, keepUpTo);
            outOfOrder.clear();
            refused.clear();
            hasUntrackedRefusals = false;
        }
    }

    /** Adds an out-of-order range, merged with all ranges that it touches or overlaps. */
    private void addOutOfOrder(long after, long upTo) {
        long mergedAfter = after;
        long mergedUpTo = upTo;
        Map.Entry<Long, Long> neighbour = outOfOrder.floorEntry(mergedUpTo);
        while (neighbour != null && neighbour.getValue() >= mergedAfter) {
            mergedAfter = Math.min(mergedAfter, neighbour.getKey());
            mergedUpTo = Math.max(mergedUpTo, neighbour.getValue());
            outOfOrder.remove(neighbour.getKey());
            neighbour = outOfOrder.floorEntry(mergedUpTo);
        }
        outOfOrder.put(mergedAfter, mergedUpTo);
    }
}
