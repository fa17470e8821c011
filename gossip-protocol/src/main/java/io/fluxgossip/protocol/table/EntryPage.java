package io.fluxgossip.protocol.table;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.KeyRanges;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * One page of an {@link EntryTable}: the entries of all keys whose hash begins with the same {@link #depth} bits. It is
 * a hash table with open addressing and linear probing (Knuth, <i>The Art of Computer Programming</i>, volume 3,
 * section 6.4). One thread at a time writes, and other threads read without locking.
 *
 * <p>The next bits of the hash select the <i>home slot</i> of a key, at which the search for it begins. A key that
 * finds no room within {@value #MAX_PROBES} slots from there, for example because an attacker has chosen the hashes, is
 * stored in a sorted overflow map.
 *
 * <p>Readers need no lock because entries never move within a page. A removed entry leaves a marker in its slot. To
 * grow, shrink or split a page, the table replaces it as a whole, so a reader of the old page still finds everything
 * that was there when it began.
 */
final class EntryPage implements EntryTree, Iterable<Entry> {

    private static final int MIN_SLOTS = 4;
    private static final int MAX_SLOTS = 1_024;

    /** Number of consecutive slots, beginning with its home slot, in which a key may be stored. */
    private static final int MAX_PROBES = 64;

    private static final int NO_SLOT = -1;

    private static final Entry[] NO_SLOTS = {};

    /** Marks a slot whose entry was removed. A null would end the search for keys that are stored after this slot. */
    private static final Entry REMOVED =
            new Entry(Bytes.EMPTY, null, 1, new NodeId("removed", 1), null, Entry.NONE_SEEN);

    private static final VarHandle SLOTS = MethodHandles.arrayElementVarHandle(Entry[].class);

    private final int depth;
    private final int epoch;

    /** Each slot is null, an entry, or {@link #REMOVED}. The length is a power of two. */
    private final @Nullable Entry[] slots;

    /**
     * The entries for which all probed slots were taken. A slot never becomes null again, so a search that reaches a
     * null slot need not continue here.
     */
    private final ConcurrentSkipListMap<Bytes, Entry> overflow = new ConcurrentSkipListMap<>();

    /** Number of slots that contain an entry or {@link #REMOVED}. */
    private int usedSlots;

    /** Number of entries, including those in {@link #overflow}. */
    private int size;

    /** The result of {@link #sorted}, which readers share. It is weak, since the table may keep this page for long. */
    private volatile @Nullable WeakReference<EntryTree> sorted;

    private EntryPage(int depth, int epoch, @Nullable Entry[] slots) {
        this.depth = depth;
        this.epoch = epoch;
        this.slots = slots;
    }

    /** Returns the first page of a table, which is responsible for all keys. */
    static EntryPage empty() {
        return new EntryPage(0, 0, new @Nullable Entry[MIN_SLOTS]);
    }

    /** Returns a number of slots of which {@code size} entries fill at most a third, up to {@link #MAX_SLOTS}. */
    private static int slotCountFor(int size) {
        return Math.clamp(Integer.highestOneBit(3 * size) * 2L, MIN_SLOTS, MAX_SLOTS);
    }

    /** Returns a copy with the same entries in the same slots, for writing while a snapshot keeps this page. */
    EntryPage copyForEpoch(int laterEpoch) {
        EntryPage copy = new EntryPage(depth, laterEpoch, slots.clone());
        copy.overflow.putAll(overflow);
        copy.usedSlots = usedSlots;
        copy.size = size;
        return copy;
    }

    /** Returns a page with the same entries, a suitable number of slots, and no {@link #REMOVED} markers. */
    EntryPage resized() {
        EntryPage resized = new EntryPage(depth, epoch, new @Nullable Entry[slotCountFor(size)]);
        forEach(entry -> resized.put(entry, hash(entry.key())));
        return resized;
    }

    /** Returns two pages: those with the entries whose hash has the bit 0, and the bit 1, after the common prefix. */
    EntryPage[] halves() {
        EntryPage[] halves = {emptyHalf(), emptyHalf()};
        for (Entry entry : this) {
            int hash = hash(entry.key());
            halves[EntryTree.bitOf(hash, depth)].put(entry, hash);
        }
        return halves;
    }

    private EntryPage emptyHalf() {
        return new EntryPage(depth + 1, epoch, new @Nullable Entry[slotCountFor(size / 2)]);
    }

    /** Returns the number of leading bits that all hashes of this page have in common. */
    int depth() {
        return depth;
    }

    /**
     * Returns the number of snapshots that had been taken of the table when this page was created. If more have been
     * taken since, a snapshot shares this page, and it must not be modified.
     */
    int epoch() {
        return epoch;
    }

    /**
     * Returns whether entries and markers need more than half of the slots, so the page should be resized or split. The
     * overflow counts too: keys from another table arrive in the order of their hashes, and so find few slots.
     */
    boolean isFull() {
        return Math.max(usedSlots, size) > slots.length / 2;
    }

    /** Returns whether {@link #resized} would make room in a full page, by adding slots or by dropping markers. */
    boolean canResize() {
        return slots.length < MAX_SLOTS || size <= MAX_SLOTS / 3;
    }

    /** Returns whether the page should shrink, because entries take less than an eighth of its slots. */
    boolean isSparse() {
        return size < slots.length / 8 && slots.length > MIN_SLOTS;
    }

    // Hashes and slots

    /** Returns the 32-bit hash of a key. Its first bits select the page, and the next ones the home slot. */
    static int hash(Bytes key) {
        return hash(key.longHash());
    }

    /** Returns the 32-bit hash of the key that has this {@linkplain Bytes#longHash 64-bit hash}. */
    static int hash(long keyHash) {
        return (int) KeyRanges.positionOf(keyHash);
    }

    private int homeSlot(int hash) {
        return (hash << depth) >>> Integer.numberOfLeadingZeros(slots.length - 1);
    }

    /** Maps an index that may have run past the end of the array to a slot. */
    private int wrap(int probe) {
        return probe & (slots.length - 1);
    }

    @SuppressWarnings("ReferenceEquality") // the marker is recognized by its identity
    private static boolean isEntry(Entry content) {
        return content != REMOVED;
    }

    /** Returns whether the content of a slot is the entry of this key, and not another entry or a marker. */
    static boolean isEntryOf(Bytes key, Entry content) {
        return isEntry(content) && content.key().equals(key);
    }

    // For any thread

    private @Nullable Entry read(int slot) {
        return (Entry) SLOTS.getAcquire(slots, slot);
    }

    /**
     * Returns the entry of a key; null if there is none. Unlike the writer, a reader must not find the slot first and
     * then read it again: meanwhile, the slot may have been given to another key.
     */
    @Nullable
    Entry get(Bytes key, int hash) {
        int home = homeSlot(hash);
        for (int probe = home; probe < home + MAX_PROBES; probe++) {
            Entry content = read(wrap(probe));
            if (content == null) {
                return null;
            }
            if (isEntryOf(key, content)) {
                return content;
            }
        }
        return overflow.get(key);
    }

    @Override
    public Iterator<Entry> iterator() {
        return iteratorWithout(NO_SLOTS);
    }

    static Iterator<Entry> entriesOf(PageDirectory pages) {
        return StreamSupport.stream(pages.spliterator(), false)
                .flatMap(page -> StreamSupport.stream(page.spliterator(), false))
                .iterator();
    }

    /** Iterates over the entries, except those that another page has in the same slot. */
    @SuppressWarnings("ReferenceEquality") // a copy of a page has the same objects
    private Iterator<Entry> iteratorWithout(@Nullable Entry[] skipped) {
        Iterator<Entry> overflowEntries = overflow.values().iterator();
        return new Iterator<>() {
            private int slot;
            private @Nullable Entry next = findNext();

            private @Nullable Entry findNext() {
                while (slot < slots.length) {
                    Entry content = read(slot);
                    boolean isSkipped = slot < skipped.length && skipped[slot] == content;
                    slot++;
                    if (content != null && isEntry(content) && !isSkipped) {
                        return content;
                    }
                }
                return overflowEntries.hasNext() ? overflowEntries.next() : null;
            }

            @Override
            public boolean hasNext() {
                return next != null;
            }

            @Override
            public Entry next() {
                Entry entry = next;
                if (entry == null) {
                    throw new NoSuchElementException();
                }
                next = findNext();
                return entry;
            }
        };
    }

    // For pages of a snapshot, which no longer change

    @Override
    public EntryTree sorted() {
        WeakReference<EntryTree> cached = sorted;
        EntryTree tree = cached == null ? null : cached.get();
        if (tree == null) {
            List<Entry> entries = new ArrayList<>(size);
            forEach(entries::add);
            tree = EntryBucket.treeOf(entries, depth);
            sorted = new WeakReference<>(tree);
        }
        return tree;
    }

    @Override
    public EntryTree half(int depthInTree, int bit) {
        return sorted().half(depthInTree, bit);
    }

    /** Passes on each key that differs in a newer page for the same hashes. */
    void forEachDifference(EntryPage newer, HashTrie.ChangeConsumer<Bytes, Entry> action) {
        newer.iteratorWithout(slots).forEachRemaining(entry -> {
            Entry previous = get(entry.key(), hash(entry.key()));
            if (!entry.equals(previous)) {
                action.accept(entry.key(), previous, entry);
            }
        });
        iteratorWithout(newer.slots).forEachRemaining(previous -> {
            if (newer.get(previous.key(), hash(previous.key())) == null) {
                action.accept(previous.key(), previous, null);
            }
        });
    }

    // For the writing thread only

    /**
     * Returns the content of the home slot of a hash, where most entries are. It may also be a marker or the entry of
     * another key. Null means that the page has no key with this hash.
     */
    @Nullable
    Entry contentOfHomeSlot(int hash) {
        return slots[homeSlot(hash)];
    }

    /** Returns the entry of the key with this {@linkplain Bytes#longHash 64-bit hash}; null if there is none. */
    @Nullable
    Entry findByKeyHash(long keyHash) {
        int home = homeSlot(hash(keyHash));
        for (int probe = home; probe < home + MAX_PROBES; probe++) {
            Entry content = slots[wrap(probe)];
            if (content == null) {
                return null;
            }
            if (isEntry(content) && content.key().longHash() == keyHash) {
                return content;
            }
        }
        return overflow.values().stream()
                .filter(entry -> entry.key().longHash() == keyHash)
                .findAny()
                .orElse(null);
    }

    /** Stores an entry, and returns the previous entry of its key; null if there was none. */
    @Nullable
    Entry put(Entry entry, int hash) {
        Bytes key = entry.key();
        int home = homeSlot(hash);
        int slot = slotOf(key, home);
        if (slot >= 0) {
            Entry previous = slots[slot];
            SLOTS.setRelease(slots, slot, entry);
            return previous;
        }
        // A key in the overflow map stays there, even if a slot has become vacant.
        int vacant = overflow.containsKey(key) ? NO_SLOT : firstVacantSlot(home);
        if (vacant < 0) {
            Entry previous = overflow.put(key, entry);
            if (previous == null) {
                size++;
            }
            return previous;
        }
        size++;
        if (slots[vacant] == null) {
            usedSlots++;
        }
        SLOTS.setRelease(slots, vacant, entry);
        return null;
    }

    /** Removes the entry of a key, and returns whether there was one. */
    boolean remove(Bytes key, int hash) {
        int slot = slotOf(key, homeSlot(hash));
        if (slot >= 0) {
            SLOTS.setRelease(slots, slot, REMOVED);
        } else if (overflow.remove(key) == null) {
            return false;
        }
        size--;
        return true;
    }

    /** Returns the slot that contains the entry of this key, or {@link #NO_SLOT}. */
    private int slotOf(Bytes key, int home) {
        for (int probe = home; probe < home + MAX_PROBES; probe++) {
            Entry content = slots[wrap(probe)];
            if (content == null) {
                return NO_SLOT;
            }
            if (isEntryOf(key, content)) {
                return wrap(probe);
            }
        }
        return NO_SLOT;
    }

    /** Returns the first probed slot that is null or contains a marker, or {@link #NO_SLOT}. */
    private int firstVacantSlot(int home) {
        for (int probe = home; probe < home + MAX_PROBES; probe++) {
            Entry content = slots[wrap(probe)];
            if (content == null || !isEntry(content)) {
                return wrap(probe);
            }
        }
        return NO_SLOT;
    }
}
