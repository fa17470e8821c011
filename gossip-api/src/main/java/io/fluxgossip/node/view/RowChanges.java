package io.fluxgossip.node.view;

import io.fluxgossip.View;
import io.fluxgossip.model.ViewException;
import io.fluxgossip.node.stream.Row;
import io.fluxgossip.node.stream.Rows;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks one input of a view operator. It remembers the input's previous result, so that the operator has to process
 * only the rows that have changed since it last ran.
 */
final class RowChanges<K, V> {

    /** Looking up this many keys costs about as much as finding one changed row. */
    private static final int FEW_KEYS = 16;

    private final String operatorName;
    private final int inputIndex;
    private Rows<K, V> rows = Rows.empty();

    /** @param operatorName the name of the method of {@link View}, for error messages */
    RowChanges(String operatorName, int inputIndex) {
        this.operatorName = operatorName;
        this.inputIndex = inputIndex;
    }

    /** Moves on to the input's present result, and reports each row that it has replaced, added or removed. */
    void advance(Query.Inputs inputs, Rows.RowConsumer<K, V> onChange) {
        Rows<K, V> earlier = rows;
        rows = inputs.rowsAt(inputIndex);
        rows.forEachReplacedSince(
                earlier, (key, before, after) -> runForRow(key, () -> onChange.accept(key, before, after)));
    }

    /**
     * Moves on to the input's present result, and reports those of some keys whose rows differ from the previous
     * result. It looks the keys up if that is cheaper than comparing the results.
     */
    @SuppressWarnings("ReferenceEquality") // an input without changes returns the same object
    void advance(Query.Inputs inputs, Set<K> keys, Consumer<K> onChange) {
        Rows<K, V> earlier = rows;
        Rows<K, V> newest = inputs.rowsAt(inputIndex);
        if (keys.size() > Math.max(FEW_KEYS, Math.abs(newest.size() - earlier.size()))) {
            advance(inputs, (key, before, after) -> {
                if (keys.contains(key)) {
                    onChange.accept(key);
                }
            });
        } else if (newest != earlier) {
            rows = newest;
            keys.stream().filter(key -> newest.isReplacedSince(earlier, key)).forEach(onChange);
        }
    }

    /**
     * Runs a step that calls functions of the application, and wraps a failure in an error that names the row's key.
     */
    void runForRow(K key, Runnable step) {
        try {
            step.run();
        } catch (Throwable fault) {
            throw new ViewException(operatorName, key, fault);
        }
    }

    /** Returns the row of a key as of the last {@link #advance}; null if it has none. */
    @Nullable
    Row<K, V> rowOf(K key) {
        return rows.rowOf(key);
    }

    /** Returns the value of a key as of the last {@link #advance}; null if it has none. */
    @Nullable
    V get(K key) {
        return rows.get(key);
    }
}
