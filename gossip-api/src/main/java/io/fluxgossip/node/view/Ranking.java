package io.fluxgossip.node.view;

import io.fluxgossip.node.stream.Row;
import io.fluxgossip.node.stream.Rows;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The view operator behind {@code top} and {@code topBy}: its result has the first {@code count} rows of each group in
 * a given order. Rows that the order considers equal are sorted by their keys, so that the result does not depend on
 * the order of the writes.
 *
 * <p>Any row can move up, but only those of the result are kept decoded. The others are in <i>buckets</i>: small
 * unsorted lists between two decoded bounds. A bucket is decoded and sorted when it is split, and when its first row
 * moves up into the result.
 */
final class Ranking<K, V, G> implements Query.Operator<Rows<G, List<Map.Entry<K, V>>>> {

    // A bucket with more rows is split, and one with fewer is joined with the next one.
    private static final int MAX_BUCKET_ROWS = 32;
    private static final int MIN_BUCKET_ROWS = 8;

    private final RowChanges<K, V> input;

    /** Returns the group of a row; null if the row belongs to none. */
    private final BiFunction<? super K, ? super V, ? extends @Nullable G> classifier;

    private final int count;
    private final Comparator<Decoded> order;
    private final Map<G, Group> groups = new HashMap<>();
    private final Map<K, Ranked> byKey = new HashMap<>();

    /** The groups whose first rows have changed, and have to be listed again. */
    private final Set<Group> outdated = new LinkedHashSet<>();

    private Rows<G, List<Map.Entry<K, V>>> result = Rows.empty();
    private long nextSequence;

    /** A row with a unique number, which keeps it apart from rows whose keys differ but compare as equal. */
    private final class Ranked {
        private final Row<K, V> row;
        private final Group group;
        private final long sequence = nextSequence++;

        // The place of the row: either in the result or in a bucket.
        private @Nullable Decoded inResult;
        private @Nullable Bucket bucket;

        Ranked(Row<K, V> row, Group group) {
            this.row = row;
            this.group = group;
        }
    }

    private final class Decoded {
        private final Ranked ranked;
        private final Map.Entry<K, V> entry;

        Decoded(Ranked ranked, V value) {
            this.ranked = ranked;
            this.entry = Map.entry(ranked.row.key(), value);
        }
    }

    private final class Bucket {
        /** No row of this bucket sorts after its bound; null for the last bucket of a group. */
        private final @Nullable Decoded bound;

        private final List<Ranked> rows = new ArrayList<>(0);
        private boolean isSorted = true;

        Bucket(@Nullable Decoded bound) {
            this.bound = bound;
        }

        void addAll(int index, List<Ranked> added) {
            rows.addAll(index, added);
            added.forEach(ranked -> ranked.bucket = this);
        }

        void sort() {
            if (!isSorted) {
                List<Ranked> sorted = rows.stream()
                        .map(ranked -> new Decoded(ranked, ranked.row.peek()))
                        .sorted(order)
                        .map(decoded -> decoded.ranked)
                        .toList();
                rows.clear();
                rows.addAll(sorted);
                isSorted = true;
            }
        }
    }

    private final class Group {
        private final G key;

        /** The rows of the result. They precede all rows of the buckets, which are empty unless there are enough. */
        private final NavigableSet<Decoded> first = new TreeSet<>(order);

        /** The buckets by their bounds, without the last one. */
        private final NavigableMap<Decoded, Bucket> buckets = new TreeMap<>(order);

        private final Bucket lastBucket = new Bucket(null);

        Group(G key) {
            this.key = key;
        }

        private Bucket orLast(Map.@Nullable Entry<Decoded, Bucket> found) {
            return found == null ? lastBucket : found.getValue();
        }

        void add(Ranked ranked, V value) {
            Decoded decoded = new Decoded(ranked, value);
            if (first.size() < count || order.compare(decoded, first.last()) < 0) {
                addToResult(ranked);
            } else {
                Bucket bucket = orLast(buckets.ceilingEntry(decoded));
                bucket.isSorted = bucket.rows.isEmpty();
                bucket.addAll(bucket.rows.size(), List.of(ranked));
                splitIfLarge(bucket);
            }
        }

        private void addToResult(Ranked ranked) {
            ranked.inResult = new Decoded(ranked, ranked.row.value());
            ranked.bucket = null;
            first.add(ranked.inResult);
            outdated.add(this);
        }

