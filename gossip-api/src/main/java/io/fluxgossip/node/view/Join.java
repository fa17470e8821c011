package io.fluxgossip.node.view;

import io.fluxgossip.node.stream.Rows;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** A left join by a foreign key. An index leads from each right key to the left rows that refer to it. */
final class Join<K, V, J, W, R> implements Query.Operator<Rows<K, R>> {

    private final RowChanges<K, V> left;
    private final RowChanges<J, W> right;
    private final BiFunction<? super K, ? super V, ? extends @Nullable J> foreignKey;
    private final Joiner<V, W, R> joiner;
    private final Map<K, J> partnerOf = new HashMap<>();
    private final Map<J, Set<K>> referrers = new HashMap<>();
    private Rows<K, R> result = Rows.empty();

    /** Returns the value of a joined row; null drops it. */
    @FunctionalInterface
    interface Joiner<V, W, R> {
        @Nullable
        R apply(V value, @Nullable W partner);
    }

    Join(
            RowChanges<K, V> left,
            RowChanges<J, W> right,
            BiFunction<? super K, ? super V, ? extends @Nullable J> foreignKey,
            Joiner<V, W, R> joiner) {
        this.left = left;
        this.right = right;
        this.foreignKey = foreignKey;
        this.joiner = joiner;
    }

    /** Both sides advance before a row is joined, so the joiner never sees a pair that did not exist. */
    @Override
    public Rows<K, R> update(Query.Inputs inputs) {
        Set<K> touched = new LinkedHashSet<>();
        left.advance(inputs, (key, before, now) -> {
            refer(key, now == null ? null : foreignKey.apply(key, now));
            touched.add(key);
        });
        right.advance(inputs, (key, before, now) -> touched.addAll(referrers.getOrDefault(key, Set.of())));
        touched.forEach(key -> left.forRow(key, () -> result = result.withChanged(key, joined(key))));
        return result;
    }

    private void refer(K key, @Nullable J partner) {
        J old = partner == null ? partnerOf.remove(key) : partnerOf.put(key, partner);
        if (old != null && !old.equals(partner)) {
            referrers.computeIfPresent(old, (same, keys) -> keys.remove(key) && keys.isEmpty() ? null : keys);
        }
        if (partner != null) {
            referrers.computeIfAbsent(partner, first -> new HashSet<>(2)).add(key);
        }
    }

    private @Nullable R joined(K key) {
        V value = left.get(key);
        J partner = partnerOf.get(key);
        return value == null ? null : joiner.apply(value, partner == null ? null : right.get(partner));
    }
}
