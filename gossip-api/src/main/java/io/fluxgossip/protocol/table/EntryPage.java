package io.fluxgossip.protocol.table;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.KeyRanges;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * The entries of all keys whose hash begins with certain bits, in a table with open addressing and linear probing
 * (Knuth, <i>The Art of Computer Programming</i>, volume 3, section 6.4). One thread at a time writes, and others read
 * without waiting.
 *
 * <p>Entries never move. A removed entry leaves a mark, and a page is replaced as a whole, so a reader of an old page
 * finds everything that was there when it began. Keys without a free slot within reach, for example because an attacker
 * has chosen their hashes, are in a sorted map.
 */
final class EntryPage implements PageDirectory.Page, Iterable<Entry> {

    private static final int FEWEST_SLOTS = 4;
    private static final int MAX_SLOTS = 1_024;

    /** So many slots belong to a key. */
    private static final int REACH = 64;

    /** No slot. */
    private static final int NONE = -1;

    /** In a slot whose entry was removed: a slot that is free would end the search for those behind it. */
    private static final Entry REMOVED =
            new Entry(Bytes.EMPTY, null, 1, new NodeId("removed", 1), null, Entry.NONE_SEEN);

    private static final VarHandle SLOTS = MethodHandles.arrayElementVarHandle(Entry[].class);

    private final int depth;
    private final int image;
    private final @Nullable Entry[] slots;

    /**
     * Entries of keys without a free slot. Slots never become free again, so a search that meets a free slot does not
     * continue here.
     */
    private final ConcurrentSkipListMap<Bytes, Entry> crowded = new ConcurrentSkipListMap<>();

    /** Slots that are not free. */
    private int used;

    private int size;

    private EntryPage(int depth, int image, @Nullable Entry[] slots) {
        this.depth = depth;
        this.image = image;
        this.slots = slots;
    }

    /** A page for all keys. */
    static EntryPage empty() {
        return new EntryPage(0, 0, new @Nullable Entry[FEWEST_SLOTS]);
    }

    /** A third of the slots are used then at most, if that many are allowed. */
    private static int lengthFor(int size) {
        return Math.min(MAX_SLOTS, Math.max(FEWEST_SLOTS, Integer.highestOneBit(3 * size) * 2));
    }

    /** The same in the same slots, to be written while others read this one. */
    EntryPage copyFor(int laterImage) {
        EntryPage copy = new EntryPage(depth, laterImage, slots.clone());
        copy.crowded.putAll(crowded);
        copy.used = used;
        copy.size = size;
        return copy;
    }

    /** The same entries, with as many slots as they need. */
    EntryPage resized() {
        EntryPage resized = new EntryPage(depth, image, new @Nullable Entry[lengthFor(size)]);
        forEach(entry -> resized.put(entry, hash(entry.key())));
        return resized;
    }

    /** The entries whose hash has this bit behind those that all have in common. */
    EntryPage half(int bit) {
        EntryPage half = new EntryPage(depth + 1, image, new @Nullable Entry[lengthFor(size / 2)]);
        for (Entry entry : this) {
            int hash = hash(entry.key());
            if ((hash << depth) >>> (Integer.SIZE - 1) == bit) {
                half.put(entry, hash);
            }
        }
        return half;
    }

    @Override
    public int depth() {
        return depth;
    }

    /** The image of the table that was taken last when this was made: what is older belongs to an image. */
    int image() {
        return image;
    }

    /** Whether there should be more slots, or the same without marks. */
    boolean isFull() {
        return used > slots.length / 2;
    }

    /** Whether {@link #resized} would help a full page. */
    boolean mayBeResized() {
        return slots.length < MAX_SLOTS || size <= MAX_SLOTS / 3;
    }

    /** Whether there should be fewer slots. */
    boolean isSparse() {
        return size < slots.length / 8 && slots.length > FEWEST_SLOTS;
    }

    // Places

    /** The position of a key: the first bits are the page, the next ones the slot. */
    static int hash(Bytes key) {
        return hash(key.longHash());
    }

