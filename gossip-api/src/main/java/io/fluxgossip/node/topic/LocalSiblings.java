package io.fluxgossip.node.topic;

import io.fluxgossip.Codec;
import io.fluxgossip.SiblingsTopic;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.merge.MergedTopic;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * The implementation of {@link SiblingsTopic}. Each node writes an entry of its own for a key, its cell, which replaces
 * the values that the node holds. Values that were written concurrently all remain, and readers get these
 * <i>siblings</i> as a list.
 */
final class LocalSiblings<K, V> extends CellTopic<K, List<V>> implements SiblingsTopic<K, V> {

    /** The codec of a single sibling. */
    private final Codec<V> values;

    LocalSiblings(Parts<K, List<V>> parts, Services services, MergedTopic merged, Codec<V> values) {
        super(parts, services, merged);
        this.values = values;
    }

    private Bytes encode(V value) {
        return codec.encode("value", values, value);
    }

    @Override
    public Mono<Version> put(K key, V value) {
        return write(key, () -> encode(value), MergedTopic::put);
    }

    @Override
    public Mono<Version> update(K key, Function<List<V>, @Nullable V> change) {
        return update(
                key,
                values,
                siblings -> change.apply(siblings == null ? List.of() : siblings),
                siblings -> siblings.size() == 1 ? siblings.getFirst() : null);
    }

    @Override
    public Mono<Version> remove(K key) {
        return removeElement(key, () -> Bytes.EMPTY);
    }
}
