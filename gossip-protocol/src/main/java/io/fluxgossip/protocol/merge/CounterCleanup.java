package io.fluxgossip.protocol.merge;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.table.HashTrie;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Garbage collection for a topic of counters. Each writer keeps its count for a counter in an entry of its own, a
 * <i>cell</i>. When a writer has departed, this node <i>absorbs</i> its cells: it copies their counts into cells of its
 * own, so that the originals can expire without changing any counter. {@link CounterCells} has the arithmetic.
 *
 * <p>One member is enough for this, so members wait in the order of their start. The oldest one absorbs first. If it
 * does not, for example because it has not opened the topic, the next one does once that write would have arrived.
 *
 * <p>If a cell expires before its counter, its writer writes the same count again, with the time that the counter has
 * left. If the writer does not, the members absorb the cell in that order.
 */
final class CounterCleanup implements CellCleanup {

    /** Time for which a writer must have been absent before the oldest member absorbs its cells. */
    private static final long MIN_ABSENCE_MILLIS = 1_000;

    private final MergedStore store;
    private final Writers writers;
    private final CountRetention retention;
    private final Runnable onConflict;

    /** The counters in which a writer has a cell without an owner, by writer ID. */
    private final Map<Long, KeysOfWriter> keysByWriter = new HashMap<>();

    /** The counters in which another member has absorbed the count of this node, although this node is up. */
    private final Set<Slot> toReclaim = new LinkedHashSet<>();

    /** The counters with a cell that the replica has removed too early, with the time of that; oldest first. */
    private final Map<Slot, Long> removedSinceMillis = new LinkedHashMap<>();

    /** The counters with a cell that has expired before them, with the time of that; oldest first. */
    private final Map<Slot, Long> expiredSinceMillis = new LinkedHashMap<>();

    /** The counters in which the cell has expired into which this node has absorbed others. */
    private final Set<Slot> toAbsorbAgain = new LinkedHashSet<>();

    /** The keys of some counters, which are read in batches and in a circle. A hash table would grow in one step. */
    private static final class KeysOfWriter {
        private HashTrie<Bytes, Boolean> keys = HashTrie.empty();

        /** The last key of the previous batch; null to begin with the first key. */
        private @Nullable Bytes last;

        void add(Bytes key) {
            if (keys.get(key) == null) {
                keys = keys.with(key, true);
            }
        }

        void remove(Bytes key) {
            keys = keys.with(key, null);
        }

        boolean isEmpty() {
            return keys.size() == 0;
        }

        List<Slot> nextBatch() {
            List<Slot> batch = new ArrayList<>();
            while (batch.size() < Math.min(BATCH_SIZE, keys.size())) {
                last = keys.nextDifference(HashTrie.empty(), last);
                if (last != null) {
                    batch.add(new Slot(last, Bytes.EMPTY));
                }
            }
            return batch;
        }
    }

    /** @param onConflict runs when a base of other members may have replaced additions */
    CounterCleanup(MergedStore store, Writers writers, CountRetention retention, Runnable onConflict) {
        this.store = store;
        this.writers = writers;
        this.retention = retention;
        this.onConflict = onConflict;
    }

    @Override
    public void onCellChanged(Slot slot, Entry entry, Cells before) {
        long writer = Slot.writerOf(entry.key());
        if (entry.expires() && !entry.isShown()) {
            endIfExpired(slot, entry);
            if (!((CounterCells) before).hasCellOf(writer)) {
                dropIfOfEarlierCounter(slot, entry);
            }
        }
        trackRemovedCells(slot);
        CounterCells cells = cellsOf(slot);
        if (writers.hasSeenFailure() && cells.hasBaseInConflictWith((CounterCells) before)) {
            onConflict.run();
        }
        if (!cells.hasPlainCellOf(writer) && cells.isAbsorbed(writers.ownId())) {
            toReclaim.add(slot);
        }
        if (entry.expires() && cells.hasRemovedCellOf(writers.absorberId())) {
            toAbsorbAgain.add(slot);
        }
        track(writer, slot.key(), !entry.isTombstone() && !entry.isOwned() && cells.hasCellOf(writer));
    }

    /** Removes all cells of a counter at once if its lifetime has ended, so that readers see no partial sum. */
    private void endIfExpired(Slot slot, Entry cause) {
        if (isExpired(slot)) {
            store.replace(slot, CounterCells.EMPTY, cause.expired());
        }
    }

    private boolean isExpired(Slot slot) {
        return cellsOf(slot).lastCellIfExpiredAt(writers.leaseMillis()).isPresent();
    }

    /** A journal records no expiry, so it may restore a cell of a counter that had ended and has begun again. */
    private void dropIfOfEarlierCounter(Slot slot, Entry hidden) {
        CounterCells cells = cellsOf(slot);
        if (!hidden.isTombstone() && !hidden.isOwned() && !cells.isEmpty() && cells.hasBegunAfter(hidden)) {
            store.replace(slot, cells.without(slot, hidden), hidden.expired());
        }
    }

    private void trackRemovedCells(Slot slot) {
        CounterCells cells = cellsOf(slot);
        if (cells.hasRemovedCells()) {
            (cells.hasLifetime() ? expiredSinceMillis : removedSinceMillis).putIfAbsent(slot, writers.nowMillis());
        } else {
            removedSinceMillis.remove(slot);
            expiredSinceMillis.remove(slot);
        }
    }

