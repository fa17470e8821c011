package io.fluxgossip.protocol.table;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map that shares unchanged parts with the map from which it was created (Bagwell, <i>Ideal Hash
 * Trees</i>, 2001). Its shape depends only on its keys, so two maps can be compared part by part, and shared parts are
 * skipped.
 *
 * <p>A bucket has up to {@value #WIDTH} keys; more keys are distributed by the next bits of their hash, highest first.
 * So the order of keys is that of their hashes.
 */
public final class HashTrie<K extends Comparable<K>, V> {

    private static final int BITS = 4;
    private static final int WIDTH = 1 << BITS;
    private static final int DEPTH = Integer.SIZE / BITS;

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

    /** Whether both are made of the same parts, so that one of them takes no memory beside the other. */
    public boolean isSameAs(HashTrie<K, V> other) {
        return root == other.root;
    }

    @Nullable
    public V get(K key) {
        Leaf<K, V> leaf = find(key);
        return leaf == null ? null : leaf.value;
    }

    private @Nullable Leaf<K, V> find(K key) {
        int hash = Leaf.hashOf(key);
        Node<K, V> node = root;
        for (int depth = 0; node instanceof Branch<K, V> branch; depth++) {
            node = branch.parts[Leaf.digit(hash, depth)];
        }
        Bucket<K, V> bucket = (Bucket<K, V>) node;
        int place = bucket.search(hash, key);
        return place < 0 ? null : bucket.leaves[place];
    }

    /** This map with another value for the key; null for none. */
    public HashTrie<K, V> with(K key, @Nullable V value) {
        return new HashTrie<>(root.with(new Leaf<>(key, value), 0, Bucket.empty()));
    }

    /** This map with what the other one has for the key. Parts that are equal to those of the other one are shared. */
    public HashTrie<K, V> withThatOf(HashTrie<K, V> other, K key) {
        Leaf<K, V> leaf = other.find(key);
        return new HashTrie<>(root.with(leaf == null ? new Leaf<>(key, null) : leaf, 0, other.root));
    }

    /** The first key behind this one for which the other map has something else; null if there is none. */
    @Nullable
    public K difference(HashTrie<K, V> other, @Nullable K behind) {
        Leaf<K, V> found = difference(root, other.root, 0, behind == null ? null : new Leaf<>(behind, null));
        return found == null ? null : found.key;
    }

    /** Calls the action with each key for which the other map has something else. Shared parts are skipped. */
    public void forEachDifference(HashTrie<K, V> other, Consumer<K> action) {
        if (size() == 0) {
            other.forEach((key, value) -> action.accept(key));
            return;
        }
        for (K key = difference(other, null); key != null; key = difference(other, key)) {
            action.accept(key);
        }
    }

    /** Returns the values in the order of their keys. */
    public Stream<V> values() {
        List<Bucket<K, V>> buckets = new ArrayList<>();
        addBuckets(root, buckets);
        return buckets.stream()
                .flatMap(bucket -> Arrays.stream(bucket.leaves))
                .map(leaf -> Objects.requireNonNull(leaf.value));
    }

    private static <K extends Comparable<K>, V> void addBuckets(Node<K, V> node, List<Bucket<K, V>> buckets) {
        if (node instanceof Branch<K, V> branch) {
            for (Node<K, V> part : branch.parts) {
                addBuckets(part, buckets);
            }
        } else {
            buckets.add((Bucket<K, V>) node);
        }
    }

    /** All keys and their values, in their order. */
    @SuppressWarnings({"unchecked", "rawtypes"}) // Java has no arrays of generic types
    public void forEach(BiConsumer<K, V> action) {
        Leaf<K, V>[] leaves = new Leaf[size()];
        root.copyTo(leaves, 0);
        for (Leaf<K, V> leaf : leaves) {
            action.accept(leaf.key, Objects.requireNonNull(leaf.value));
        }
    }

    private static <K extends Comparable<K>, V> @Nullable Leaf<K, V> difference(
            Node<K, V> one, Node<K, V> other, int depth, @Nullable Leaf<K, V> behind) {
        if (one == other) {
            return null;
        }
        if (one instanceof Bucket<K, V> few && other instanceof Bucket<K, V> others) {
            return few.difference(others, behind);
        }
        int first = behind == null ? 0 : behind.digit(depth);
        for (int digit = first; digit < WIDTH; digit++) {
            Leaf<K, V> found = difference(
                    one.part(digit, depth), other.part(digit, depth), depth + 1, digit == first ? behind : null);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /** A key and its value; null if the key is not there. Compared by identity: what is written anew is another one. */
    private static final class Leaf<K extends Comparable<K>, V> {

        /** 2^32 by the golden ratio: spreads hashes that differ in their low bits only. */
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

        static int digit(int hash, int depth) {
            return (hash >>> (Integer.SIZE - BITS * (depth + 1))) & (WIDTH - 1);
        }

        int compareTo(Leaf<K, V> other) {
            return compareTo(other.hash, other.key);
        }

        int compareTo(int otherHash, K otherKey) {
            int byHash = Integer.compareUnsigned(hash, otherHash);
            return byHash != 0 ? byHash : key.compareTo(otherKey);
        }
    }

    /** A part of the map: all keys whose hashes begin with the digits that lead to it. */
    private abstract static class Node<K extends Comparable<K>, V> {

        abstract int size();

        /** This part with another leaf; the other map's part if it is equal to that now. */
        abstract Node<K, V> with(Leaf<K, V> leaf, int depth, Node<K, V> other);

        /** The part whose hashes go on with this digit. */
        abstract Node<K, V> part(int digit, int depth);

        /** Puts its leaves into the array, in their order; returns where the next one goes. */
        abstract int copyTo(Leaf<K, V>[] leaves, int from);

        /** A part made of these leaves, or the other map's part if that has the same ones. */
        static <K extends Comparable<K>, V> Node<K, V> of(Leaf<K, V>[] sorted, int depth, Node<K, V> other) {
            if (other instanceof Bucket<K, V> bucket && Arrays.equals(sorted, bucket.leaves)) {
                return other;
            }
            if (sorted.length == 0) {
                return Bucket.empty();
            }
            Bucket<K, V> all = new Bucket<>(sorted);
            return sorted.length <= WIDTH || depth == DEPTH ? all : Branch.of(all, depth, other);
        }
    }

    private static final class Bucket<K extends Comparable<K>, V> extends Node<K, V> {

        @SuppressWarnings({"unchecked", "rawtypes"}) // Java has no arrays of generic types
        private static final Bucket<?, ?> EMPTY = new Bucket(new Leaf[0]);

        private final Leaf<K, V>[] leaves;

        Bucket(Leaf<K, V>[] sorted) {
            leaves = sorted;
        }

        @SuppressWarnings("unchecked") // it holds nothing of any type
        static <K extends Comparable<K>, V> Bucket<K, V> empty() {
            return (Bucket<K, V>) EMPTY;
        }

        @Override
        int size() {
            return leaves.length;
        }

        /** Returns the place of a key; if it is not there, the place where it would be, as {@code -1 - place}. */
        private int search(int hash, K key) {
            int from = 0;
            int to = leaves.length;
            while (from < to) {
                int middle = (from + to) >>> 1;
                int order = leaves[middle].compareTo(hash, key);
                if (order == 0) {
                    return middle;
                }
                from = order < 0 ? middle + 1 : from;
                to = order < 0 ? to : middle;
            }
            return -1 - from;
        }

        @Override
        Node<K, V> with(Leaf<K, V> leaf, int depth, Node<K, V> other) {
            int place = search(leaf.hash, leaf.key);
            if (place < 0 && leaf.value == null) {
                return this;
            }
            Leaf<K, V>[] changed =
                    leaf.value == null ? without(place) : place < 0 ? with(leaf, -1 - place) : replaced(leaf, place);
            return of(changed, depth, other);
        }

        private Leaf<K, V>[] with(Leaf<K, V> leaf, int place) {
            Leaf<K, V>[] more = Arrays.copyOf(leaves, leaves.length + 1);
            System.arraycopy(leaves, place, more, place + 1, leaves.length - place);
            more[place] = leaf;
            return more;
        }

        private Leaf<K, V>[] replaced(Leaf<K, V> leaf, int place) {
            Leaf<K, V>[] changed = leaves.clone();
            changed[place] = leaf;
            return changed;
        }

        private Leaf<K, V>[] without(int place) {
            Leaf<K, V>[] fewer = Arrays.copyOf(leaves, leaves.length - 1);
            System.arraycopy(leaves, place + 1, fewer, place, fewer.length - place);
            return fewer;
        }

        @Override
        Bucket<K, V> part(int digit, int depth) {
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
        int copyTo(Leaf<K, V>[] all, int from) {
            System.arraycopy(leaves, 0, all, from, leaves.length);
            return from + leaves.length;
        }

        /** Both are sorted: goes through them side by side. */
        @Nullable
        Leaf<K, V> difference(Bucket<K, V> other, @Nullable Leaf<K, V> behind) {
            int mine = 0;
            int others = 0;
            while (mine < leaves.length || others < other.leaves.length) {
                int order = mine == leaves.length
                        ? 1
                        : others == other.leaves.length ? -1 : leaves[mine].compareTo(other.leaves[others]);
                Leaf<K, V> next = order <= 0 ? leaves[mine] : other.leaves[others];
                boolean differs = order != 0 || next != other.leaves[others];
                if (differs && (behind == null || next.compareTo(behind) > 0)) {
                    return next;
                }
                mine += order <= 0 ? 1 : 0;
                others += order >= 0 ? 1 : 0;
            }
            return null;
        }
    }

    private static final class Branch<K extends Comparable<K>, V> extends Node<K, V> {

        private final Node<K, V>[] parts;
        private final int size;

        private Branch(Node<K, V>[] parts, int size) {
            this.parts = parts;
            this.size = size;
        }

        @SuppressWarnings({"unchecked", "rawtypes"}) // as above
        static <K extends Comparable<K>, V> Node<K, V> of(Bucket<K, V> all, int depth, Node<K, V> other) {
            Node<K, V>[] parts = new Node[WIDTH];
            for (int digit = 0; digit < WIDTH; digit++) {
                parts[digit] = of(all.part(digit, depth).leaves, depth + 1, other.part(digit, depth));
            }
            return of(parts, all.size(), other);
        }

        private static <K extends Comparable<K>, V> Node<K, V> of(Node<K, V>[] parts, int size, Node<K, V> other) {
            boolean same = other instanceof Branch<K, V> branch && Arrays.equals(parts, branch.parts);
            return same ? other : new Branch<>(parts, size);
        }

        @Override
        int size() {
            return size;
        }

        @Override
        Node<K, V> with(Leaf<K, V> leaf, int depth, Node<K, V> other) {
            int digit = leaf.digit(depth);
            Node<K, V> before = parts[digit];
            Node<K, V> after = before.with(leaf, depth + 1, other.part(digit, depth));
            if (after == before) {
                return this;
            }
            Node<K, V>[] changed = parts.clone();
            changed[digit] = after;
            int left = size - before.size() + after.size();
            return left > WIDTH ? of(changed, left, other) : of(leaves(changed, left), depth, other);
        }

        @SuppressWarnings({"unchecked", "rawtypes"}) // as above
        private static <K extends Comparable<K>, V> Leaf<K, V>[] leaves(Node<K, V>[] parts, int size) {
            Leaf<K, V>[] leaves = new Leaf[size];
            int next = 0;
            for (Node<K, V> part : parts) {
                next = part.copyTo(leaves, next);
            }
            return leaves;
        }

        @Override
        Node<K, V> part(int digit, int depth) {
            return parts[digit];
        }

        @Override
        int copyTo(Leaf<K, V>[] all, int from) {
            int next = from;
            for (Node<K, V> part : parts) {
                next = part.copyTo(all, next);
            }
            return next;
        }
    }
}
