package io.fluxgossip.protocol.table;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.protocol.message.KeyRanges;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * A hash table with one entry for each key. One thread at a time writes, and others read without waiting.
 *
 * <p>A replica replaces entries far more often than it adds keys. Here that changes one reference in one array. In a
 * map with nodes it would change a node somewhere in the heap, and a collector such as G1, which tracks references from
 * old to young objects, would spend more time on these nodes than the replica on everything else.
 */
public final class EntryTable implements Iterable<Entry> {

    /** So many keys are looked up at once. */
    public static final int GROUP = 32;

    private final PageDirectory<EntryPage> pages = PageDirectory.of(EntryPage.empty());

    /** Images that were taken of it. */
    private int images;

    private volatile int size;

    /** Of the keys that are looked up together. */
    private final int[] hashes = new int[GROUP];

    /** The entries of these keys. */
    private final @Nullable Entry[] held = new @Nullable Entry[GROUP];

    @Nullable
    public Entry get(Bytes key) {
        int hash = EntryPage.hash(key);
        return pages.get(hash).get(key, hash);
    }

    public int size() {
        return size;
    }

    /** Every entry whose key is there from beginning to end, at some moment meanwhile. */
    @Override
    public Iterator<Entry> iterator() {
        return entries(pages).iterator();
    }

    private static Stream<Entry> entries(PageDirectory<EntryPage> pages) {
        return StreamSupport.stream(pages.spliterator(), false)
                .flatMap(page -> StreamSupport.stream(page.spliterator(), false));
    }

    // For the writer

    /** The entry of the key that has this {@linkplain Bytes#longHash hash}. */
    @Nullable
    public Entry find(long keyHash) {
        return pages.get(EntryPage.hash(keyHash)).find(keyHash);
    }

    /**
     * What {@link #get} gives for the keys of these entries, in their order, from one place on; no more than {@value
     * #GROUP} of them. The loads of one step do not depend on each other, so memory is waited for once for many keys,
     * and not once for each (group prefetching: Chen, Ailamaki, Gibbons, Mowry, <i>Improving Hash Join Performance
     * through Prefetching</i>, ICDE 2004).
     *
     * @return an array that is used again by the next call; the caller clears what it has read, since it would keep old
     *     values in memory
     */
    @Nullable
    public Entry[] getSome(List<Entry> others, int from) {
        int count = Math.min(GROUP, others.size() - from);
        for (int i = 0; i < count; i++) {
            hashes[i] = EntryPage.hash(others.get(from + i).key());
        }
        for (int i = 0; i < count; i++) {
            held[i] = pages.get(hashes[i]).atHome(hashes[i]);
        }
        for (int i = 0; i < count; i++) {
            Entry atHome = held[i];
            Bytes key = others.get(from + i).key();
            if (atHome != null && !EntryPage.isOf(key, atHome)) {
                held[i] = pages.get(hashes[i]).get(key, hashes[i]);
            }
        }
        return held;
    }

    /** Takes the place of what has the same key, which is returned. */
    @Nullable
    public Entry put(Entry entry) {
        int hash = EntryPage.hash(entry.key());
        EntryPage page = writable(hash);
        Entry before = page.put(entry, hash);
        if (before == null) {
            changeSize(1);
            makeRoom(page, hash);
        }
        return before;
    }

    public void remove(Bytes key) {
        int hash = EntryPage.hash(key);
        EntryPage page = writable(hash);
        if (page.remove(key, hash)) {
            changeSize(-1);
            if (page.isSparse()) {
                pages.put(hash, page.resized());
            }
        }
    }

    private void changeSize(int by) {
        int now = size + by;
        size = now;
    }

    private void makeRoom(EntryPage page, int hash) {
        if (page.isFull() && page.mayBeResized()) {
            pages.put(hash, page.resized());
        } else if (page.isFull() && pages.maySplit(page, size)) {
            pages.split(hash, page.half(0), page.half(1));
        }
    }

    /** A page that belongs to an image is copied before it is written to. */
    private EntryPage writable(int hash) {
        EntryPage page = pages.get(hash);
        if (page.image() == images) {
            return page;
        }
        EntryPage copy = page.copyFor(images);
        pages.put(hash, copy);
        return copy;
    }

    /**
     * All entries as they are at this moment, for any thread and any time. It shares the pages with this table, so it
     * takes no longer than a look at each page.
     */
    public Iterable<Entry> image() {
        PageDirectory<EntryPage> then = pages.copy();
        images++;
        return () -> entries(then).iterator();
    }

    /** Reads the pages that overlap a range of {@linkplain KeyRanges#positionOf positions}; {@code to} is exclusive. */
    public void readPages(long from, long to, Consumer<Entry> reader) {
        long position = from;
        while (position < to) {
            EntryPage page = pages.get((int) position);
            page.forEach(reader);
            long width = KeyRanges.POSITIONS >>> page.depth();
            position += width - position % width;
        }
    }
}
