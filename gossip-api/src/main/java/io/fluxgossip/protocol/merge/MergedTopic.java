package io.fluxgossip.protocol.merge;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.store.Store;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A merging topic on one node: stores writes as cells in the replica, and computes the merged keys from the cells. Used
 * within the loop.
 */
public final class MergedTopic {

    /** What is known of writers of counters is kept for so many times as deletes are remembered. */
    private static final int REMEMBERED = 2;

    /** Of more the rest is due at the next look. */
    public static final int MAX_DUE = CellCleanup.SLICE;

    private final Merging merging;
    private final WriterPresence lives;
    private final Writers writers;
    private final MergedStore store;
    private final CellCleanup upkeep;
    private final BiConsumer<Entry, RuntimeException> refused;

    /** Cells that others account for, and since when. */
    private final Map<Entry, Long> accountedFor = new LinkedHashMap<>();

    /** Cells that this node owned before it opened the topic again. */
    private final Set<Bytes> leftOver = new LinkedHashSet<>();

    /**
     * Empty until the topic is open.
     *
     * @param refused receives entries that are no cells
     */
    public MergedTopic(
            Merging merging, TopicConfig config, WriterPresence lives, BiConsumer<Entry, RuntimeException> refused) {
        this.merging = merging;
        this.lives = lives;
        this.writers = new Writers(lives);
        this.store = new MergedStore(merging.merge());
        this.upkeep = merging.merge() == Merge.COUNTER
                ? new CounterCleanup(
                        store,
                        writers,
                        REMEMBERED * config.tombstoneTtl().toMinutes(),
                        config.limits().maxEntryBytes())
                : new RegisterCleanup(store, writers);
        this.refused = refused;
    }

    public MergedStore store() {
        return store;
    }

    /** Takes over entries that were read from a journal, for readers before the topic is open. */
    public void load(Store cells) {
        List<Entry> held = new ArrayList<>();
        cells.liveEntries().forEach(held::add);
        store.changed(held, refused);
    }

    /**
     * The topic is open.
     *
     * @param origin of what this node writes to it
     * @param cells what it holds already; some of it may have ended since it was read
     * @return the keys that readers may see otherwise
     */
    public List<Update> begin(long nowMillis, NodeId origin, Replica cells) {
        writers.begin(nowMillis, origin);
        List<Entry> held = new ArrayList<>(cells.ending());
        cells.liveEntries().forEach(held::add);
        return keysOf(take(held), Map.of());
    }

    /**
     * Cells have changed; returns the keys that readers see otherwise.
     *
     * @param needsPrevious whether they have to say what readers saw before, which may have to be merged for that
     */
    public List<Update> changed(List<Update> updates, boolean needsPrevious) {
        Map<Bytes, Entry> before = needsPrevious ? valuesOf(updates) : Map.of();
        for (Update update : updates) {
            Entry value = update.previous();
            if (value != null && !value.isTombstone() && update.entry() != null) {
                upkeep.replaced(value, update.entry());
            }
        }
        return keysOf(take(updates.stream().flatMap(MergedTopic::held).toList()), before);
    }

    private Map<Bytes, Entry> valuesOf(List<Update> cells) {
        Map<Bytes, Entry> values = new HashMap<>();
        for (Update cell : cells) {
            try {
                Bytes key = Slot.of(cell.key()).key();
                Entry value = store.get(key);
                if (value != null) {
                    values.put(key, value);
                }
            } catch (RuntimeException noCell) {
                // It is reported where it would be taken.
            }
        }
        return values;
    }

    private static List<Update> keysOf(Collection<Slot> slots, Map<Bytes, Entry> before) {
        Set<Bytes> keys = new LinkedHashSet<>();
        slots.forEach(slot -> keys.add(slot.key()));
        return keys.stream()
                .map(key -> new Update(key, null, before.get(key), false))
                .toList();
    }

    /** What is held of a cell; of one that is gone without a trace, what is left of its value. */
    private static Stream<Entry> held(Update update) {
        Entry previous = update.previous();
        return update.entry() != null
                ? Stream.of(update.entry())
                : Stream.ofNullable(previous).map(Entry::over);
    }

