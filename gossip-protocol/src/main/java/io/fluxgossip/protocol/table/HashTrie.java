package io.fluxgossip.protocol.table;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map that shares unchanged subtrees with the map from which it was derived (Bagwell, <i>Ideal Hash
 * Trees</i>, 2001). Change streams and merging topics use it to keep many versions of a large map, and to find
 * the keys in which two versions differ without visiting the others.
 *
 * <p>The hash of a key is read as a sequence of 4-bit <i>digits</i>, highest first. A subtree with up to {@value
 * #WIDTH} keys is a bucket: a sorted array of leaves. A larger one is a branch, with a child for each value of the next
 * digit. So the shape of the tree depends only on its keys, and two maps can be compared subtree by subtree, skipping
 * the shared ones. Keys are in <i>hash order</i>: by their hash, and by their natural order if the hashes are equal.
 *
 * <p>Comparisons use the identity of leaves, and never call {@code equals} on values. A key that was set again by
 * {@link #with} differs even if its value is equal. A key that was copied by {@link #withValueFrom} does not differ.
 *
 * @param <K> the type of keys
 * @param <V> the type of values
 */
public final class HashTrie<K extends Comparable<K>, V> {

    private static final int DIGIT_BITS = 4;

    /** Number of children of a branch, and largest number of keys in a bucket above {@link #MAX_DEPTH}. */
    private static final int WIDTH = 1 << DIGIT_BITS;

    /** The depth at which all digits are used. A bucket there contains keys with equal hashes, however many. */
    private static final int MAX_DEPTH = Integer.SIZE / DIGIT_BITS;

    private final Node<K, V> root;

    private HashTrie(Node<K, V> root) {
        this.root = root;
    }

    public static <K extends Comparable<K>, V> HashTrie<K, V> empty() {
        return new HashTrie<>(Bucket.<K, V>empty());
    }

    public int size() {
        return root.size();
    }

    /** Returns the value of a key; null if there is none. */
    @Nullable
    public V get(K key) {
        Leaf<K, V> leaf = findLeaf(key);
        return leaf == null ? null : leaf.value;
    }

    private @Nullable Leaf<K, V> findLeaf(K key) {
        int hash = Leaf.hashOf(key);
        Node<K, V> node = root;
        for (int depth = 0; node instanceof Branch<K, V> branch; depth++) {
            node = branch.children[Leaf.digit(hash, depth)];
        }
        Bucket<K, V> bucket = (Bucket<K, V>) node;
        int index = bucket.search(hash, key);
        return index < 0 ? null : bucket.leaves[index];
    }

    /** Returns a map in which the key has this value, or is removed if the value is null. */
    public HashTrie<K, V> with(K key, @Nullable V value) {
        return new HashTrie<>(root.with(new Leaf<>(key, value), 0, Bucket.empty()));
    }

    /**
     * Returns a map in which the key has the value that it has in {@code source}, or is removed if it has none there.
     * Subtrees that become equal to those of {@code source} are shared with it, so later comparisons skip them.
     */
    public HashTrie<K, V> withValueFrom(HashTrie<K, V> source, K key) {
        Leaf<K, V> leaf = source.findLeaf(key);
        return new HashTrie<>(root.with(leaf == null ? new Leaf<>(key, null) : leaf, 0, source.root));
    }

    /**
     * Returns the first key in hash order that only one of the maps has, or that differs in them; null if there is
     * none.
     *
     * @param after the key after which the search begins; null to begin with the first key
     */
    @Nullable
    public K nextDifference(HashTrie<K, V> other, @Nullable K after) {
        Leaf<K, V> found = firstDifference(root, other.root, 0, after == null ? null : new Leaf<>(after, null));
        return found == null ? null : found.key;
    }

    /** Receives a key with its values in two maps. Null stands for no value. */
    @FunctionalInterface
    public interface ChangeConsumer<K, V> {
        void accept(K key, @Nullable V ours, @Nullable V theirs);
    }

    /** Calls the action with each key that only one of the maps has, or that differs in them, in hash order. */
    public void forEachChange(HashTrie<K, V> other, ChangeConsumer<K, V> action) {
        forEachChange(root, other.root, 0, action);
    }

    private static <K extends Comparable<K>, V> void forEachChange(
            Node<K, V> ours, Node<K, V> theirs, int depth, ChangeConsumer<K, V> action) {
        if (ours == theirs) {
            return;
        }
        if (ours instanceof Bucket<K, V> ourBucket && theirs instanceof Bucket<K, V> theirBucket) {
            ourBucket.forEachChange(theirBucket, action);
            return;
        }
        for (int digit = 0; digit < WIDTH; digit++) {
            forEachChange(ours.child(digit, depth), theirs.child(digit, depth), depth + 1, action);
        }
    }

    /** Returns the keys in hash order. The iterator copies nothing, so the first keys of a large map are cheap. */
    public Iterator<K> keys() {
        return new Iterator<>() {
            // The subtrees that have not been read, the next one first.
            private final Deque<Node<K, V>> unread = new ArrayDeque<>(List.of(root));

            private Iterator<Leaf<K, V>> leaves = Collections.emptyIterator();

            @Override
            public boolean hasNext() {
                while (!leaves.hasNext() && !unread.isEmpty()) {
                    Node<K, V> node = unread.pop();
                    if (node instanceof Branch<K, V> branch) {
                        for (int digit = WIDTH - 1; digit >= 0; digit--) {
                            unread.push(branch.children[digit]);
                        }
                    } else {
                        leaves = Arrays.asList(((Bucket<K, V>) node).leaves).iterator();
                    }
                }
                return leaves.hasNext();
            }

            @Override
            public K next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                return leaves.next().key;
            }
        };
    }

    /** Calls the action with each key and its value, in hash order. */
    @SuppressWarnings({"unchecked", "rawtypes"}) // Java has no arrays of generic types
    public void forEach(BiConsumer<K, V> action) {
        Leaf<K, V>[] leaves = new Leaf[size()];
        root.copyTo(leaves, 0);
        for (Leaf<K, V> leaf : leaves) {
            action.accept(leaf.key, Objects.requireNonNull(leaf.value));
        }
    }

    /**
     * A mutable map that collects changes, and applies them to a {@link HashTrie} together. Each affected node is then
     * copied once instead of once for each key. Used by one thread at a time.
     */
    public static final class Editor<K extends Comparable<K>, V> {

        /** Number of changes after which they are applied in any case. */
        private static final int MAX_PENDING = 4_096;

        private HashTrie<K, V> applied = empty();

        /** The changed keys, with a leaf without value for a removed one; null if there are none. */
        private @Nullable Map<K, Leaf<K, V>> pending;

        /** Replaces the whole content. */
        public void reset(HashTrie<K, V> content) {
            applied = content;
            pending = null;
        }

        /** Sets the value of a key, or removes the key if the value is null. */
        public void set(K key, @Nullable V value) {
            if (pending == null) {
                pending = new HashMap<>();
            }
            pending.put(key, new Leaf<>(key, value));
            if (pending.size() >= MAX_PENDING) {
                build();
            }
        }

        /** Returns the present content. */
        public HashTrie<K, V> build() {
            if (pending != null) {
                Leaf<K, V>[] sorted = sort(pending.values());
                reset(new HashTrie<>(applied.root.withAll(sorted, 0, sorted.length, 0)));
            }
            return applied;
        }

        /** Sorts the hashes as numbers, which is several times faster than to compare the leaves. */
        @SuppressWarnings({"unchecked", "rawtypes"}) // Java has no arrays of generic types
        private Leaf<K, V>[] sort(Collection<Leaf<K, V>> leaves) {
            Leaf<K, V>[] unsorted = leaves.toArray(new Leaf[0]);
            long[] hashAndIndex = new long[unsorted.length];
            Arrays.setAll(hashAndIndex, i -> Integer.toUnsignedLong(unsorted[i].hash) << 31 | i);
            Arrays.sort(hashAndIndex);
            Leaf<K, V>[] sorted = new Leaf[unsorted.length];
            Arrays.setAll(sorted, i -> unsorted[(int) hashAndIndex[i] & Integer.MAX_VALUE]);
            Arrays.sort(sorted, Leaf::compareTo); // One pass, unless keys have equal hashes.
            return sorted;
        }
    }

    /** Returns the first leaf after {@code after} that only one of two corresponding subtrees contains, or null. */
    private static <K extends Comparable<K>, V> @Nullable Leaf<K, V> firstDifference(
            Node<K, V> left, Node<K, V> right, int depth, @Nullable Leaf<K, V> after) {
        if (left == right) {
            return null;
        }
        if (left instanceof Bucket<K, V> leftBucket && right instanceof Bucket<K, V> rightBucket) {
            return leftBucket.firstDifference(rightBucket, after);
        }
        int firstDigit = after == null ? 0 : after.digit(depth);
        for (int digit = firstDigit; digit < WIDTH; digit++) {
            // Only the first child can contain keys that precede the start of the search.
            Leaf<K, V> found = firstDifference(
                    left.child(digit, depth), right.child(digit, depth), depth + 1, digit == firstDigit ? after : null);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /**
     * A key with its hash and value, compared by identity. A leaf with a null value is never stored: it only serves as
     * an argument, to remove its key or to begin a search after it.
     */
    private static final class Leaf<K extends Comparable<K>, V> {

        /** 2^32 divided by the golden ratio. Multiplying by it spreads hashes that differ only in their low bits. */
        private static final int FIBONACCI = 0x9E3779B9;

        private final int hash;
        private final K key;
        private final @Nullable V value;

        Leaf(K key, @Nullable V value) {
            this.hash = hashOf(key);
            this.key = key;
            this.value = value;
        }

        static int hashOf(Object key) {
            return key.hashCode() * FIBONACCI;
        }

        int digit(int depth) {
            return digit(hash, depth);
        }

        /** Returns the digit of a hash that selects the child at this depth; the root has depth 0. */
        static int digit(int hash, int depth) {
            return (hash >>> (Integer.SIZE - DIGIT_BITS * (depth + 1))) & (WIDTH - 1);
        }

        int compareTo(Leaf<K, V> other) {
            return this == other ? 0 : compareTo(other.hash, other.key);
        }

        int compareTo(int otherHash, K otherKey) {
            int byHash = Integer.compareUnsigned(hash, otherHash);
            return byHash != 0 ? byHash : key.compareTo(otherKey);
        }
    }

    /**
     * A subtree: all keys whose hashes begin with the digits on the path to it.
     *
     * <p>Most methods that build a node take a {@code counterpart}, which is the subtree at the same path in another
     * map. If the new node would have the same leaves, they return the counterpart instead, so that both maps share it.
     */
    private abstract static class Node<K extends Comparable<K>, V> {

        abstract int size();

        /** Returns this subtree with a leaf added or replaced, or without its key if the leaf has no value. */
        abstract Node<K, V> with(Leaf<K, V> leaf, int depth, Node<K, V> counterpart);

        /** Applies the leaves in a range of a sorted array, each like {@link #with}. */
        abstract Node<K, V> withAll(Leaf<K, V>[] sorted, int from, int to, int depth);

        /** Returns the subtree of the keys that have this digit at this depth. A bucket creates it on demand. */
        abstract Node<K, V> child(int digit, int depth);

        /** Copies the leaves into an array from index {@code from} on, and returns the index after the last one. */
        abstract int copyTo(Leaf<K, V>[] target, int from);

        /** Returns a subtree with these leaves: a bucket if they fit into one, and a branch otherwise. */
        static <K extends Comparable<K>, V> Node<K, V> of(Leaf<K, V>[] sorted, int depth, Node<K, V> counterpart) {
            if (counterpart instanceof Bucket<K, V> bucket && Arrays.equals(sorted, bucket.leaves)) {
                return counterpart;
            }
            if (sorted.length == 0) {
                return Bucket.empty();
            }
            Bucket<K, V> all = new Bucket<>(sorted);
            return sorted.length <= WIDTH || depth == MAX_DEPTH ? all : Branch.split(all, depth, counterpart);
        }
    }

    /** A subtree that stores its leaves in one array, in hash order. */
    private static final class Bucket<K extends Comparable<K>, V> extends Node<K, V> {

        @SuppressWarnings({"unchecked", "rawtypes"}) // Java has no arrays of generic types
        private static final Bucket<?, ?> EMPTY = new Bucket(new Leaf[0]);

        private final Leaf<K, V>[] leaves;

        Bucket(Leaf<K, V>[] sorted) {
            leaves = sorted;
        }

        @SuppressWarnings("unchecked") // the empty bucket contains no key or value of any type
        static <K extends Comparable<K>, V> Bucket<K, V> empty() {
            return (Bucket<K, V>) EMPTY;
        }

        @Override
        int size() {
            return leaves.length;
        }

        /** Returns the index of a key by binary search; {@code -1 - insertionPoint} if the key is absent. */
        private int search(int hash, K key) {
            int from = 0;
            int to = leaves.length;
            while (from < to) {
                int middle = (from + to) >>> 1;
                int order = leaves[middle].compareTo(hash, key);
                if (order == 0) {
                    return middle;
                }
                if (order < 0) {
                    from = middle + 1;
                } else {
                    to = middle;
                }
            }
            return -1 - from;
        }

        @Override
        Node<K, V> with(Leaf<K, V> leaf, int depth, Node<K, V> counterpart) {
            int index = search(leaf.hash, leaf.key);
            boolean isAbsent = index < 0;
            if (leaf.value == null) {
                return isAbsent ? this : of(removedAt(index), depth, counterpart);
            }
            Leaf<K, V>[] changed = isAbsent ? insertedAt(leaf, -1 - index) : replacedAt(leaf, index);
            return of(changed, depth, counterpart);
        }

        @Override
        Node<K, V> withAll(Leaf<K, V>[] sorted, int from, int to, int depth) {
            if (to - from == 1) {
                return with(sorted[from], depth, empty());
            }
            Leaf<K, V>[] merged = Arrays.copyOf(leaves, leaves.length + to - from);
            int size = 0;
            int kept = 0;
            for (int i = from; i < to; i++) {
                while (kept < leaves.length && leaves[kept].compareTo(sorted[i]) < 0) {
                    merged[size++] = leaves[kept++];
                }
                if (kept < leaves.length && leaves[kept].compareTo(sorted[i]) == 0) {
                    kept++;
                }
                if (sorted[i].value != null) {
                    merged[size++] = sorted[i];
                }
            }
            System.arraycopy(leaves, kept, merged, size, leaves.length - kept);
            size += leaves.length - kept;
            return of(size == merged.length ? merged : Arrays.copyOf(merged, size), depth, empty());
        }

        private Leaf<K, V>[] insertedAt(Leaf<K, V> leaf, int index) {
            Leaf<K, V>[] more = Arrays.copyOf(leaves, leaves.length + 1);
            System.arraycopy(leaves, index, more, index + 1, leaves.length - index);
            more[index] = leaf;
            return more;
        }

        private Leaf<K, V>[] replacedAt(Leaf<K, V> leaf, int index) {
            Leaf<K, V>[] changed = leaves.clone();
            changed[index] = leaf;
            return changed;
        }

        private Leaf<K, V>[] removedAt(int index) {
            Leaf<K, V>[] fewer = Arrays.copyOf(leaves, leaves.length - 1);
            System.arraycopy(leaves, index + 1, fewer, index, fewer.length - index);
            return fewer;
        }

        void forEachChange(Bucket<K, V> other, ChangeConsumer<K, V> action) {
            int otherIndex = 0;
            for (Leaf<K, V> leaf : leaves) {
                while (otherIndex < other.leaves.length && other.leaves[otherIndex].compareTo(leaf) < 0) {
                    action.accept(other.leaves[otherIndex].key, null, other.leaves[otherIndex++].value);
                }
                boolean isInBoth = otherIndex < other.leaves.length && other.leaves[otherIndex].compareTo(leaf) == 0;
                Leaf<K, V> counterpart = isInBoth ? other.leaves[otherIndex++] : null;
                if (counterpart != leaf) {
                    action.accept(leaf.key, leaf.value, counterpart == null ? null : counterpart.value);
                }
            }
            while (otherIndex < other.leaves.length) {
                action.accept(other.leaves[otherIndex].key, null, other.leaves[otherIndex++].value);
            }
        }

        @Override
        Bucket<K, V> child(int digit, int depth) {
            int from = 0;
            while (from < leaves.length && leaves[from].digit(depth) < digit) {
                from++;
            }
            int to = from;
            while (to < leaves.length && leaves[to].digit(depth) == digit) {
                to++;
            }
            return from == to ? empty() : new Bucket<>(Arrays.copyOfRange(leaves, from, to));
        }

        @Override
        int copyTo(Leaf<K, V>[] target, int from) {
            System.arraycopy(leaves, 0, target, from, leaves.length);
            return from + leaves.length;
        }

        /**
         * Returns the first leaf after {@code after} that only one of the buckets contains, or null. Both are sorted,
         * so they are read side by side, as in a merge.
         */
        @Nullable
        Leaf<K, V> firstDifference(Bucket<K, V> other, @Nullable Leaf<K, V> after) {
            int index = 0;
            int otherIndex = 0;
            while (index < leaves.length || otherIndex < other.leaves.length) {
                // Negative if the next key is only in this bucket, positive if only in the other, 0 if in both.
                int order;
                if (index == leaves.length) {
                    order = 1;
                } else if (otherIndex == other.leaves.length) {
                    order = -1;
                } else {
                    order = leaves[index].compareTo(other.leaves[otherIndex]);
                }
                Leaf<K, V> next = order <= 0 ? leaves[index] : other.leaves[otherIndex];
                boolean differs = order != 0 || next != other.leaves[otherIndex];
                if (differs && (after == null || next.compareTo(after) > 0)) {
                    return next;
                }
                if (order <= 0) {
                    index++;
                }
                if (order >= 0) {
                    otherIndex++;
                }
            }
            return null;
        }
    }

    /** A subtree with more than {@link #WIDTH} keys, which has a child for each value of the next digit. */
    private static final class Branch<K extends Comparable<K>, V> extends Node<K, V> {

        private final Node<K, V>[] children;
        private final int size;

        private Branch(Node<K, V>[] children, int size) {
            this.children = children;
            this.size = size;
        }

        /** Distributes the leaves of a bucket that has become too large among the children of a branch. */
        @SuppressWarnings({"unchecked", "rawtypes"}) // Java has no arrays of generic types
        static <K extends Comparable<K>, V> Node<K, V> split(Bucket<K, V> all, int depth, Node<K, V> counterpart) {
            Node<K, V>[] children = new Node[WIDTH];
            for (int digit = 0; digit < WIDTH; digit++) {
                children[digit] = of(all.child(digit, depth).leaves, depth + 1, counterpart.child(digit, depth));
            }
            return ofChildren(children, all.size(), counterpart);
        }

        private static <K extends Comparable<K>, V> Node<K, V> ofChildren(
                Node<K, V>[] children, int size, Node<K, V> counterpart) {
            boolean hasSameChildren =
                    counterpart instanceof Branch<K, V> branch && Arrays.equals(children, branch.children);
            return hasSameChildren ? counterpart : new Branch<>(children, size);
        }

        @Override
        int size() {
            return size;
        }

        @Override
        Node<K, V> with(Leaf<K, V> leaf, int depth, Node<K, V> counterpart) {
            int digit = leaf.digit(depth);
            Node<K, V> oldChild = children[digit];
            Node<K, V> newChild = oldChild.with(leaf, depth + 1, counterpart.child(digit, depth));
            if (newChild == oldChild) {
                return this;
            }
            Node<K, V>[] changed = children.clone();
            changed[digit] = newChild;
            return withChildren(changed, size - oldChild.size() + newChild.size(), depth, counterpart);
        }

        @Override
        Node<K, V> withAll(Leaf<K, V>[] sorted, int from, int to, int depth) {
            Node<K, V>[] changed = children.clone();
            int newSize = size;
            int end = from;
            for (int begin = from; begin < to; begin = end) {
                int digit = sorted[begin].digit(depth);
                while (end < to && sorted[end].digit(depth) == digit) {
                    end++;
                }
                changed[digit] = children[digit].withAll(sorted, begin, end, depth + 1);
                newSize += changed[digit].size() - children[digit].size();
            }
            return withChildren(changed, newSize, depth, Bucket.empty());
        }

        private Node<K, V> withChildren(Node<K, V>[] changed, int newSize, int depth, Node<K, V> counterpart) {
            // A branch that fits into a bucket becomes one, since the shape must depend on the keys alone.
            return newSize > WIDTH
                    ? ofChildren(changed, newSize, counterpart)
                    : of(leavesOf(changed, newSize), depth, counterpart);
        }

        @SuppressWarnings({"unchecked", "rawtypes"}) // Java has no arrays of generic types
        private static <K extends Comparable<K>, V> Leaf<K, V>[] leavesOf(Node<K, V>[] children, int size) {
            Leaf<K, V>[] leaves = new Leaf[size];
            int next = 0;
            for (Node<K, V> child : children) {
                next = child.copyTo(leaves, next);
            }
            return leaves;
        }

        @Override
        Node<K, V> child(int digit, int depth) {
            return children[digit];
        }

        @Override
        int copyTo(Leaf<K, V>[] target, int from) {
            int next = from;
            for (Node<K, V> child : children) {
                next = child.copyTo(target, next);
            }
            return next;
        }
    }
}
