package io.fluxgossip.protocol.merge;

import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Lease;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.context.RecentMap;
import io.fluxgossip.protocol.context.Update;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The cells of registers that the replica has deleted, and that readers still see. The cleanup deletes a cell that
 * another writer has replaced. The two writes are in different histories, so the delete can arrive first, and the key
 * would have no value until the replacement follows. The {@link MergedStore} is therefore given such a delete only when
 * the replacement has arrived, or when this node has caught up with the members.
 *
 * <p>A removal by the application can be a delete too, and must not wait. So the cleanup <i>marks</i> its delete: it
 * has the form of a value that has expired after 1 ms, which every version stores and passes on. A dormant delete has
 * lost its mark, and applies at once.
 *
 * <p>A kept cell is <i>released</i> when it is replaced or removed, after a catch-up, at the end of its lease, or when
 * the heap is needed.
 */
final class KeptCells {

    private static final Lease MARK = new Lease(1, 0);

    /** Number of slots whose last plain delete is remembered. */
    private static final int MAX_REMOVALS = 4_096;

    private final MergedStore store;
    private final Map<Slot, KeptInSlot> bySlot = new LinkedHashMap<>();

    /**
     * The timestamps of plain deletes after which a slot still showed a cell, whose replacement they may have removed.
     */
    private final Map<Slot, Long> removals = new RecentMap<>(MAX_REMOVALS);

    private long lastNumber;

    private int cellCount;
    private long payloadBytes;

    /** A cell that readers see, and the delete that the store has not been given. */
    private record Kept(Entry cell, Entry delete) {}

    /** The kept cells of one slot. */
    private static final class KeptInSlot {
        private final List<Kept> cells = new ArrayList<>(1);

        /** The number of the last marked delete in this slot; 0 if there was none. */
        private long number;
    }

    KeptCells(MergedStore store) {
        this.store = store;
    }

    static PendingWrite markedDeleteOf(Entry cell) {
        return new PendingWrite(cell.key(), null, MARK, null);
    }

    static boolean isMarked(Entry entry) {
        return entry.isTombstone() && entry.ttlMillis() == MARK.ttlMillis();
    }

    /** Returns a marked delete as a plain one, so that readers do not take it for an expiry. */
    private static Entry withoutMark(Entry delete) {
        return new Entry(delete.key(), null, delete.timestamp(), delete.origin(), null, delete.seenMillis());
    }

    /**
     * Records an update, and adds what the store is to be given for it, unless that is a delete which has to wait.
     *
     * @param after the new state of the cell
     */
    void pass(Slot slot, Update update, Entry after, List<Entry> forStore) {
        Entry previous = update.previous();
        boolean isMarked =
                update.entry() != null && isMarked(after) && (previous == null || !after.isSameWriteAs(previous));

        Entry plain = isMarked ? withoutMark(after) : after;
        RegisterCells register = store.registerOf(slot);
        long writer = Slot.writerOf(update.key());
        Entry shown = isMarked ? register.shownCellOf(writer) : null;
        boolean isPlainDelete = update.entry() != null && after.isTombstone() && !after.expires();
        if (isPlainDelete && register.showsCellOfOtherWriterThan(writer)) {
            removals.put(slot, Math.max(after.timestamp(), removals.getOrDefault(slot, 0L)));
        }
        KeptInSlot inSlot = shown == null ? bySlot.get(slot) : bySlot.computeIfAbsent(slot, first -> new KeptInSlot());
        if (inSlot != null) {
            take(inSlot, kept -> kept.cell.key().equals(update.key()));
            if (isMarked) {
                inSlot.number = ++lastNumber; // The replacement may have been replaced itself.
            }
        }
        if (inSlot == null || shown == null) {
            forStore.add(plain);
            return;
        }

        inSlot.cells.add(new Kept(shown, plain));
        cellCount++;
        payloadBytes += shown.payloadBytes();
    }

    /** Returns the deletes that need not wait any more, after the store has been given what changed in these slots. */
    List<Entry> releaseReplaced(Collection<Slot> changed) {
        List<Entry> deletes = new ArrayList<>();
        for (Slot slot : changed) {
            KeptInSlot inSlot = bySlot.get(slot);
            if (inSlot != null) {
                deletes.addAll(deletesOf(release(slot, inSlot, kept -> isReplacedOrRemoved(slot, kept))));
            }
        }
        return deletes;
    }

    /** A write stops naming a cell that is deleted and old, so any later write may stand for its replacement. */
    private boolean isReplacedOrRemoved(Slot slot, Kept kept) {
        RegisterCells register = store.registerOf(slot);
        long unnamedMillis =
                Math.max(kept.delete.writtenMillis(), kept.cell.writtenMillis() + Writers.MIN_FORGET_MILLIS);
        return !register.shows(kept.cell)
                || register.hasCellWrittenAfter(unnamedMillis)
                || removals.getOrDefault(slot, 0L) > kept.cell.timestamp();
    }

    /** Returns one batch of the deletes in slots whose last marked delete has at most this number. */
    List<Entry> releaseUpTo(long number) {
        return deletesOf(releaseBatch(inSlot -> inSlot.number <= number, kept -> true, CellCleanup.BATCH_SIZE));
    }

    /** Returns the deletes of so many slots, which have waited longest. */
    List<Entry> releaseOldest(int slots) {
        return deletesOf(releaseBatch(inSlot -> true, kept -> true, slots));
    }

    private static List<Entry> deletesOf(List<Kept> released) {
        return released.stream().map(Kept::delete).toList();
    }

    /** Returns one batch of the cells that would have ended anyway, as expired ones. */
    List<Entry> releaseEnded(Predicate<Entry> hasEnded) {
        Predicate<Kept> isDue = kept -> hasEnded.test(kept.cell);
        return releaseBatch(inSlot -> inSlot.cells.stream().anyMatch(isDue), isDue, CellCleanup.BATCH_SIZE).stream()
                .map(kept -> kept.cell.isOwned() ? kept.cell.hidden(true).expired() : kept.cell.expired())
                .toList();
    }

    private List<Kept> releaseBatch(Predicate<KeptInSlot> isSlotDue, Predicate<Kept> isDue, int maxSlots) {
        Map<Slot, KeptInSlot> batch = new LinkedHashMap<>();
        bySlot.entrySet().stream()
                .filter(slot -> isSlotDue.test(slot.getValue()))
                .limit(maxSlots)
                .forEach(slot -> batch.put(slot.getKey(), slot.getValue()));
        List<Kept> released = new ArrayList<>();
        batch.forEach((slot, inSlot) -> released.addAll(release(slot, inSlot, isDue)));
        return released;
    }

    private List<Kept> release(Slot slot, KeptInSlot inSlot, Predicate<Kept> isDue) {
        List<Kept> released = take(inSlot, isDue);
        if (inSlot.cells.isEmpty()) {
            bySlot.remove(slot);
        }
        return released;
    }

    private List<Kept> take(KeptInSlot inSlot, Predicate<Kept> isDue) {
        List<Kept> taken = inSlot.cells.stream().filter(isDue).toList();
        inSlot.cells.removeAll(taken);
        cellCount -= taken.size();
        payloadBytes -=
                taken.stream().mapToLong(kept -> kept.cell.payloadBytes()).sum();
        return taken;
    }

    /** Returns the number of the last marked delete that concerned a kept cell. */
    long lastNumber() {
        return lastNumber;
    }

    boolean isEmpty() {
        return bySlot.isEmpty();
    }

    int cellCount() {
        return cellCount;
    }

    /** Returns the size of the keys and values of all kept cells. */
    long payloadBytes() {
        return payloadBytes;
    }
}
