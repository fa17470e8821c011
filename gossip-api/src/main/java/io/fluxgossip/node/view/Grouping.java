package io.fluxgossip.node.view;

import io.fluxgossip.node.stream.Row;
import io.fluxgossip.node.stream.Rows;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The view operator behind {@code groupBy}, {@code countBy}, {@code aggregate} and indexes: it folds the rows of each
 * group into one value. It works incrementally: the old value of a changed row is subtracted from its old groups, and
 * the new value is added to its new groups. A group without rows is removed from the result.
 *
 * @param <G> the key of a group
 * @param <A> the aggregate value of a group
 */
final class Grouping<K, V, G, A> implements Query.Operator<Rows<G, A>> {

    private final RowChanges<K, V> input;

    /** Returns the groups of a row, each once. */
    private final BiFunction<K, V, Collection<? extends G>> classifier;

    /** The aggregate of an empty group. */
    private final A zero;

    private final Fold<K, V, A> add;
    private final Fold<K, V, A> subtract;
    private final Map<G, Group> groups = new HashMap<>();
    private final Map<K, List<Group>> groupsOfRow = new HashMap<>();

    /** Keeps added values decoded if the aggregate may refer to them, so that subtract gets the same objects. */
    private final Map<K, V> addedValues = new HashMap<>();

    /** Tests an aggregate; null if the folds read no values. */
    private final @Nullable Predicate<A> mayHoldValues;

    private Rows<G, A> result = Rows.empty();

    /** Returns the aggregate of a group after a row has been added to it, or subtracted from it. */
    @FunctionalInterface
    interface Fold<K, V, A> {
        A apply(A aggregate, Row<K, V> row);
    }

    private final class Group {
        private final G key;
        private A aggregate = zero;
        private int rowCount;

        /** The list of groups that all rows share which are only in this one. */
        private final List<Group> alone = List.of(this);

        Group(G key) {
            this.key = key;
        }

        void add(Row<K, V> row) {
            rowCount++;
            // While the value is referenced here, the fold gets the same object.
            V value = mayHoldValues == null ? null : row.value();
            aggregate = Objects.requireNonNull(add.apply(aggregate, row), "add returned null");
            if (mayHoldValues != null && mayHoldValues.test(aggregate)) {
                addedValues.put(row.key(), Objects.requireNonNull(value));
            }
        }

        void subtract(Row<K, V> row) {
            aggregate = --rowCount == 0
                    ? zero
                    : Objects.requireNonNull(subtract.apply(aggregate, row), "subtract returned null");
        }
    }

    Grouping(
            RowChanges<K, V> input,
            BiFunction<K, V, Collection<? extends G>> classifier,
            A zero,
            Fold<K, V, A> add,
            Fold<K, V, A> subtract,
            @Nullable Predicate<A> mayHoldValues) {
        this.mayHoldValues = mayHoldValues;
        this.input = input;
        this.classifier = classifier;
        this.zero = zero;
        this.add = add;
        this.subtract = subtract;
    }

    @Override
    public Rows<G, A> update(Query.Inputs inputs) {
        Set<Group> changedGroups = new LinkedHashSet<>();
        input.advance(inputs, (key, before, after) -> {
            List<Group> oldGroups = groupsOfRow.remove(key);
            if (oldGroups != null && before != null) {
                oldGroups.forEach(group -> group.subtract(before));
                changedGroups.addAll(oldGroups);
                addedValues.remove(key);
            }
            if (after != null) {
                List<Group> newGroups = new ArrayList<>(1);
                for (G groupKey : classifier.apply(key, after.peek())) {
                    Group group = groups.computeIfAbsent(groupKey, Group::new);
                    group.add(after);
                    newGroups.add(group);
                }
                groupsOfRow.put(key, newGroups.size() == 1 ? newGroups.getFirst().alone : List.copyOf(newGroups));
                changedGroups.addAll(newGroups);
            }
        });
        for (Group group : changedGroups) {
            result = result.withIfChanged(group.key, group.rowCount == 0 ? null : group.aggregate);
            if (group.rowCount == 0) {
                groups.remove(group.key);
            }
        }
        return result;
    }
}
