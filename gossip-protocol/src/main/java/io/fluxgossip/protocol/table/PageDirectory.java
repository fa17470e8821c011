package io.fluxgossip.protocol.table;

import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Maps a 32-bit hash to the page of an {@link EntryTable} that is responsible for it, by extendible hashing (Fagin,
 * Nievergelt, Pippenger, Strong, ACM TODS 1979). A full page is split in two without touching the other pages, so no
 * single change takes long.
 *
 * <p>The directory is an array that is indexed by the first bits of the hash. A page that is selected by fewer bits
 * occupies several adjacent slots:
 *
 * <pre>
 * first bits   00  01  10  11
 * page         A   A   B   C      A has depth 1; B and C have depth 2
 * </pre>
 *
 * <p>One thread at a time writes, and other threads read without locking. Pages are never merged; an empty one costs a
 * few bytes.
 */
final class PageDirectory implements Iterable<EntryPage> {

    /** Number of different hashes. */
    private static final long HASH_COUNT = 1L << Integer.SIZE;

    /**
     * The directory doubles only if the table has at least this many items for each of the resulting slots. So an
     * attacker cannot make it huge with a few keys whose hashes begin alike.
     */
    private static final int MIN_ITEMS_PER_SLOT = 32;

    /** The pages, indexed by the first bits of a hash. The length is a power of two. */
    private volatile AtomicReferenceArray<EntryPage> slots;

    /** Creates a directory with one page of depth 0, which is responsible for all hashes. */
    PageDirectory() {
        slots = new AtomicReferenceArray<>(new EntryPage[] {EntryPage.empty()});
    }

    /** Returns the first bits of a hash, as an index into a directory of this length. */
    private static int slotOf(int hash, int length) {
        return (int) ((Integer.toUnsignedLong(hash) * length) >>> Integer.SIZE);
    }

    /** Returns the page that is responsible for a hash. */
    EntryPage get(int hash) {
        AtomicReferenceArray<EntryPage> current = slots;
        return current.getAcquire(slotOf(hash, current.length()));
    }

    /** Makes a page responsible for all hashes that share their first {@code page.depth()} bits with this one. */
    void put(int hash, EntryPage page) {
        int slotCount = slots.length() >>> page.depth();
        int first = slotOf(hash, slots.length()) & -slotCount;
        for (int slot = first; slot < first + slotCount; slot++) {
            slots.setRelease(slot, page);
        }
    }

    /**
     * Returns whether a page may be split: the directory is long enough, or the table has enough items to double it.
     */
    boolean canSplit(EntryPage page, int totalItems) {
        int neededSlots = 2 << page.depth();
        return neededSlots <= slots.length() || neededSlots <= totalItems / MIN_ITEMS_PER_SLOT;
    }

    /**
     * Replaces the page for a hash with its two halves, and doubles the directory if that is needed.
     *
     * @param zeroHalf the page for the hashes that have a 0 after the common bits of the old page
     * @param oneHalf the page for the hashes that have a 1 there
     */
    void split(int hash, EntryPage zeroHalf, EntryPage oneHalf) {
        int splitBit = Integer.MIN_VALUE >>> (zeroHalf.depth() - 1);
        if (slots.length() < 1 << zeroHalf.depth()) {
            slots = copySlots(2 * slots.length());
        }
        put(hash & ~splitBit, zeroHalf);
        put(hash | splitBit, oneHalf);
    }

    /** Copies the slots into an array of the same or a multiple length, repeating each slot to fill it. */
    private AtomicReferenceArray<EntryPage> copySlots(int length) {
        AtomicReferenceArray<EntryPage> copy = new AtomicReferenceArray<>(length);
        for (int slot = 0; slot < length; slot++) {
            copy.setPlain(slot, slots.getPlain(slot / (length / slots.length())));
        }
        return copy;
    }

    /**
     * Returns each page once, in the order of hashes. A page is read from the directory when the iterator reaches it,
     * so the iterator returns both halves of a page that was split before then.
     */
    @Override
    public Iterator<EntryPage> iterator() {
        return new Iterator<>() {
            private long nextHash;

            @Override
            public boolean hasNext() {
                return nextHash < HASH_COUNT;
            }

            @Override
            public EntryPage next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                EntryPage page = get((int) nextHash);
                nextHash += HASH_COUNT >>> page.depth();
                return page;
            }
        };
    }
}