    private Collection<Slot> take(List<Entry> cells) {
        Map<Entry, Slot> slots = store.changed(cells, refused);
        slots.forEach((cell, slot) -> {
            long writer = Slot.writerOf(cell.key());
            writers.note(writer, cell);
            upkeep.changed(slot, cell);
            if (cell.isOwned() && !cell.isTombstone() && writers.isLeftOver(writer, cell.origin())) {
                leftOver.add(cell.key());
            }
            for (Entry over : store.cellsOf(slot.key()).accountedFor(slot)) {
                accountedFor.putIfAbsent(over, writers.nowMillis());
            }
        });
        return slots.values();
    }

    /**
     * What this node is to write so that cells do not pile up. To be asked for every second, and again at once if it
     * was {@link #MAX_DUE} writes or more.
     *
     * @param spreadMillis how long a write takes at most to be everywhere, where nothing is cut off
     */
    public List<PendingWrite> due(long nowMillis, long spreadMillis) {
        writers.lookAt(nowMillis, spreadMillis);
        if (!lives.mayWrite()) {
            return List.of();
        }
        List<PendingWrite> writes = new ArrayList<>(upkeep.due());
        leftOver.forEach(cell -> writes.add(new PendingWrite(cell, null)));
        leftOver.clear();
        return writes;
    }

    /**
     * Cells that others account for: each node takes them to be over by itself. Those others are everywhere by now, or
     * they might be lost with their writer, and what they account for with them.
     */
    public List<Entry> over() {
        List<Entry> over = accountedFor.entrySet().stream()
                .takeWhile(cell -> writers.nowMillis() - cell.getValue() >= writers.spreadMillis())
                .map(Map.Entry::getKey)
                .toList();
        over.forEach(accountedFor::remove);
        return over;
    }

    // What the user writes

    /**
     * Counts on.
     *
     * @throws ArithmeticException if what this node has counted is beyond the range of a {@code long} then
     */
    public PendingWrite add(Bytes key, long delta) {
        Dot write = writers.next(writers.own());
        return cell(new Slot(key, Bytes.EMPTY), ((CounterCells) store.cellsOf(key)).add(write, delta));
    }

    /** Replaces all siblings that this node holds. */
    public PendingWrite put(Bytes key, Bytes value) {
        return replace(new Slot(key, Bytes.EMPTY), value);
    }

    /** Removes all siblings that this node holds; null if there are none. */
    public @Nullable PendingWrite remove(Bytes key) {
        return remove(new Slot(key, Bytes.EMPTY));
    }

    /** Adds an element. One that several nodes own is there until the last of them is gone. */
    public PendingWrite add(Bytes key, Bytes element) {
        Slot slot = new Slot(key, element);
        return merging.owned()
                ? cell(slot, store.registerOf(slot).beside(writers.next(writers.own()), Bytes.EMPTY))
                : replace(slot, Bytes.EMPTY);
    }

    /** Removes an element, as far as this node knows that it was added; null if it is not there. */
    public @Nullable PendingWrite remove(Bytes key, Bytes element) {
        return remove(new Slot(key, element));
    }

    private PendingWrite replace(Slot slot, Bytes value) {
        return cell(
                slot,
                store.registerOf(slot)
                        .replace(writers.next(writers.own()), value, writers::isForgotten, writers::isOld));
    }

    private @Nullable PendingWrite remove(Slot slot) {
        RegisterCells register = store.registerOf(slot);
        if (!register.isShown()) {
            return null;
        }
        Bytes removal = register.replace(writers.next(writers.own()), null, writers::isForgotten, writers::isOld);
        return new PendingWrite(
                slot.cellOf(writers.own()), removal, removal == null ? null : merging.leaseOfRemoval(), null);
    }

    private PendingWrite cell(Slot slot, @Nullable Bytes value) {
        return new PendingWrite(slot.cellOf(writers.own()), value, merging.lease(), null);
    }
}
