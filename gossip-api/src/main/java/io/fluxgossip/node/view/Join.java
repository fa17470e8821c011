package io.fluxgossip.node.view;

import io.fluxgossip.node.stream.Rows;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The view operator behind {@code join} and {@code leftJoin}: it combines each left row with the right row that its
 * foreign key refers to. The result has the keys of the left side. It works incrementally: an index leads from each
 * right key to the left rows that refer to it, so only the rows that a change affects are joined again.
 *
 * @param <K> the key of the left side
 * @param <V> the value of the left side
 * @param <J> the key of the right side
 * @param <W> the value of the right side
 * @param <R> the joined value
 */
final class Join<K, V, J, W, R> implements Query.Operator<Rows<K, R>> {

    private final RowChanges<K, V> left;
    private final RowChanges<J, W> right;

    /** Returns the right key that a left row refers to; null if it refers to none. */
    private final BiFunction<? super K, ? super V, ? extends @Nullable J> foreignKey;

    /** Returns the value of a joined row; null drops the row. The right value is null if no right row matches. */
    private final BiFunction<V, @Nullable W, @Nullable R> joiner;

    private final Map<K, J> rightKeyByLeftKey = new HashMap<>();
    private final Map<J, Set<K>> leftKeysByRightKey = new HashMap<>();
    private Rows<K, R> result = Rows.empty();

    Join(
            RowChanges<K, V> left,
            RowChanges<J, W> right,
            BiFunction<? super K, ? super V, ? extends @Nullable J> foreignKey,
            BiFunction<V, @Nullable W, @Nullable R> joiner) {
        this.left = left;
        this.right = right;
        this.foreignKey = foreignKey;
        this.joiner = joiner;
    }

    /** Advances both sides before it joins a row, so that the joiner never sees a pair that did not exist. */
    @Override
    public Rows<K, R> update(Query.Inputs inputs) {
        Set<K> affectedKeys = new LinkedHashSet<>();
        right.advance(
                inputs,
                leftKeysByRightKey.keySet(),
                key -> affectedKeys.addAll(leftKeysByRightKey.getOrDefault(key, Set.of())));
        left.advance(inputs, (key, before, after) -> {
            updateIndex(key, after == null ? null : foreignKey.apply(key, after.value()));
            affectedKeys.add(key);
        });

        affectedKeys.forEach(key -> left.runForRow(key, () -> result = result.withIfChanged(key, joinRow(key))));
        return result;
    }

    @Override
    public boolean looksUpLastInput() {
        return true;
    }

    /** Records the right key that a left row refers to; null if it refers to none or has been removed. */
    private void updateIndex(K leftKey, @Nullable J rightKey) {
        J oldRightKey = rightKey == null ? rightKeyByLeftKey.remove(leftKey) : rightKeyByLeftKey.put(leftKey, rightKey);
        if (oldRightKey != null && !oldRightKey.equals(rightKey)) {
            leftKeysByRightKey.computeIfPresent(
                    oldRightKey, (_, leftKeys) -> leftKeys.remove(leftKey) && leftKeys.isEmpty() ? null : leftKeys);
        }
        if (rightKey != null) {
            leftKeysByRightKey
                    .computeIfAbsent(rightKey, absent -> new HashSet<>(2))
                    .add(leftKey);
        }
    }

    private @Nullable R joinRow(K leftKey) {
        V leftValue = left.get(leftKey);
        J rightKey = rightKeyByLeftKey.get(leftKey);
        return leftValue == null ? null : joiner.apply(leftValue, rightKey == null ? null : right.get(rightKey));
    }
}
