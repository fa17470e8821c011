package io.fluxgossip.protocol.table;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.table.EntryTree.Branch;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An immutable leaf of an {@link EntryTree}: entries in the order of their hashes, and then of their keys. */
@SuppressWarnings("ReferenceEquality") // Snapshots of one table contain the same objects.
final class EntryBucket implements EntryTree, Iterable<Entry> {

    static final EntryBucket EMPTY = new EntryBucket(new int[0], new Entry[0]);

    /** Number of entries above which a bucket is split, unless all have the same hash. */
    private static final int MAX_ENTRIES = 16;

    private final int[] hashes;
    private final Entry[] entries;

    private EntryBucket(int[] hashes, Entry[] entries) {
        this.hashes = hashes;
        this.entries = entries;
    }

    /** Sorts entries into a tree of buckets at this depth. */
    static EntryTree treeOf(List<Entry> unsorted, int depth) {
        // Sorting numbers is several times faster than comparing entries.
        long[] hashAndIndex = new long[unsorted.size()];
        Arrays.setAll(
                hashAndIndex,
                i -> Integer.toUnsignedLong(EntryPage.hash(unsorted.get(i).key())) << 31 | i);
        Arrays.sort(hashAndIndex);
        int[] hashes = new int[hashAndIndex.length];
        Entry[] entries = new Entry[hashAndIndex.length];
        Arrays.setAll(hashes, i -> (int) (hashAndIndex[i] >>> 31));
        Arrays.setAll(entries, i -> unsorted.get((int) hashAndIndex[i] & Integer.MAX_VALUE));
        int firstOfHash = 0;
        for (int i = 1; i <= hashes.length; i++) {
            if (i == hashes.length || hashes[i] != hashes[firstOfHash]) {
                Arrays.sort(entries, firstOfHash, i, (one, other) -> one.key().compareTo(other.key()));
                firstOfHash = i;
            }
        }
        return new EntryBucket(hashes, entries).splitIfLarge(depth);
    }

    EntryTree splitIfLarge(int depth) {
        return treeOfRange(0, entries.length, depth);
    }

    private EntryTree treeOfRange(int from, int to, int depth) {
        if (to - from <= MAX_ENTRIES || depth == Integer.SIZE) {
            return range(from, to);
        }
        int middle = endOfZeroHalf(from, to, depth);
        return new Branch(treeOfRange(from, middle, depth + 1), treeOfRange(middle, to, depth + 1));
    }

    @Override
    public EntryTree half(int depth, int bit) {
        int middle = endOfZeroHalf(0, entries.length, depth);
        return bit == 0 ? range(0, middle) : range(middle, entries.length);
    }

    private int endOfZeroHalf(int from, int to, int depth) {
        int end = from;
        while (end < to && EntryTree.bitOf(hashes[end], depth) == 0) {
            end++;
        }
        return end;
    }

    private EntryBucket range(int from, int to) {
        if (from == to) {
            return EMPTY;
        }
        return to - from == entries.length
                ? this
                : new EntryBucket(Arrays.copyOfRange(hashes, from, to), Arrays.copyOfRange(entries, from, to));
    }

    private int compareAt(int index, int hash, Bytes key) {
        int byHash = Integer.compareUnsigned(hashes[index], hash);
        return byHash != 0 ? byHash : entries[index].key().compareTo(key);
    }

    /** Returns the index of the first entry that sorts after a key. */
    private int indexAfter(int hash, Bytes key) {
        int from = 0;
        int to = entries.length;
        while (from < to) {
            int middle = (from + to) >>> 1;
            if (compareAt(middle, hash, key) <= 0) {
                from = middle + 1;
            } else {
                to = middle;
            }
        }
        return from;
    }

    @Nullable
    Entry get(Bytes key, int hash) {
        int index = indexAfter(hash, key) - 1;
        return index >= 0 && compareAt(index, hash, key) == 0 ? entries[index] : null;
    }

    /** Returns a bucket in which a key has this entry, or none if it is null. */
    EntryBucket with(Bytes key, int hash, @Nullable Entry entry) {
        int after = indexAfter(hash, key);
        int index = after > 0 && compareAt(after - 1, hash, key) == 0 ? after - 1 : after;
        int following = entries.length - after;
        int size = index + (entry == null ? 0 : 1) + following;
        int[] newHashes = Arrays.copyOf(hashes, size);
        Entry[] newEntries = new Entry[size];
        System.arraycopy(entries, 0, newEntries, 0, index);
        System.arraycopy(hashes, after, newHashes, size - following, following);
        System.arraycopy(entries, after, newEntries, size - following, following);
        if (entry != null) {
            newHashes[index] = hash;
            newEntries[index] = entry;
        }
        return new EntryBucket(newHashes, newEntries);
    }

    /**
     * Returns the first key that differs in a newer bucket; null if there is none.
     *
     * @param after the key after which the search begins, with this hash; null to begin with the first one
     */
    @Nullable
    Update nextDifference(EntryBucket newer, @Nullable Bytes after, int hash) {
        int ours = after == null ? 0 : indexAfter(hash, after);
        int theirs = after == null ? 0 : newer.indexAfter(hash, after);
        while (ours < entries.length && theirs < newer.entries.length && entries[ours] == newer.entries[theirs]) {
            ours++;
            theirs++;
        }
        if (theirs == newer.entries.length) {
            return ours == entries.length ? null : Update.deleted(entries[ours]);
        }
        Entry entry = newer.entries[theirs];
        int order = ours == entries.length ? 1 : compareAt(ours, newer.hashes[theirs], entry.key());
        return order < 0 ? Update.deleted(entries[ours]) : Update.of(entry, order == 0 ? entries[ours] : null);
    }

    @Override
    public Iterator<Entry> iterator() {
        return Arrays.asList(entries).iterator();
    }
}
