package io.fluxgossip.node.view;

import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The first rows in an order. All rows are kept sorted, since any of them can move up when another one leaves. */
final class Ranking<K, V> implements Query.Operator<List<Map.Entry<K, V>>> {

    private final RowChanges<K, V> input;
    private final int count;
    private final Comparator<Ranked<K, V>> order;
    private final NavigableSet<Ranked<K, V>> sorted;
    private final Map<K, Ranked<K, V>> byKey = new HashMap<>();
    private List<Map.Entry<K, V>> result = List.of();

    /** The last row of the result, if that is full. Changes behind it do not matter. */
    private @Nullable Ranked<K, V> last;

    private boolean isOutdated;
    private long arrivals;

    /** @param arrival keeps rows apart whose keys differ and cannot be ordered */
    private record Ranked<K, V>(Map.Entry<K, V> row, long arrival) {}

    Ranking(RowChanges<K, V> input, int count, Comparator<? super Map.Entry<K, V>> wanted) {
        this.input = input;
        this.count = count;
        this.order = Comparator.<Ranked<K, V>, Map.Entry<K, V>>comparing(Ranked::row, wanted)
                .thenComparing(ranked -> ranked.row().getKey(), Ranking::compareKeys)
                .thenComparingLong(Ranked::arrival);
        this.sorted = new TreeSet<>(order);
    }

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

    @Override
    public List<Map.Entry<K, V>> update(Query.Inputs inputs) {
        input.advance(inputs, (key, before, now) -> {
            Ranked<K, V> old = byKey.remove(key);
            if (old != null) {
                if (!sorted.remove(old)) {
                    throw new IllegalStateException("the order of rows has changed; was a value modified?");
                }
                noteChangeAt(old);
            }
            if (now != null) {
                Ranked<K, V> ranked = new Ranked<>(Map.entry(key, now), arrivals++);
                byKey.put(key, ranked);
                sorted.add(ranked);
                noteChangeAt(ranked);
            }
        });
        if (isOutdated) {
            isOutdated = false;
            result = sorted.stream().limit(count).map(Ranked::row).toList();
            last = result.size() < count
                    ? null
                    : byKey.get(result.get(count - 1).getKey());
        }
        return result;
    }

    private void noteChangeAt(Ranked<K, V> row) {
        isOutdated = isOutdated || last == null || order.compare(row, last) <= 0;
    }
}