    private void track(long writer, Bytes key, boolean hasCell) {
        if (hasCell) {
            keysByWriter.computeIfAbsent(writer, _ -> new KeysOfWriter()).add(key);
            return;
        }
        KeysOfWriter keys = keysByWriter.get(writer);
        if (keys != null) {
            keys.remove(key);
            if (keys.isEmpty()) {
                keysByWriter.remove(writer);
            }
        }
    }

    /** Whether a writer has been absent for so long that it is this node's turn to absorb its cells. */
    private boolean isDueForAbsorption(long writer) {
        return writers.absenceMillis(writer) >= turnMillis();
    }

    private long turnMillis() {
        return MIN_ABSENCE_MILLIS + writers.olderMemberCount() * millisPerMember();
    }

    /** Returns the time in which another member runs its cleanup, and the writes of that arrive. */
    private long millisPerMember() {
        return MIN_ABSENCE_MILLIS + writers.propagationMillis();
    }

    /** Returns when it is this node's turn to absorb an expired cell. Its writer has the first turn. */
    private long turnAfterExpiryAt(long expiryMillis) {
        return expiryMillis + millisPerMember() + turnMillis();
    }

    @Override
    public long nextDueMillis() {
        long dueMillis = Stream.concat(
                        removedSinceMillis.values().stream().limit(1).map(writers::whenCaughtUpSince),
                        expiredSinceMillis.values().stream().limit(1).map(this::turnAfterExpiryAt))
                .reduce(NEVER, Math::min);
        if (!writers.mayWrite()) {
            // An overdue cell stays until another node absorbs it.
            return Math.max(dueMillis, writers.nowMillis() + writers.settleMillis());
        }
        for (long writer : keysByWriter.keySet()) {
            long absenceMillis = writers.absenceMillis(writer);
            if (absenceMillis >= 0) {
                dueMillis = Math.min(dueMillis, writers.nowMillis() - absenceMillis + turnMillis());
            }
        }
        return toReclaim.isEmpty() && toAbsorbAgain.isEmpty() ? dueMillis : writers.nowMillis();
    }

    @Override
    public List<PendingWrite> collectWrites() {
        Set<Slot> overdue = new LinkedHashSet<>(overdueSlots());
        toAbsorbAgain.stream().limit(BATCH_SIZE).forEach(overdue::add);
        overdue.forEach(toAbsorbAgain::remove);
        Set<Slot> toAbsorb = new LinkedHashSet<>(overdue);
        keysByWriter.forEach((writer, keys) -> {
            if (toAbsorb.size() < BATCH_SIZE && isDueForAbsorption(writer)) {
                toAbsorb.addAll(keys.nextBatch());
            }
        });
        List<PendingWrite> writes = new ArrayList<>();
        toAbsorb.forEach(slot -> absorb(slot, overdue.contains(slot), writes));
        toReclaim.stream().limit(BATCH_SIZE).toList().forEach(slot -> reclaim(slot, writes));
        return writes;
    }

    private CounterCells cellsOf(Slot slot) {
        return (CounterCells) store.cellsOf(slot.key());
    }

    /** Returns counters with a removed cell, if the cell that has absorbed it should have arrived by this time. */
    private List<Slot> overdueSlots() {
        return Stream.concat(
                        expiredSinceMillis.entrySet().stream()
                                .takeWhile(since -> writers.nowMillis() >= turnAfterExpiryAt(since.getValue())),
                        removedSinceMillis.entrySet().stream()
                                .takeWhile(since -> writers.hasCaughtUpSince(since.getValue())))
                .limit(BATCH_SIZE)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** An overdue cell is part of the base if it is older than that. {@link #collectWrites} absorbs the others. */
    @Override
    public void releaseKeptCells() {
        for (Slot slot : overdueSlots()) {
            for (Entry cell : cellsOf(slot).removedBeforeBase()) {
                store.replace(slot, cellsOf(slot).without(slot, cell), cell.expired());
            }
            cellsOf(slot).lastCellIfExpiredAt(writers.leaseMillis()).ifPresent(last -> endIfExpired(slot, last));
            trackRemovedCells(slot);
        }
    }

    /**
     * Writes the count of this node again, after its cell has expired before the counter, or after another member has
     * wrongly considered the node departed and absorbed the count. That copy would otherwise become part of the base
     * days later, and would be added twice if this node continued from it at that moment.
     */
    private void reclaim(Slot slot, List<PendingWrite> writes) {
        toReclaim.remove(slot);
        if (!isExpired(slot) && cellsOf(slot).isAbsorbed(writers.ownId())) {
            Bytes cell = cellsOf(slot).encodeAddition(writers.nextDot(writers.ownId()), 0);
            writes.add(writeOf(slot, writers.ownId(), cell));
        }
    }

    /** Adds the write that absorbs the cells of departed writers in one counter, if there are any. */
    private void absorb(Slot slot, boolean absorbsRemoved, List<PendingWrite> writes) {
        Bytes cell = cellsOf(slot)
                .encodeAbsorption(
                        writers.nextDot(writers.absorberId()),
                        entry -> !entry.isOwned() && isDueForAbsorption(Slot.writerOf(entry.key())),
                        writers::mayReturn,
                        absorbsRemoved,
                        TimeUnit.MILLISECONDS.toMinutes(writers.nowMillis()),
                        retention);
        if (cell != null && !isExpired(slot)) {
            writes.add(writeOf(slot, writers.absorberId(), cell));
        }
    }

    private PendingWrite writeOf(Slot slot, long writer, Bytes cell) {
        return PendingWrite.ofCleanup(
                slot.cellKey(writer), cell, cellsOf(slot).remainingLeaseAt(writers.leaseMillis()));
    }
}
