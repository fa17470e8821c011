package io.fluxgossip.protocol.merge;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.protocol.context.KeyChange;
import io.fluxgossip.protocol.context.RecentMap;
import io.fluxgossip.protocol.store.Store;
import io.fluxgossip.protocol.table.HashTrie;
import io.fluxgossip.protocol.table.StoreSnapshot;
import io.fluxgossip.protocol.table.TrieSnapshot;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Store} from which applications read a merging topic. The replica of such a topic holds one entry per key
 * and writer, a <i>cell</i>. This store groups the cells by the application's key, and shows one merged entry for each.
 *
 * <p>{@link MergedTopic} applies the changes. Each batch of changes publishes a new immutable snapshot, so
 * any thread may read without locking.
 */
public final class MergedStore implements Store {

    /** Number of removed keys for which the cause of removal is remembered for subscribers. */
    private static final int MAX_REMOVED_KEYS = 16_384;

    private final MergeKind kind;
    private final LargeSets largeSets = new LargeSets();

    /** The tombstones of keys that have lost their last cell. They show whether a key expired or was deleted. */
    private final Map<Bytes, Entry> removedKeys = Collections.synchronizedMap(new RecentMap<>(MAX_REMOVED_KEYS));

    /** The change of each key since the last call of {@link #takeChanges}. */
    private Map<Bytes, Change> changes = new LinkedHashMap<>();

    /** The change of a key. Its entries are merged when a reader asks for them. */
    private record Change(
            Bytes key, @Nullable MergedKey before, @Nullable MergedKey after) implements KeyChange<Bytes, Entry> {

        @Override
        public @Nullable Entry previous() {
            return before == null ? null : before.entry();
        }

        @Override
        public @Nullable Entry entry() {
            return after == null ? null : after.entry();
        }

        @Override
        public @Nullable Supplier<Entry> shownEntry() {
            return after != null && after.cells().isShown() ? after : null;
        }

        @Override
        public int retainedBytes() {
            return before == null ? 0 : before.estimateBytes();
        }
    }

    private volatile Snapshot snapshot = new Snapshot(HashTrie.empty(), 0, 0);

    /**
     * All keys that have a cell, at one moment.
     *
     * @param shownCount number of keys for which readers see a value
     */
    private record Snapshot(HashTrie<Bytes, MergedKey> keys, int shownCount, int elementCount) {
        Cells cellsOf(Bytes key, MergeKind kind) {
            MergedKey merged = keys.get(key);
            return merged == null ? kind.emptyCells() : merged.cells();
        }
    }

    MergedStore(MergeKind kind) {
        this.kind = kind;
    }

    // Changes

    Cells cellsOf(Bytes key) {
        return snapshot.cellsOf(key, kind);
    }

    /** Returns the cells that each key has at this moment, whatever changes later. */
    Function<Bytes, Cells> currentCells() {
        Snapshot current = snapshot;
        return key -> current.cellsOf(key, kind);
    }

    /** Replaces the cells of a key, because of a change of this cell. */
    void replace(Slot slot, Cells cells, Entry changedCell) {
        snapshot = withCells(snapshot, slot, cells, changedCell);
    }

    void replaceRegister(Slot slot, RegisterCells register, Entry changedCell) {
        replace(
                slot,
                cellsOf(slot.key()) instanceof SetCells set ? set.withRegister(slot, register) : register,
                changedCell);
    }

    /** Returns the register of a key, or of one element of a set. Must not be called for a topic of counters. */
    RegisterCells registerOf(Slot slot) {
        Cells cells = cellsOf(slot.key());
        return cells instanceof SetCells set ? set.registerOf(slot.element()) : (RegisterCells) cells;
    }

    /**
     * Applies the new entries of some cells atomically, and returns the slot of each entry that was applied.
     *
     * @param onMalformed receives the entries that cannot be decoded as cells; they are skipped
     */
    Map<Entry, Slot> apply(List<Entry> cells, BiConsumer<Entry, RuntimeException> onMalformed) {
        Map<Entry, Slot> slots = new LinkedHashMap<>();
        Snapshot next = snapshot;
        for (Entry cell : cells) {
            try {
                Slot slot = kind.slotOf(cell);
                next = withCells(next, slot, next.cellsOf(slot.key(), kind).with(slot, cell), cell);
                slots.put(cell, slot);
            } catch (RuntimeException malformed) {
                onMalformed.accept(cell, malformed);
            }
        }
        snapshot = next;
        return slots;
    }

    private Snapshot withCells(Snapshot current, Slot slot, Cells cellsAfter, Entry cell) {
        MergedKey before = current.keys.get(slot.key());
        Cells cellsBefore = current.cellsOf(slot.key(), kind);
        MergedKey after = new MergedKey(slot.key(), cellsAfter, cell, before, largeSets);
        if (cellsAfter.isEmpty()) {
            removedKeys.put(slot.key(), after.entry());
        }
        MergedKey stored = cellsAfter.isEmpty() ? null : after;
        changes.merge(
                slot.key(),
                new Change(slot.key(), before, stored),
                (first, last) -> new Change(first.key, first.before, last.after));
        return new Snapshot(
                current.keys.with(slot.key(), stored),
                current.shownCount + (cellsAfter.isShown() ? 1 : 0) - (cellsBefore.isShown() ? 1 : 0),
                current.elementCount + elementsOf(cellsAfter) - elementsOf(cellsBefore));
    }

    private static int elementsOf(Cells cells) {
        return cells instanceof SetCells set ? set.registers().size() : 0;
    }

    /** Returns the changes of keys since the last call, one for each key. */
    List<KeyChange<Bytes, Entry>> takeChanges() {
        List<KeyChange<Bytes, Entry>> taken = List.copyOf(changes.values());
        changes = new LinkedHashMap<>();
        return taken;
    }

    // Called from any thread

    @Override
    public @Nullable Entry get(Bytes key) {
        MergedKey merged = snapshot.keys.get(key);
        return merged == null ? removedKeys.get(key) : merged.entry();
    }

    /**
     * Returns the entry of a key in a form that is cheaper to decode; null if the key has no value.
     *
     * @param preparation converts the entry without changing the value that it stands for; its result is cached for all
     *     readers until the key changes
     */
    public @Nullable Entry getPrepared(Bytes key, UnaryOperator<Entry> preparation) {
        MergedKey merged = snapshot.keys.get(key);
        return merged == null ? null : merged.preparedEntry(preparation);
    }

    public LargeSets largeSets() {
        return largeSets;
    }

    /** Returns the number of elements that have a cell, in all sets together. */
    public int elementCount() {
        return snapshot.elementCount;
    }

    /** Whether the set under a key contains an element. */
    public boolean contains(Bytes key, Bytes element) {
        return registerOf(new Slot(key, element)).isShown();
    }

    @Override
    public Iterator<Bytes> keys() {
        return snapshot.keys.keys();
    }

    @Override
    public int size() {
        return snapshot.shownCount;
    }

    @Override
    public int tombstones() {
        return 0;
    }

    @Override
    public StoreSnapshot<Bytes, Entry> snapshot() {
        return TrieSnapshot.of(snapshot.keys);
    }
}
