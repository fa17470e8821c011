package io.fluxgossip.protocol.table;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.protocol.context.KeyChange;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.table.EntryTree.Branch;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of an {@link EntryTable}: an {@link EntryTree} whose leaves are the pages that the table had, and no
 * longer modifies. So taking a snapshot costs a few bytes for each page.
 *
 * <p>A page is too large to copy for each change of a snapshot. Where a key is changed, or read in order, small sorted
 * buckets stand in for the page. A change then copies one bucket and the path to it.
 */
@SuppressWarnings("ReferenceEquality") // Shared parts are recognized by their identity.
public final class TableSnapshot implements StoreSnapshot<Bytes, Entry>, Iterable<Entry> {

    private static final TableSnapshot EMPTY = new TableSnapshot(EntryBucket.EMPTY);

    private static final int BYTES_PER_BRANCH = 24;
    private static final int MAX_BYTES_PER_PAGE = 4 << 10;

    private final EntryTree root;

    private TableSnapshot(EntryTree root) {
        this.root = root;
    }

    static TableSnapshot of(PageDirectory pages) {
        return new TableSnapshot(treeOf(pages, 0, 0));
    }

    private static EntryTree treeOf(PageDirectory pages, int firstHash, int depth) {
        EntryPage page = pages.get(firstHash);
        if (page.depth() == depth) {
            return page;
        }
        int middleHash = firstHash | (Integer.MIN_VALUE >>> depth);
        return new Branch(treeOf(pages, firstHash, depth + 1), treeOf(pages, middleHash, depth + 1));
    }

    private static EntryTree rootOf(StoreSnapshot<Bytes, Entry> ofSameTable) {
        return ((TableSnapshot) ofSameTable).root;
    }

    // Reading

    @Override
    public @Nullable Entry get(Bytes key) {
        int hash = EntryPage.hash(key);
        EntryTree node = root;
        for (int depth = 0; node instanceof Branch; depth++) {
            node = node.half(depth, EntryTree.bitOf(hash, depth));
        }
        return node instanceof EntryPage page ? page.get(key, hash) : ((EntryBucket) node).get(key, hash);
    }

    @Override
    public Iterator<Entry> iterator() {
        return leavesOf(root).stream().<Entry>mapMulti(Iterable::forEach).iterator();
    }

    private static List<Iterable<Entry>> leavesOf(EntryTree tree) {
        List<Iterable<Entry>> leaves = new ArrayList<>();
        addLeaves(tree, leaves);
        return leaves;
    }

    private static void addLeaves(EntryTree tree, List<Iterable<Entry>> leaves) {
        if (tree instanceof Branch branch) {
            addLeaves(branch.zero(), leaves);
            addLeaves(branch.one(), leaves);
        } else {
            leaves.add(tree instanceof EntryPage page ? page : (EntryBucket) tree);
        }
    }

    @Override
    public long bytesCopiedBy(long changes) {
        long pages = leavesOf(root).size();
        return pages * BYTES_PER_BRANCH + Math.min(pages, changes) * MAX_BYTES_PER_PAGE;
    }

    // Changing

    @Override
    public StoreSnapshot<Bytes, Entry> cleared() {
        return EMPTY;
    }

    @Override
    public TableSnapshot with(Bytes key, @Nullable Entry entry, StoreSnapshot<Bytes, Entry> similar) {
        return new TableSnapshot(changed(root, rootOf(similar), 0, key, EntryPage.hash(key), entry));
    }

    /** Returns a tree with the entry of one key replaced. That is the similar tree if both have the same entries. */
    private static EntryTree changed(
            EntryTree tree, EntryTree similar, int depth, Bytes key, int hash, @Nullable Entry entry) {
        if (tree.sorted() instanceof EntryBucket bucket && similar.sorted() instanceof EntryBucket) {
            EntryBucket result = bucket.with(key, hash, entry);
            return haveSameEntries(result, similar, depth) ? similar : result.splitIfLarge(depth);
        }
        int bit = EntryTree.bitOf(hash, depth);
        EntryTree similarHalf = similar.half(depth, bit);
        EntryTree half = changed(tree.half(depth, bit), similarHalf, depth + 1, key, hash, entry);
        EntryTree otherHalf = tree.half(depth, 1 - bit);
        if (half == similarHalf && haveSameEntries(otherHalf, similar.half(depth, 1 - bit), depth + 1)) {
            return similar;
        }
        return bit == 0 ? new Branch(half, otherHalf) : new Branch(otherHalf, half);
    }

    // Comparing

    private static boolean haveSameEntries(EntryTree one, EntryTree other, int depth) {
        return firstDifference(one, other, depth, null, 0) == null;
    }

    @Override
    public @Nullable KeyChange<Bytes, Entry> nextDifference(StoreSnapshot<Bytes, Entry> newer, @Nullable Bytes after) {
        return firstDifference(root, rootOf(newer), 0, after, after == null ? 0 : EntryPage.hash(after));
    }

    private static @Nullable Update firstDifference(
            EntryTree older, EntryTree newer, int depth, @Nullable Bytes after, int hash) {
        if (older == newer) {
            return null;
        }
        if (older.sorted() instanceof EntryBucket ours && newer.sorted() instanceof EntryBucket theirs) {
            return ours.nextDifference(theirs, after, hash);
        }
        int bit = after == null ? 0 : EntryTree.bitOf(hash, depth);
        Update found = firstDifference(older.half(depth, bit), newer.half(depth, bit), depth + 1, after, hash);
        return found != null || bit == 1
                ? found
                : firstDifference(older.half(depth, 1), newer.half(depth, 1), depth + 1, null, 0);
    }

    @Override
    public void forEachDifference(StoreSnapshot<Bytes, Entry> newer, HashTrie.ChangeConsumer<Bytes, Entry> action) {
        compare(root, rootOf(newer), 0, action);
    }

    private static void compare(
            EntryTree older, EntryTree newer, int depth, HashTrie.ChangeConsumer<Bytes, Entry> action) {
        if (older == newer) {
            return;
        }
        if (older == EntryBucket.EMPTY) {
            leavesOf(newer).forEach(leaf -> leaf.forEach(entry -> action.accept(entry.key(), null, entry)));
        } else if (older instanceof EntryPage ours && newer instanceof EntryPage theirs) {
            ours.forEachDifference(theirs, action);
        } else if (older.sorted() instanceof EntryBucket ours && newer.sorted() instanceof EntryBucket theirs) {
            Update next = ours.nextDifference(theirs, null, 0);
            while (next != null) {
                action.accept(next.key(), next.previous(), next.entry());
                next = ours.nextDifference(theirs, next.key(), EntryPage.hash(next.key()));
            }
        } else {
            compare(older.half(depth, 0), newer.half(depth, 0), depth + 1, action);
            compare(older.half(depth, 1), newer.half(depth, 1), depth + 1, action);
        }
    }
}
