package io.fluxgossip.node.view;

import io.fluxgossip.View;
import io.fluxgossip.model.ViewException;
import io.fluxgossip.node.stream.Rows;
import org.jspecify.annotations.Nullable;

/** Follows one input of an operator, and reports the rows that have changed since the operator last ran. */
final class RowChanges<K, V> {

    private final String operator;
    private final Query<Rows<K, V>> input;
    private Rows<K, V> rows = Rows.empty();

    /** @param operator the name of the method of {@link View}, for errors */
    RowChanges(String operator, Query<Rows<K, V>> input) {
        this.operator = operator;
        this.input = input;
    }

    void advance(Query.Inputs inputs, Rows.Difference<K, V> changed) {
        Rows<K, V> earlier = rows;
        rows = inputs.of(input);
        rows.changesSince(earlier, (key, before, now) -> forRow(key, () -> changed.of(key, before, now)));
    }

    /** Runs functions of the application for a row; whatever they throw becomes an error that names the key. */
    void forRow(K key, Runnable step) {
        try {
            step.run();
        } catch (Throwable fault) {
            throw new ViewException(operator, key, fault);
        }
    }

    @Nullable
    V get(K key) {
        return rows.get(key);
    }
}
