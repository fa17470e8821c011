package io.fluxgossip.node.view;

import io.fluxgossip.node.stream.Row;
import io.fluxgossip.node.stream.Rows;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The view operator behind {@code mapValues} and {@code filter}: it computes each row from the input row with the same
 * key, and drops the row if the mapper returns null. The mapper is called for changed rows only.
 */
final class Mapping<K, V, R> implements Query.Operator<Rows<K, R>> {

    private final RowChanges<K, V> input;
    private final BiFunction<? super K, ? super V, ? extends @Nullable R> mapper;
    private Rows<K, R> result = Rows.empty();

    Mapping(RowChanges<K, V> input, BiFunction<? super K, ? super V, ? extends @Nullable R> mapper) {
        this.input = input;
        this.mapper = mapper;
    }

    @Override
    public Rows<K, R> update(Query.Inputs inputs) {
        input.advance(inputs, (key, _, row) -> result = row == null ? result.with(key, null) : withMapped(row));
        return result;
    }

    /** A value that the mapper returns as it is may stay encoded. */
    @SuppressWarnings({"unchecked", "ReferenceEquality"}) // the same object has the same type
    private Rows<K, R> withMapped(Row<K, V> row) {
        V value = row.peek();
        R mapped = mapper.apply(row.key(), value);
        return mapped == value ? result.withRow(row.key(), (Row<K, R>) row) : result.withIfChanged(row.key(), mapped);
    }
}