    static int hash(long keyHash) {
        return (int) KeyRanges.positionOf(keyHash);
    }

    private int home(int hash) {
        return (hash << depth) >>> Integer.numberOfLeadingZeros(slots.length - 1);
    }

    private int slot(int place) {
        return place & (slots.length - 1);
    }

    @SuppressWarnings("ReferenceEquality") // it is a mark, not an entry
    private static boolean isEntry(Entry held) {
        return held != REMOVED;
    }

    static boolean isOf(Bytes key, Entry held) {
        return isEntry(held) && held.key().equals(key);
    }

    // For readers

    private @Nullable Entry read(int slot) {
        return (Entry) SLOTS.getAcquire(slots, slot);
    }

    /** A reader keeps what it has read: by the time it looked again, the slot could be another key's. */
    @Nullable
    Entry get(Bytes key, int hash) {
        int home = home(hash);
        for (int place = home; place < home + REACH; place++) {
            Entry held = read(slot(place));
            if (held == null) {
                return null;
            }
            if (isOf(key, held)) {
                return held;
            }
        }
        return crowded.get(key);
    }

    @Override
    public Iterator<Entry> iterator() {
        Iterator<Entry> others = crowded.values().iterator();
        return new Iterator<>() {
            private int slot;
            private @Nullable Entry next = following();

            private @Nullable Entry following() {
                while (slot < slots.length) {
                    Entry held = read(slot++);
                    if (held != null && isEntry(held)) {
                        return held;
                    }
                }
                return others.hasNext() ? others.next() : null;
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
                next = following();
                return entry;
            }
        };
    }

    // For the writer

    /** What is in the first slot for a hash: most entries are there. It may be a mark, or of another key. */
    @Nullable
    Entry atHome(int hash) {
        return slots[home(hash)];
    }

    @Nullable
    Entry find(long keyHash) {
        int home = home(hash(keyHash));
        for (int place = home; place < home + REACH; place++) {
            Entry held = slots[slot(place)];
            if (held == null) {
                return null;
            }
            if (isEntry(held) && held.key().longHash() == keyHash) {
                return held;
            }
        }
        return crowded.values().stream()
                .filter(held -> held.key().longHash() == keyHash)
                .findAny()
                .orElse(null);
    }

    /** Returns what it replaces. */
    @Nullable
    Entry put(Entry entry, int hash) {
        Bytes key = entry.key();
        int home = home(hash);
        int slot = slotOf(key, home);
        if (slot >= 0) {
            Entry held = slots[slot];
            SLOTS.setRelease(slots, slot, entry);
            return held;
        }
        int vacant = crowded.containsKey(key) ? NONE : vacantFrom(home);
        if (vacant < 0) {
            Entry held = crowded.put(key, entry);
            size += held == null ? 1 : 0;
            return held;
        }
        size++;
        used += slots[vacant] == null ? 1 : 0;
        SLOTS.setRelease(slots, vacant, entry);
        return null;
    }

    /** Returns whether it was there. */
    boolean remove(Bytes key, int hash) {
        int slot = slotOf(key, home(hash));
        if (slot >= 0) {
            SLOTS.setRelease(slots, slot, REMOVED);
        } else if (crowded.remove(key) == null) {
            return false;
        }
        size--;
        return true;
    }

    /** Where the entry of this key is, or {@link #NONE}. */
    private int slotOf(Bytes key, int home) {
        for (int place = home; place < home + REACH; place++) {
            Entry held = slots[slot(place)];
            if (held == null) {
                return NONE;
            }
            if (isOf(key, held)) {
                return slot(place);
            }
        }
        return NONE;
    }

    /** Where an entry may go, or {@link #NONE}. */
    private int vacantFrom(int home) {
        for (int place = home; place < home + REACH; place++) {
            Entry held = slots[slot(place)];
            if (held == null || !isEntry(held)) {
                return slot(place);
            }
        }
        return NONE;
    }
}
