package io.fluxgossip.node.stream;

import io.fluxgossip.protocol.table.HashTrie;
import java.util.Arrays;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The immutable hash trie behind {@link Rows}. Unlike a {@link HashTrie}, it needs no order of keys and no object for
 * each row, so a row takes about 20 B besides its key and value.
 *
 * <p>A hash is read as 4-bit <i>digits</i>, highest first. A subtree is a bucket of a few rows, or a branch with a
 * child for each value of the next digit. Two trees are compared by the identity of their values, without visiting the
 * subtrees that they share.
 */
@SuppressWarnings("ReferenceEquality") // the same object needs no comparison
abstract sealed class RowTree {

    private static final int DIGIT_BITS = 4;

    /** Number of children of a branch, and largest number of rows in a bucket unless their hashes are equal. */
    private static final int WIDTH = 1 << DIGIT_BITS;

    /** 2^32 divided by the golden ratio. Multiplying by it spreads hashes that differ only in their low bits. */
    private static final int FIBONACCI = 0x9E3779B9;

    static final RowTree EMPTY = new Bucket(new int[0], new Object[0]);

    static int hashOf(Object key) {
        return key.hashCode() * FIBONACCI;
    }

    private static int digit(int hash, int depth) {
        return (hash >>> (Integer.SIZE - DIGIT_BITS * (depth + 1))) & (WIDTH - 1);
    }

    abstract int size();

    /** Returns this subtree with another value for a key, or without the key if the value is null. */
    abstract RowTree with(int hash, Object key, @Nullable Object value, int depth);

    /** Returns this subtree without the rows whose hash is the given one or higher. */
    abstract RowTree below(int hash, int depth);

    /** Returns the subtree of the rows that have this digit at this depth. A bucket creates it on demand. */
    abstract RowTree child(int digit, int depth);

    abstract Stream<Bucket> buckets();

    /** Returns the value of a key; null if it has none. */
    final @Nullable Object get(int hash, Object key) {
        RowTree node = this;
        for (int depth = 0; node instanceof Branch branch; depth++) {
            node = branch.children[digit(hash, depth)];
        }
        Bucket bucket = (Bucket) node;
        int index = bucket.indexOf(hash, key);
        return index < 0 ? null : bucket.value(index);
    }

    /** Returns the rows in the order of their hashes. */
    final <K, V> Stream<Row<K, V>> rows() {
        return buckets().toList().stream()
                .flatMap(bucket -> IntStream.range(0, bucket.size())
                        .mapToObj(index -> Row.<K, V>of(bucket.key(index), bucket.value(index))));
    }

    /** Passes on each key whose value is another object in a newer subtree, in the order of hashes. */
    final void forEachChange(RowTree newer, int depth, HashTrie.ChangeConsumer<Object, Object> action) {
        if (this == newer) {
            return;
        }
        if (this instanceof Bucket ours && newer instanceof Bucket theirs) {
            ours.compare(theirs, action);
            return;
        }
        for (int digit = 0; digit < WIDTH; digit++) {
            child(digit, depth).forEachChange(newer.child(digit, depth), depth + 1, action);
        }
    }

    /** Rows in the order of their hashes. Those with equal hashes, often 30 records of small numbers, keep theirs. */
    static final class Bucket extends RowTree {

        private final int[] hashes;

        /** Keys and values alternate. */
        private final Object[] rows;

        private Bucket(int[] hashes, Object[] rows) {
            this.hashes = hashes;
            this.rows = rows;
        }

        @Override
        int size() {
            return hashes.length;
        }

        private Object key(int index) {
            return rows[2 * index];
        }

        private Object value(int index) {
            return rows[2 * index + 1];
        }

        /** Returns the index of a key; -1 if it is absent. */
        private int indexOf(int hash, Object key) {
            for (int index = 0; index < hashes.length; index++) {
                if (hashes[index] == hash && (key(index) == key || key(index).equals(key))) {
                    return index;
                }
            }
            return -1;
        }

        /** Returns the number of rows whose hash is lower than a limit, both without a sign. */
        private int countBelow(long limit) {
            int count = 0;
            while (count < hashes.length && Integer.toUnsignedLong(hashes[count]) < limit) {
                count++;
            }
            return count;
        }

        @Override
        RowTree with(int hash, Object key, @Nullable Object value, int depth) {
            int index = indexOf(hash, key);
            if (value == null) {
                return index < 0 ? this : concat(range(0, index), range(index + 1, size()));
            }
            if (index < 0) {
                return inserted(countBelow(Integer.toUnsignedLong(hash) + 1), hash, key, value)
                        .splitIfLarge(depth);
            }
            Object[] changed = rows.clone();
            changed[2 * index + 1] = value;
            return new Bucket(hashes, changed);
        }