        void remove(Ranked ranked) {
            Bucket bucket = ranked.bucket;
            if (bucket != null) {
                bucket.rows.remove(ranked);
                joinIfSmall(bucket);
            } else if (first.remove(ranked.inResult)) {
                outdated.add(this);
            } else {
                throw new IllegalStateException("the order of rows has changed; was a value modified?");
            }
        }

        /** Moves a row between the result and the first bucket, if the result has one too many or too few. */
        void balance() {
            Bucket next = orLast(buckets.firstEntry());
            if (first.size() > count) {
                Ranked displaced = first.removeLast().ranked;
                displaced.inResult = null;
                next.addAll(0, List.of(displaced));
                splitIfLarge(next);
            } else if (first.size() < count && !next.rows.isEmpty()) {
                next.sort();
                addToResult(next.rows.removeFirst());
                joinIfSmall(next);
            }
        }

        private void splitIfLarge(Bucket bucket) {
            if (bucket.rows.size() > MAX_BUCKET_ROWS) {
                bucket.sort();
                List<Ranked> half = bucket.rows.subList(0, bucket.rows.size() / 2);
                Decoded bound = new Decoded(half.getLast(), half.getLast().row.peek());
                Bucket earlier = new Bucket(bound);
                earlier.addAll(0, half);
                half.clear();
                buckets.put(bound, earlier);
            }
        }

        private void joinIfSmall(Bucket bucket) {
            Decoded bound = bucket.bound;
            if (bound != null && bucket.rows.size() < MIN_BUCKET_ROWS) {
                buckets.remove(bound);
                Bucket next = orLast(buckets.higherEntry(bound));
                next.isSorted &= bucket.isSorted;
                next.addAll(0, bucket.rows);
                splitIfLarge(next);
            }
        }

        void list() {
            if (first.isEmpty()) {
                groups.remove(key);
            }
            result = result.withIfChanged(
                    key,
                    first.isEmpty()
                            ? null
                            : first.stream().map(decoded -> decoded.entry).toList());
        }
    }

    Ranking(
            RowChanges<K, V> input,
            BiFunction<? super K, ? super V, ? extends @Nullable G> classifier,
            int count,
            Comparator<? super Map.Entry<K, V>> rowOrder) {
        this.input = input;
        this.classifier = classifier;
        this.count = count;
        this.order = Comparator.<Decoded, Map.Entry<K, V>>comparing(decoded -> decoded.entry, rowOrder)
                .thenComparing(decoded -> decoded.entry.getKey(), Ranking::compareKeys)
                .thenComparingLong(decoded -> decoded.ranked.sequence);
    }

    /**
     * Orders keys of any type: different classes by their names, byte arrays by content, comparable keys naturally, and
     * all others by {@code toString}.
     */
    @SuppressWarnings("unchecked") // both keys are of the same comparable class
    private static int compareKeys(Object one, Object other) {
        if (one.getClass() != other.getClass()) {
            return one.getClass().getName().compareTo(other.getClass().getName());
        }
        if (one instanceof byte[] bytes) {
            return Arrays.compare(bytes, (byte[]) other);
        }
        return one instanceof Comparable
                ? ((Comparable<Object>) one).compareTo(other)
                : one.toString().compareTo(other.toString());
    }

    /** The new row is added before the old one is removed, so a row that stays in the result moves no other. */
    @Override
    public Rows<G, List<Map.Entry<K, V>>> update(Query.Inputs inputs) {
        input.advance(inputs, (key, _, row) -> {
            Ranked added = row == null ? null : add(row);
            Ranked old = added == null ? byKey.remove(key) : byKey.put(key, added);
            if (old != null) {
                old.group.remove(old);
                old.group.balance();
            }
            if (added != null) {
                added.group.balance();
            }
        });
        List.copyOf(outdated).forEach(group -> {
            outdated.remove(group);
            group.list();
        });
        return result;
    }

    /** Returns null if the row belongs to no group. */
    private @Nullable Ranked add(Row<K, V> row) {
        V value = row.peek();
        G groupKey = classifier.apply(row.key(), value);
        if (groupKey == null) {
            return null;
        }
        Ranked ranked = new Ranked(row, groups.computeIfAbsent(groupKey, Group::new));
        ranked.group.add(ranked, value);
        return ranked;
    }
}
