package io.fluxgossip.protocol.table;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.protocol.message.KeyRanges;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The hash table in which a replica keeps one entry for each key. One thread at a time writes, and other threads read
 * without locking.
 *
 * <p>The table consists of {@linkplain EntryPage pages}, which are small arrays of entries, and a {@link PageDirectory}
 * that selects the page by the first bits of a key's hash. A {@linkplain #snapshot snapshot} shares the pages with the
 * table, which copies a shared page before it modifies it.
 *
 * <p>A map with nodes, such as {@code ConcurrentHashMap}, would be slower. A replica replaces entries far more often
 * than it adds keys. Here that changes one reference in one array. In such a map it would change a node somewhere in
 * the heap, and a collector such as G1, which tracks references from old to young objects, would spend more time on
 * these nodes than the replica on everything else.
 */
public final class EntryTable implements Iterable<Entry> {

    /** Largest number of keys that {@link #getGroup} finds in one call. */
    public static final int GROUP_SIZE = 32;

    private final PageDirectory pages = new PageDirectory();

    /** Number of snapshots taken so far. A page that was created in an earlier epoch is shared with a snapshot. */
    private int epoch;

    private volatile int size;

    /** The hashes of the keys in the current call of {@link #getGroup}; reused to avoid allocation. */
    private final int[] groupHashes = new int[GROUP_SIZE];

    /** The result of {@link #getGroup}; reused to avoid allocation. */
    private final @Nullable Entry[] groupEntries = new @Nullable Entry[GROUP_SIZE];

    // For any thread

    /** Returns the entry of a key; null if there is none. */
    @Nullable
    public Entry get(Bytes key) {
        int hash = EntryPage.hash(key);
        return pages.get(hash).get(key, hash);
    }

    public int size() {
        return size;
    }

    /**
     * Returns a weakly consistent iterator. For each key that exists throughout the iteration, it returns the entry
     * that the key had at some moment of the iteration.
     */
    @Override
    public Iterator<Entry> iterator() {
        return EntryPage.entriesOf(pages);
    }

    // For the writing thread only

    /** Returns the entry of the key that has this {@linkplain Bytes#longHash hash}; null if there is none. */
    @Nullable
    public Entry findByKeyHash(long keyHash) {
        return pages.get(EntryPage.hash(keyHash)).findByKeyHash(keyHash);
    }

    /**
     * Performs {@link #get} for the keys of up to {@value #GROUP_SIZE} received entries, beginning at index
     * {@code from}.
     *
     * <p>This is faster than single calls. The memory loads within each of the loops do not depend on each other, so
     * the processor waits for memory once for many keys instead of once for each (group prefetching: Chen, Ailamaki,
     * Gibbons, Mowry, <i>Improving Hash Join Performance through Prefetching</i>, ICDE 2004).
     *
     * @return an array whose element {@code i} is the stored entry for the key of {@code received.get(from + i)}, or
     *     null. The next call reuses the array. The caller clears each element that it has read, which would otherwise
     *     keep an old value in memory.
     */
    @Nullable
    public Entry[] getGroup(List<Entry> received, int from) {
        int count = Math.min(GROUP_SIZE, received.size() - from);
        for (int i = 0; i < count; i++) {
            groupHashes[i] = EntryPage.hash(received.get(from + i).key());
        }
        for (int i = 0; i < count; i++) {
            groupEntries[i] = pages.get(groupHashes[i]).contentOfHomeSlot(groupHashes[i]);
        }
        for (int i = 0; i < count; i++) {
            Entry firstProbed = groupEntries[i];
            Bytes key = received.get(from + i).key();
            boolean needsFullSearch = firstProbed != null && !EntryPage.isEntryOf(key, firstProbed);
            if (needsFullSearch) {
                groupEntries[i] = pages.get(groupHashes[i]).get(key, groupHashes[i]);
            }
        }
        return groupEntries;
    }

    /** Stores an entry, and returns the previous entry of its key; null if there was none. */
    @Nullable
    public Entry put(Entry entry) {
        return put(entry, entry.key().longHash());
    }

    /** Works like {@link #put(Entry)}, for a caller that has the {@linkplain Bytes#longHash hash} of the key. */
    @Nullable
    public Entry put(Entry entry, long keyHash) {
        int hash = EntryPage.hash(keyHash);
        EntryPage page = writablePage(hash);
        Entry previous = page.put(entry, hash);
        if (previous == null) {
            addToSize(1);
            growIfFull(page, hash);
        }
        return previous;
    }

    public void remove(Bytes key) {
        int hash = EntryPage.hash(key);
        EntryPage page = writablePage(hash);
        if (page.remove(key, hash)) {
            addToSize(-1);
            if (page.isSparse()) {
                pages.put(hash, page.resized());
            }
        }
    }

    /** Updates the volatile size. This need not be atomic, since only one thread writes. */
    private void addToSize(int change) {
        int newSize = size + change;
        size = newSize;
    }

    /** Resizes a full page, or splits it if it cannot be resized. If neither is possible, the page stays as it is. */
    private void growIfFull(EntryPage page, int hash) {
        if (page.isFull() && page.canResize()) {
            pages.put(hash, page.resized());
        } else if (page.isFull() && pages.canSplit(page, size)) {
            EntryPage[] halves = page.halves();
            pages.split(hash, halves[0], halves[1]);
        }
    }

    /** Returns the page for a hash. If a snapshot shares that page, it is replaced with a copy first. */
    private EntryPage writablePage(int hash) {
        EntryPage page = pages.get(hash);
        if (page.epoch() == epoch) {
            return page;
        }
        EntryPage copy = page.copyForEpoch(epoch);
        pages.put(hash, copy);
        return copy;
    }

    /**
     * Returns an immutable snapshot of all entries, which any thread may read at any time. The cost grows with the
     * number of pages and not of entries.
     */
    public TableSnapshot snapshot() {
        epoch++;
        return TableSnapshot.of(pages);
    }

    /**
     * Passes to the action all entries of the pages that overlap the {@linkplain KeyRanges#positionOf key positions}
     * {@code [from, to)}. These include entries outside the range, which the caller has to skip.
     */
    public void forEachInOverlappingPages(long from, long to, Consumer<Entry> action) {
        long position = from;
        while (position < to) {
            EntryPage page = pages.get((int) position);
            page.forEach(action);
            long positionsPerPage = KeyRanges.POSITIONS >>> page.depth();
            position += positionsPerPage - position % positionsPerPage;
        }
    }
}
