package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Lease;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.message.DormantTombstone;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Moves writes that other nodes would refuse into a new history of this node, with acceptable timestamps. {@link
 * Replica#beginHistory} uses one instance for each new history. There are two reasons for it:
 *
 * <ul>
 *   <li>A clock was far ahead, so writes have timestamps in the future. All such writes, of any origin, are moved back
 *       by the same amount, which keeps their order and the intervals between them.
 *   <li>Peers hold writes in the name of this node that it never made. The node abandons that origin, and its entries
 *       move to the new history with their timestamps.
 * </ul>
 *
 * <p>With its future timestamp, a write may have won against writes of other nodes that are newer than its corrected
 * timestamp. So the replica also forgets what it has received after that timestamp, and peers send it again.
 */
final class Restamping {

    /** One minute, as a difference of timestamps. By default, the clocks of members may differ by that much. */
    private static final long OWNER_MARGIN = 60_000L << Version.COUNTER_BITS;

    /** Longest lifetime of the copy of a value that another node owns. That node makes its own copy, unless it ends. */
    private static final long FOREIGN_COPY_MILLIS = 60_000;

    private final KeyIndex keyIndex;
    private final History newHistory;
    private final long maxTimestamp;
    private final long earlierBy;
    private final List<Update> updates = new ArrayList<>();

    /** The timestamp that was assigned last; 0 before the first. */
    private long lastAssigned;

    /** The lowest new timestamp of a write that was moved back; {@link #maxTimestamp} if there is no lower one. */
    private long lowestCorrected;

    /**
     * Prepares to move writes.
     *
     * @param newOrigin the origin of the new history, which must have no writes yet
     * @param maxTimestamp the highest timestamp that peers accept; all writes with a higher one are moved back
     * @param earlierBy the amount by which their timestamps are lowered; more, if they would still be too high
     */
    Restamping(KeyIndex keyIndex, NodeId newOrigin, long maxTimestamp, long earlierBy) {
        this.keyIndex = keyIndex;
        this.newHistory = keyIndex.histories().getOrCreate(newOrigin);
        this.maxTimestamp = maxTimestamp;
        this.earlierBy = earlierBy;
        this.lowestCorrected = maxTimestamp;
    }

    /**
     * Moves the entries in the order of their versions, and then the dormant tombstones, which are deletes of which
     * only the hash of the key is kept. Returns an update for each moved entry.
     *
     * @param abandonedOrigin an origin whose entries are all moved, whatever their timestamps; null if there is none
     * @param leaseMillis the time on the clock for lifetimes
     */
    List<Update> moveWrites(@Nullable NodeId abandonedOrigin, long leaseMillis) {
        boolean hasSteps = keyIndex.histories().listed().values().stream().anyMatch(history -> history.lastStep() > 0);
        keyIndex.stream()
                .filter(entry ->
                        entry.timestamp() > maxTimestamp || entry.origin().equals(abandonedOrigin))
                .map(entry -> new Move(entry.key(), preferredTimestamp(entry), entry.version()))
                .sorted(Comparator.comparingLong(Move::preferred).thenComparing(Move::version))
                .toList()
                .forEach(move -> moveEntry(Objects.requireNonNull(keyIndex.get(move.key)), leaseMillis));
        for (History history : List.copyOf(keyIndex.histories().listed().values())) {
            if (history != newHistory) {
                history.dormantTombstones()
                        .between(maxTimestamp, Long.MAX_VALUE)
                        .forEach(this::moveDormant);
            }
        }
        keyIndex.superseded().forgetSuccessorsAfter(maxTimestamp);
        keyIndex.histories().truncateAll(lowestCorrected, newHistory);
        keyIndex.histories().cover(newHistory, 0, lastAssigned);
        if (hasSteps) {
            newHistory.raiseLastStep(lastAssigned);
        }
        return updates;
    }

    /** An entry to move, without its value: packed events must not all be unpacked while their chunks exist. */
    private record Move(Bytes key, long preferred, Version version) {}

    private long corrected(long futureTimestamp) {
        return Math.min(maxTimestamp, futureTimestamp - earlierBy);
    }

    /**
     * A write of this node stays later than the one that it has replaced, if that is not moved: peers may still hold
     * it. A moved value is owned by this node, so the copy that its real owner makes has to win.
     */
    private long preferredTimestamp(Entry entry) {
        if (entry.timestamp() <= maxTimestamp) {
            return entry.timestamp();
        }
        long corrected = corrected(entry.timestamp());
        if (isForeign(entry)) {
            return entry.isOwned() ? corrected - OWNER_MARGIN : corrected;
        }
        long afterReplaced = (entry.writtenMillis() - entry.seenMillis() + 1) << Version.COUNTER_BITS;
        boolean isReplacedKept = entry.seenMillis() != Entry.NONE_SEEN && afterReplaced <= maxTimestamp;
        return isReplacedKept ? Math.max(corrected, afterReplaced) : corrected;
    }

    private boolean isForeign(Entry entry) {
        return !entry.origin().life().equals(newHistory.origin().life());
    }

    private void moveEntry(Entry old, long leaseMillis) {
        if (old.isOwned() && isForeign(old) && !keyIndex.histories().isPresent(old.origin())) {
            // The value is hidden, and moving it would show it.
            keyIndex.remove(old);
            updates.add(Update.dropped(old));
            return;
        }
        long endMillis = leaseMillis + FOREIGN_COPY_MILLIS;
        Lease lease = old.isOwned() && isForeign(old) && !old.isExpiredAt(endMillis)
                ? new Lease(FOREIGN_COPY_MILLIS, endMillis, /* owned= */ true, /* hidden= */ false)
                : old.lease();
        long timestamp = assignTimestamp(old.timestamp(), preferredTimestamp(old));
        Entry moved = new Entry(old.key(), old.value(), timestamp, newHistory.origin(), lease, old.seenMillis());
        updates.add(keyIndex.put(moved, newHistory));
    }

    private void moveDormant(DormantTombstone old) {
        keyIndex.moveDormant(old, assignTimestamp(old.timestamp(), corrected(old.timestamp())), newHistory);
    }

    /** Returns the new timestamp of a write. It is always higher than the previous one, as a history requires. */
    private long assignTimestamp(long oldTimestamp, long preferred) {
        lastAssigned = Math.max(lastAssigned + 1, preferred);
        if (oldTimestamp > maxTimestamp) {
            lowestCorrected = Math.min(lowestCorrected, lastAssigned);
        }
        return lastAssigned;
    }
}
