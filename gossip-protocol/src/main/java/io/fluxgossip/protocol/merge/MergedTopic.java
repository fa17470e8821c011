package io.fluxgossip.protocol.merge;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Lease;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.internal.Hashing;
import io.fluxgossip.protocol.context.KeyChange;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.context.Role;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.store.EntryRules;
import io.fluxgossip.protocol.store.Replica;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The logic of a merging topic (counters, registers or sets) on one node. Such a topic combines concurrent writes to a
 * key instead of keeping the latest one. For that, each writer stores its contribution to a key in an entry of its own,
 * a <i>cell</i>, and the replica spreads cells like any other entries.
 *
 * <p>The node calls this class for three jobs:
 *
 * <ul>
 *   <li>Writing: {@code add}, {@code put} and {@code remove} turn an operation of the application into a write to this
 *       node's cell. They return that write, and the caller applies it to the replica.
 *   <li>Reading: {@link #onCellsChanged} passes changed cells to the {@link MergedStore}, which merges them.
 *   <li>Cleanup: {@link #collectCleanupWrites} and {@link #takeCellsToExpire} remove unneeded cells.
 * </ul>
 */
public final class MergedTopic {

    /** If {@link #collectCleanupWrites} returns this many writes or more, further ones may be waiting. */
    public static final int CLEANUP_BATCH_SIZE = CellCleanup.BATCH_SIZE;

    private final MergeSettings settings;
    private final WriterPresence presence;
    private final Writers writers;
    private final MergedStore store;
    private final CellCleanup cleanup;
    private final KeptCells kept;
    private final BiConsumer<Entry, RuntimeException> onMalformed;

    /** The cells that other cells have made redundant, with the time at which that was noticed; oldest first. */
    private final Map<Entry, Long> redundantSinceMillis = new LinkedHashMap<>();

    /** Cells that the next cleanup deletes: redundant ones, and owned ones from before the topic was opened. */
    private final Set<Entry> staleOwnCells = new LinkedHashSet<>();

    /** The cells that {@link #load} has merged, until the topic is opened. */
    private List<Entry> loaded = List.of();

    /** Null until the topic is opened. */
    private @Nullable Replica replica;

    /**
     * Creates an empty topic, which is filled by {@link #load} and {@link #onOpened}.
     *
     * @param leaseClock converts the time of the calls to the time by which lifetimes are measured
     * @param onMalformed receives the entries that cannot be decoded as cells; they are ignored
     * @param onConflict runs when a partition has lasted so long that a counter may have lost additions
     */
    public MergedTopic(
            MergeSettings settings,
            TopicConfig config,
            WriterPresence presence,
            LongUnaryOperator leaseClock,
            BiConsumer<Entry, RuntimeException> onMalformed,
            Runnable onConflict) {
        this.settings = settings;
        this.presence = presence;
        this.writers = new Writers(presence, leaseClock);
        this.store = new MergedStore(settings.kind());
        this.cleanup = settings.kind() == MergeKind.COUNTER
                ? new CounterCleanup(store, writers, CountRetention.of(config), onConflict)
                : new RegisterCleanup(store, writers);
        this.kept = new KeptCells(store);
        this.onMalformed = onMalformed;
    }

    public MergedStore store() {
        return store;
    }

    /** Sets the time of the following calls. */
    public void advanceTo(long nowMillis) {
        writers.advanceTo(nowMillis);
    }

    /** Returns the rules for the replica that holds the cells. */
    public EntryRules entryRules() {
        return EntryRules.ofCells(this::replacesHeldCell, this::isKeyNeeded);
    }

    /** Merges the cells that were restored from a journal, so that they can be read before the topic is open. */
    public void load(Replica cells) {
        List<Entry> held = new ArrayList<>();
        cells.liveEntries().forEach(held::add);
        store.apply(held, onMalformed);
        store.takeChanges();
        loaded = held;
    }

    /**
     * Called when the topic has been opened: makes this node a writer, and merges all cells of the replica.
     *
     * @param origin the origin of this node's writes to the topic
     * @param replica the cells. Those that have ended since {@link #load} are removed from the store
     * @return a change for each key whose merged value may have changed
     */
    public List<KeyChange<Bytes, Entry>> onOpened(long nowMillis, NodeId origin, Replica replica) {
        writers.onOpened(nowMillis, origin);
        this.replica = replica;
        List<Entry> held = new ArrayList<>();
        loaded.stream()
                .filter(cell -> replica.get(cell.key()) == null)
                .map(Entry::expired)
                .forEach(held::add);
        loaded = List.of();
        held.addAll(replica.tombstonesAndExpiring());
        replica.liveEntries().forEach(held::add);
        applyCells(held);
        return store.takeChanges();
    }

    /**
     * Whether a delete must not become dormant. That of another writer's cell says which value its author has seen, so
     * that a later one is restored. A marked one needs its mark while the key or element has a value.
     */
    private boolean isKeyNeeded(Entry tombstone) {
        Slot slot = registerSlotOf(tombstone);
        if (slot == null) {
            return false;
        }
        boolean isMarked = KeptCells.isMarked(tombstone);
        boolean isOfOtherWriter = Slot.writerOf(tombstone.key()) != Hashing.hash(tombstone.origin());
        return (isOfOtherWriter && (isMarked || !tombstone.expires()))
                || (isMarked && store.registerOf(slot).isShown());
    }

    /** Returns null in a topic of counters, and for an entry that is no cell. */
    private @Nullable Slot registerSlotOf(Entry cell) {
        try {
            return settings.kind() == MergeKind.COUNTER ? null : settings.kind().slotOf(cell);
        } catch (RuntimeException malformed) {
            return null;
        }
    }

    private boolean replacesHeldCell(Entry cell) {
        try {
            Slot slot = settings.kind().slotOf(cell);
            return store.cellsOf(slot.key()).isAnyReplacedBy(slot, cell);
        } catch (RuntimeException malformed) {
            return false;
        }
    }

    private boolean isCell(Entry entry) {
        try {
            settings.kind().emptyCells().with(settings.kind().slotOf(entry), entry);
            return true;
        } catch (RuntimeException malformed) {
            return false;
        }
    }

    private @Nullable NodeId lastWriterOf(Bytes cellKey) {
        return replica == null ? null : replica.heldWrites().lastWriterOf(cellKey.longHash());
    }

    /**
     * Applies changes of cells in the replica, and returns a change for each key whose merged value may have changed.
     */
    public List<KeyChange<Bytes, Entry>> onCellsChanged(List<Update> cellUpdates) {
        for (Update update : cellUpdates) {
            Entry previous = update.previous();
            Entry entry = update.entry();
            if (previous != null
                    && !previous.isTombstone()
                    && (entry == null || entry.isTombstone())
                    && isCell(previous)) {
                cleanup.onValueRemoved(update, entry == null ? lastWriterOf(update.key()) : entry.origin());
                if (update.dropped() && replica != null && replica.role() == Role.OBSERVER) {
                    Slot slot = Slot.fromCellKey(previous.key()); // An observer gives up what the members lack.
                    store.replace(slot, store.cellsOf(slot.key()).without(slot, previous), previous.expired());
                }
            }
        }
        List<Entry> cells = new ArrayList<>(cellUpdates.size());
        List<Slot> slots = new ArrayList<>();
        for (Update update : cellUpdates) {
            cellAfter(update).ifPresent(cell -> passToStore(update, cell, cells, slots));
        }
        applyCells(cells);
        if (!kept.isEmpty()) {
            applyCells(kept.releaseReplaced(slots));
        }
        // Kept cells must not take the room that their replacements need.
        if (!kept.isEmpty() && replica != null && replica.capacity().isHeapNearlyFull()) {
            applyCells(kept.releaseOldest(2 * cellUpdates.size()));
        }
        return store.takeChanges();
    }

    /** @param slots receives the slot of the cell, if that may have kept cells */
    private void passToStore(Update update, Entry cell, List<Entry> forStore, List<Slot> slots) {
        Slot slot = cell.isTombstone() || !kept.isEmpty() ? registerSlotOf(cell) : null;
        if (slot == null) {
            forStore.add(cell);
        } else {
            kept.pass(slot, update, cell, forStore);
            slots.add(slot);
        }
    }

    /** Returns the new entry of a cell. If the update has left none, returns the previous entry without its value. */
    private static Optional<Entry> cellAfter(Update update) {
        return update.entry() != null
                ? Optional.of(update.entry())
                : Optional.ofNullable(update.previous()).map(Entry::expired);
    }

    /** Applies cells to the store, and records what has to be cleaned up later. */
    private void applyCells(List<Entry> cells) {
        Function<Bytes, Cells> before = store.currentCells();
        Map<Entry, Slot> slots = store.apply(cells, onMalformed);
        slots.forEach((cell, slot) -> {
            long writer = Slot.writerOf(cell.key());
            writers.recordOrigin(writer, cell);
            cleanup.onCellChanged(slot, cell, before.apply(slot.key()));
            boolean isOwnedValue = cell.isOwned() && !cell.isTombstone();
            if (isOwnedValue && writers.isEarlierOwnWriter(writer, cell.origin())) {
                staleOwnCells.add(cell);
            }
            for (Entry redundant : store.cellsOf(slot.key()).redundantCells(slot)) {
                if (!isDeletedByOtherNode(slot, redundant)) {
                    redundantSinceMillis.putIfAbsent(redundant, writers.nowMillis());
                }
            }
        });
    }

    /**
     * Whether a redundant cell waits for a delete, which also reaches journals and absent members, instead of expiring
     * locally. Its writer deletes it, if that is a known member; {@link RegisterCleanup} if it has departed.
     */
    private boolean isDeletedByOtherNode(Slot slot, Entry cell) {
        boolean writerDeletes = presence.knowsNameOf(cell.origin().life());
        if (cell.isOwned()) {
            return writerDeletes;
        }
        return settings.kind() != MergeKind.COUNTER
                && (writerDeletes || writers.statusOf(Slot.writerOf(cell.key())) != WriterPresence.Status.PRESENT)
                && store.registerOf(slot).isReplacedUntilItsEnd(cell);
    }

    private boolean isDeletedByThisNode(Entry cell) {
        return cell.expires()
                && (cell.isOwned() || settings.kind() != MergeKind.COUNTER)
                && presence.mayWrite()
                && writers.isOwn(Slot.writerOf(cell.key()));
    }

    // Cleanup

    /** Gives up one batch of what was kept of ended cells, and returns whether further ones may be due. */
    public boolean releaseEndedCells() {
        cleanup.releaseKeptCells();
        return applyReleased(kept.releaseEnded(this::hasEnded));
    }

    private boolean hasEnded(Entry cell) {
        return cell.isExpiredAt(writers.leaseMillis())
                || (cell.isOwned() && presence.statusOf(cell.origin().life()) != WriterPresence.Status.PRESENT);
    }

    /**
     * Gives up one batch of the deleted cells that readers still see, and returns whether further ones may be due.
     *
     * @param number what {@link #lastKeptNumber} has returned before a catch-up that has now ended
     */
    public boolean releaseKeptUpTo(long number) {
        return applyReleased(kept.releaseUpTo(number));
    }

    private boolean applyReleased(List<Entry> endedCells) {
        applyCells(endedCells);
        return endedCells.size() >= CLEANUP_BATCH_SIZE;
    }

    /** Returns the changes of keys that the release of cells has caused. */
    public List<KeyChange<Bytes, Entry>> takeChanges() {
        return store.takeChanges();
    }

    /** See {@link KeptCells#lastNumber}. */
    public long lastKeptNumber() {
        return kept.lastNumber();
    }

    /** Whether readers see cells that are deleted. */
    public boolean keepsCells() {
        return !kept.isEmpty();
    }

    /** Charges the heap budget for what the replica does not hold: the merged keys and the kept cells. */
    public void chargeTo(Replica cells) {
        cells.capacity().chargeMerged(store.size(), store.elementCount(), kept.cellCount(), kept.payloadBytes());
    }

    /**
     * Runs one cleanup pass, and returns the writes that this node has to apply so that cells do not pile up; none if
     * it has no right to write. Call it a second after a change of cells or members, at {@link #nextCleanupMillis}, and
     * again at once if it has returned at least {@link #CLEANUP_BATCH_SIZE} writes.
     *
     * @param propagationMillis the longest time that a write takes to reach all members if there is no partition
     */
    public List<PendingWrite> collectCleanupWrites(long nowMillis, long propagationMillis) {
        writers.startPass(nowMillis, propagationMillis, replica != null && replica.hasRefusedWrites());
        if (!presence.mayWrite()) {
            return List.of();
        }
        List<PendingWrite> writes = new ArrayList<>(cleanup.collectWrites());
        List<Entry> stale = staleOwnCells.stream().limit(CLEANUP_BATCH_SIZE).toList();
        stale.forEach(staleOwnCells::remove);
        stale.stream()
                .filter(cell -> replica != null && replica.holds(cell))
                .forEach(cell -> writes.add(deleteOf(cell)));
        return List.copyOf(writes);
    }

    /** Returns whether cells of this node wait for their deletes, of which a cleanup pass returns one batch. */
    public boolean hasStaleOwnCells() {
        return !staleOwnCells.isEmpty() && presence.mayWrite();
    }

    private PendingWrite deleteOf(Entry cell) {
        Slot slot = registerSlotOf(cell);
        return slot == null
                ? new PendingWrite(cell.key(), null)
                : store.registerOf(slot).deleteOf(cell);
    }

    /**
     * Returns, once, a batch of the redundant cells that the caller has to expire locally. A cell is returned only
     * after the cell that made it redundant has had time to reach all members. Otherwise that cell could be lost with
     * its writer after the redundant one has expired, and the data of both would be lost.
     */
    public List<Entry> takeCellsToExpire() {
        List<Entry> toExpire = dueRedundantCells().limit(CLEANUP_BATCH_SIZE).toList();
        toExpire.forEach(redundantSinceMillis::remove);
        toExpire.stream().filter(this::isDeletedByThisNode).forEach(staleOwnCells::add);
        return toExpire.stream().filter(cell -> !isDeletedByThisNode(cell)).toList();
    }

    /** Returns whether cells are due for {@link #takeCellsToExpire}. */
    public boolean hasCellsToExpire() {
        return dueRedundantCells().findAny().isPresent();
    }

    private Stream<Entry> dueRedundantCells() {
        return redundantSinceMillis.entrySet().stream()
                .takeWhile(since -> writers.nowMillis() - since.getValue() >= writers.propagationMillis())
                .map(Map.Entry::getKey);
    }

    /** Returns when the next cleanup has work if neither cells nor members change; empty if it never will. */
    public OptionalLong nextCleanupMillis() {
        if (!kept.isEmpty() || hasStaleOwnCells()) {
            return OptionalLong.of(writers.nowMillis());
        }
        long expiryMillis = redundantSinceMillis.values().stream()
                .findFirst()
                .map(since -> since + writers.propagationMillis())
                .orElse(CellCleanup.NEVER);
        long dueMillis = Math.min(expiryMillis, cleanup.nextDueMillis());
        return dueMillis == CellCleanup.NEVER ? OptionalLong.empty() : OptionalLong.of(dueMillis);
    }

    // Writes of the application

    /**
     * Returns the write that adds {@code delta} to a counter.
     *
     * @throws ArithmeticException if the total of this node's additions would leave the range of a {@code long}
     */
    public PendingWrite add(Bytes key, long delta) {
        Dot write = writers.nextDot(writers.ownId());
        return ownCellWrite(
                new Slot(key, Bytes.EMPTY), ((CounterCells) store.cellsOf(key)).encodeAddition(write, delta));
    }

    /** Returns the write that sets a register. It replaces all concurrent values (siblings) that this node holds. */
    public PendingWrite put(Bytes key, Bytes value) {
        return replacingWrite(new Slot(key, Bytes.EMPTY), value);
    }

    /** Returns whether each write ends by itself, with its writer or after a lifetime. */
    public boolean hasLeases() {
        return settings.lease() != null;
    }

    public boolean isOwned() {
        return settings.owned();
    }

    /**
     * Returns the value that this node has written to a register, if readers see it; otherwise null. For any thread.
     */
    public @Nullable Bytes ownValueOf(Bytes key) {
        return store.registerOf(new Slot(key, Bytes.EMPTY)).shownValueOf(writers.ownId());
    }

    /** Returns the write that sets this node's value of a register, and leaves those of other nodes in place. */
    public PendingWrite putOwn(Bytes key, Bytes value) {
        return siblingWrite(new Slot(key, Bytes.EMPTY), value);
    }

    private PendingWrite siblingWrite(Slot slot, Bytes value) {
        return ownCellWrite(slot, store.registerOf(slot).encodeSibling(writers.nextDot(writers.ownId()), value));
    }

    /**
     * Returns the write that adds an element to a set. If values are owned, it does not replace the additions of other
     * nodes, so the element stays until the last node that has added it is gone.
     */
    public PendingWrite add(Bytes key, Bytes element) {
        Slot slot = new Slot(key, element);
        return settings.owned() ? siblingWrite(slot, Bytes.EMPTY) : replacingWrite(slot, Bytes.EMPTY);
    }

    /**
     * Returns the write that removes an element from a set; null if the set does not contain it. The write undoes only
     * the additions that this node has received.
     *
     * @param element empty for a register, whose values are all removed
     */
    public @Nullable PendingWrite remove(Bytes key, Bytes element) {
        return removingWrite(new Slot(key, element));
    }

    /**
     * Returns the write that repeats a removal for what has arrived since; null if nothing has. A value that this node
     * has written meanwhile stays, and a later write of another node wins.
     *
     * @param removedMillis the cluster time of the call
     */
    public @Nullable PendingWrite removeOfOthers(Bytes key, Bytes element, long removedMillis) {
        Slot slot = new Slot(key, element);
        RegisterCells register = store.registerOf(slot);
        OptionalLong lastWriteMillis = register.lastShownWriteOfOthers(writers.ownId());
        if (lastWriteMillis.isEmpty() || lastWriteMillis.getAsLong() > removedMillis) {
            return null;
        }
        Bytes own = register.shownValueOf(writers.ownId());
        return own == null ? removingWrite(slot) : replacingWrite(slot, own);
    }

    private PendingWrite replacingWrite(Slot slot, Bytes value) {
        return ownCellWrite(
                slot,
                store.registerOf(slot)
                        .encodeReplacement(
                                writers.nextDot(writers.ownId()),
                                value,
                                writers,
                                writer -> isLongDeleted(slot, writer)));
    }

    /**
     * A young node has not seen any writer absent for the forget time, but it can tell that from the age of a delete.
     */
    private boolean isLongDeleted(Slot slot, long writer) {
        WriterPresence.Status status = writers.statusOf(writer);
        if (replica == null
                || replica.hasRefusedWrites()
                || status == WriterPresence.Status.PRESENT
                || status == WriterPresence.Status.FAILED) {
            return false;
        }
        Bytes cellKey = slot.cellKey(writer);
        if (lastWriterOf(cellKey) == null) {
            return replica.gcWatermark() > 0; // The delete has been purged.
        }
        return replica.heldWrites().hasEndedBy(cellKey.longHash(), writers.nowMillis() - writers.forgetMillis());
    }

    private @Nullable PendingWrite removingWrite(Slot slot) {
        RegisterCells register = store.registerOf(slot);
        if (!register.isShown()) {
            return null;
        }
        // Null if there is no write of another writer to replace; then a plain delete of this node's cell is enough.
        Bytes removal = register.encodeReplacement(
                writers.nextDot(writers.ownId()), null, writers, writer -> isLongDeleted(slot, writer));
        Lease lease = removal == null ? null : settings.removalLease();
        return new PendingWrite(slot.cellKey(writers.ownId()), removal, lease, null, PendingWrite.Purpose.REMOVAL);
    }

    private PendingWrite ownCellWrite(Slot slot, @Nullable Bytes encodedCell) {
        return new PendingWrite(slot.cellKey(writers.ownId()), encodedCell, settings.lease(), null);
    }
}