        private Bucket inserted(int index, int hash, Object key, Object value) {
            Bucket longer = new Bucket(Arrays.copyOf(hashes, size() + 1), Arrays.copyOf(rows, rows.length + 2));
            copyTo(longer, index, index + 1);
            longer.hashes[index] = hash;
            longer.rows[2 * index] = key;
            longer.rows[2 * index + 1] = value;
            return longer;
        }

        /** Copies the rows from an index on into a bucket that is being built. */
        private void copyTo(Bucket target, int from, int targetIndex) {
            System.arraycopy(hashes, from, target.hashes, targetIndex, size() - from);
            System.arraycopy(rows, 2 * from, target.rows, 2 * targetIndex, 2 * (size() - from));
        }

        private static Bucket concat(Bucket first, Bucket second) {
            int size = first.size() + second.size();
            Bucket both = new Bucket(Arrays.copyOf(first.hashes, size), Arrays.copyOf(first.rows, 2 * size));
            second.copyTo(both, 0, first.size());
            return both;
        }

        private Bucket range(int from, int to) {
            return from == to
                    ? (Bucket) EMPTY
                    : new Bucket(Arrays.copyOfRange(hashes, from, to), Arrays.copyOfRange(rows, 2 * from, 2 * to));
        }

        private RowTree splitIfLarge(int depth) {
            if (size() <= WIDTH || hashes[0] == hashes[size() - 1]) {
                return this;
            }
            RowTree[] children = new RowTree[WIDTH];
            Arrays.setAll(children, digit -> child(digit, depth).splitIfLarge(depth + 1));
            return new Branch(children, size());
        }

        @Override
        RowTree below(int hash, int depth) {
            return range(0, countBelow(Integer.toUnsignedLong(hash)));
        }

        @Override
        Bucket child(int digit, int depth) {
            int from = 0;
            while (from < size() && digit(hashes[from], depth) < digit) {
                from++;
            }
            int to = from;
            while (to < size() && digit(hashes[to], depth) == digit) {
                to++;
            }
            return range(from, to);
        }

        @Override
        Stream<Bucket> buckets() {
            return Stream.of(this);
        }

        /** Reads both buckets side by side. Keys with equal hashes may be in another order in each. */
        private void compare(Bucket newer, HashTrie.ChangeConsumer<Object, Object> action) {
            int index = 0;
            int newIndex = 0;
            while (index < size() || newIndex < newer.size()) {
                boolean hasBoth = index < size() && newIndex < newer.size();
                if (hasBoth && key(index) == newer.key(newIndex)) {
                    reportIfReplaced(index++, newer.value(newIndex++), action);
                } else if (index == size() || (hasBoth && isAddedBefore(index, newer, newIndex))) {
                    action.accept(newer.key(newIndex), null, newer.value(newIndex));
                    newIndex++;
                } else {
                    int found = newer.indexOf(hashes[index], key(index));
                    reportIfReplaced(index++, found < 0 ? null : newer.value(found), action);
                    newIndex += found < 0 ? 0 : 1;
                }
            }
        }

        private boolean isAddedBefore(int index, Bucket newer, int newIndex) {
            int hash = newer.hashes[newIndex];
            return Integer.compareUnsigned(hash, hashes[index]) <= 0 && indexOf(hash, newer.key(newIndex)) < 0;
        }

        private void reportIfReplaced(
                int index, @Nullable Object value, HashTrie.ChangeConsumer<Object, Object> action) {
            if (value != value(index)) {
                action.accept(key(index), value(index), value);
            }
        }
    }

    private static final class Branch extends RowTree {

        private final RowTree[] children;
        private final int size;

        Branch(RowTree[] children, int size) {
            this.children = children;
            this.size = size;
        }

        @Override
        int size() {
            return size;
        }

        @Override
        RowTree with(int hash, Object key, @Nullable Object value, int depth) {
            int digit = digit(hash, depth);
            RowTree[] changed = children.clone();
            changed[digit] = children[digit].with(hash, key, value, depth + 1);
            Branch result = new Branch(changed, size - children[digit].size() + changed[digit].size());
            return result.size > WIDTH / 2 ? result : result.buckets().reduce((Bucket) EMPTY, Bucket::concat);
        }

        @Override
        RowTree below(int hash, int depth) {
            int last = digit(hash, depth);
            RowTree[] kept = children.clone();
            kept[last] = children[last].below(hash, depth + 1);
            Arrays.fill(kept, last + 1, WIDTH, EMPTY);
            return new Branch(kept, Arrays.stream(kept).mapToInt(RowTree::size).sum());
        }

        @Override
        RowTree child(int digit, int depth) {
            return children[digit];
        }

        @Override
        Stream<Bucket> buckets() {
            return Arrays.stream(children).flatMap(RowTree::buckets);
        }
    }
}
