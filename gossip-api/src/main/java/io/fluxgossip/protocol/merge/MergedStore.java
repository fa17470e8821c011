package io.fluxgossip.protocol.merge;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.protocol.context.RecentMap;
import io.fluxgossip.protocol.store.Store;
import io.fluxgossip.protocol.table.HashTrie;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a merging topic as readers see them, computed from the cells in its replica. Written within the loop,
 * read from any thread.
 */
public final class MergedStore implements Store {

    /** Number of removed keys of which the cause of removal is remembered for subscribers. */
    private static final int MAX_ENDED_KEYS = 16_384;

    private final Merge merge;
    private final Map<Bytes, Entry> ends = Collections.synchronizedMap(new RecentMap<>(MAX_ENDED_KEYS));
    private volatile Image image = new Image(HashTrie.empty(), 0);

    /**
     * All keys at one moment.
     *
     * @param shown how many have a value
     */
    private record Image(HashTrie<Bytes, MergedKey> keys, int shown) {}

    MergedStore(Merge merge) {
        this.merge = merge;
    }

    // Within the loop

    Cells cellsOf(Bytes key) {
        MergedKey known = image.keys.get(key);
        return known == null ? merge.none() : known.cells();
    }

    RegisterCells registerOf(Slot slot) {
        Cells cells = cellsOf(slot.key());
        return cells instanceof SetCells elements ? elements.of(slot.element()) : (RegisterCells) cells;
    }

    /**
     * Takes over the present entries of some cells in one step; returns their slots.
     *
     * @param refused receives entries that are no cells; they change nothing
     */
    Map<Entry, Slot> changed(List<Entry> cells, BiConsumer<Entry, RuntimeException> refused) {
        Map<Entry, Slot> slots = new LinkedHashMap<>();
        Image next = image;
        for (Entry cell : cells) {
            try {
                Slot slot = Slot.of(cell.key());
                next = with(next, slot, cell);
                slots.put(cell, slot);
            } catch (RuntimeException malformed) {
                refused.accept(cell, malformed);
            }
        }
        image = next;
        return slots;
    }

    private Image with(Image now, Slot slot, Entry cell) {
        MergedKey before = now.keys.get(slot.key());
        Cells known = before == null ? merge.none() : before.cells();
        Cells cells = known.with(slot, cell);
        MergedKey after = new MergedKey(slot.key(), cells, cell, before);
        if (cells.isEmpty()) {
            ends.put(slot.key(), after.entry());
        }
        return new Image(
                now.keys.with(slot.key(), cells.isEmpty() ? null : after),
                now.shown + (cells.isShown() ? 1 : 0) - (known.isShown() ? 1 : 0));
    }

    // By anyone

    @Override
    public @Nullable Entry get(Bytes key) {
        MergedKey known = image.keys.get(key);
        return known == null ? ends.get(key) : known.entry();
    }

    /**
     * The entry of a key, prepared once for all readers; null if there is no value.
     *
     * @param preparation makes an entry with the same value that takes less work to read
     */
    public @Nullable Entry prepared(Bytes key, UnaryOperator<Entry> preparation) {
        MergedKey known = image.keys.get(key);
        return known == null ? null : known.prepared(preparation);
    }

    /** Whether the set under a key has an element. */
    public boolean contains(Bytes key, Bytes element) {
        return registerOf(new Slot(key, element)).isShown();
    }

    @Override
    public Iterator<Bytes> keys() {
        List<Bytes> all = new ArrayList<>();
        image.keys.forEach((key, merged) -> all.add(key));
        return all.iterator();
    }

    @Override
    public int size() {
        return image.shown;
    }

    @Override
    public int tombstones() {
        return 0;
    }

    /** The merged values as they are at this moment; to be read at any time, by any thread. */
    @Override
    public Iterable<Entry> liveEntries() {
        HashTrie<Bytes, MergedKey> keys = image.keys;
        return () -> {
            List<Entry> all = new ArrayList<>();
            keys.forEach((key, merged) -> {
                if (merged.cells().isShown()) {
                    all.add(merged.entry());
                }
            });
            return all.iterator();
        };
    }

    /** The updates of a merging topic name keys only, since merging is left to the reader. */
    @Override
    public Results results() {
        HashTrie<Bytes, MergedKey> keys = image.keys;
        return update -> {
            MergedKey merged = keys.get(update.key());
            return merged == null ? null : merged.entry();
        };
    }
}
