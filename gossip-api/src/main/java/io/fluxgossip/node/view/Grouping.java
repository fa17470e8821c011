package io.fluxgossip.node.view;

import io.fluxgossip.node.stream.Rows;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Folds the rows of each group into one value. A changed row leaves its old group, and enters its new one. */
final class Grouping<K, V, G, A> implements Query.Operator<Rows<G, A>> {

    private final RowChanges<K, V> input;
    private final BiFunction<? super K, ? super V, ? extends @Nullable G> classifier;
    private final A zero;
    private final Fold<K, V, A> add;
    private final Fold<K, V, A> subtract;
    private final Map<G, Group> groups = new HashMap<>();
    private final Map<K, Group> groupOfRow = new HashMap<>();
    private Rows<G, A> result = Rows.empty();

    /** Returns the value of a group with one row more, or one less. */
    @FunctionalInterface
    interface Fold<K, V, A> {
        A apply(A folded, K key, V value);
    }

    private final class Group {
        private final G key;
        private A folded = zero;
        private int size;

        Group(G key) {
            this.key = key;
        }
    }

    Grouping(
            RowChanges<K, V> input,
            BiFunction<? super K, ? super V, ? extends @Nullable G> classifier,
            A zero,
            Fold<K, V, A> add,
            Fold<K, V, A> subtract) {
        this.input = input;
        this.classifier = classifier;
        this.zero = zero;
        this.add = add;
        this.subtract = subtract;
    }

    @Override
    public Rows<G, A> update(Query.Inputs inputs) {
        Set<Group> touched = new LinkedHashSet<>();
        input.advance(inputs, (key, before, now) -> {
            Group old = groupOfRow.remove(key);
            if (old != null && before != null) {
                old.folded = --old.size == 0
                        ? zero
                        : Objects.requireNonNull(subtract.apply(old.folded, key, before), "subtract returned null");
                touched.add(old);
            }
            G name = now == null ? null : classifier.apply(key, now);
            if (now != null && name != null) {
                Group group = groups.computeIfAbsent(name, Group::new);
                group.folded = Objects.requireNonNull(add.apply(group.folded, key, now), "add returned null");
                group.size++;
                groupOfRow.put(key, group);
                touched.add(group);
            }
        });
        for (Group group : touched) {
            result = result.withChanged(group.key, group.size == 0 ? null : group.folded);
            if (group.size == 0) {
                groups.remove(group.key);
            }
        }
        return result;
    }
}
