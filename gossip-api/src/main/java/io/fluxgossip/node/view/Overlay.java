package io.fluxgossip.node.view;

import io.fluxgossip.node.stream.Row;
import io.fluxgossip.node.stream.Rows;
import java.util.ArrayList;
import java.util.List;

/** The view operator behind {@code overlay}: a key has the value of the upper input, or else that of the lower one. */
final class Overlay<K, V> implements Query.Operator<Rows<K, V>> {

    private final RowChanges<K, V> lower;
    private final RowChanges<K, V> upper;
    private Rows<K, V> result = Rows.empty();

    Overlay(RowChanges<K, V> lower, RowChanges<K, V> upper) {
        this.lower = lower;
        this.upper = upper;
    }

    @Override
    public Rows<K, V> update(Query.Inputs inputs) {
        List<K> changedKeys = new ArrayList<>();
        lower.advance(inputs, (key, before, after) -> changedKeys.add(key));
        upper.advance(inputs, (key, before, after) -> changedKeys.add(key));
        for (K key : changedKeys) {
            Row<K, V> overriding = upper.rowOf(key);
            result = result.withRow(key, overriding == null ? lower.rowOf(key) : overriding);
        }
        return result;
    }
}
