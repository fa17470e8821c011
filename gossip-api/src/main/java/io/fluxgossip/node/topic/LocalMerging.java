package io.fluxgossip.node.topic;

import io.fluxgossip.Codec;
import io.fluxgossip.MergingTopic;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.merge.MergedTopic;
import java.util.Objects;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * The implementation of {@link MergingTopic}. Each node writes an entry of its own for a key, its cell, which replaces
 * the values that the node holds. Concurrent values all remain, and readers see them combined by a function of the
 * application.
 */
final class LocalMerging<K, V> extends CellTopic<K, V> implements MergingTopic<K, V> {

    /** The codec of a single value. */
    private final Codec<V> values;

    private final BinaryOperator<V> merge;

    LocalMerging(Parts<K, V> parts, Services services, MergedTopic merged, Codec<V> values, BinaryOperator<V> merge) {
        super(parts, services, merged);
        this.values = values;
        this.merge = merge;
    }

    @Override
    public Mono<Version> merge(K key, V value) {
        Objects.requireNonNull(value, "value");
        if (hasLeases()) {
            return mergeIntoOwn(key, values, merge, value);
        }
        // It writes even if the value stays the same, so that a concurrent removal does not remove it.
        return update(key, values, current -> current == null ? value : merge.apply(current, value), current -> null);
    }

    @Override
    public Mono<Version> put(K key, V value) {
        return write(key, () -> codec.encodeValue(value), MergedTopic::put);
    }

    @Override
    public Mono<Version> update(K key, Function<@Nullable V, @Nullable V> change) {
        return update(key, values, change, current -> current);
    }

    @Override
    public Mono<Version> remove(K key) {
        return removeElement(key, () -> Bytes.EMPTY);
    }
}
