package io.fluxgossip.node.view;

import io.fluxgossip.node.stream.Rows;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Computes each row from the row with the same key. A result of null drops the row. */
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
        input.advance(
                inputs,
                (key, before, now) -> result = result.withChanged(key, now == null ? null : mapper.apply(key, now)));
        return result;
    }
}
