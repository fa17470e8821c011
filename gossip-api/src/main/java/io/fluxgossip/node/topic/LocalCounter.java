package io.fluxgossip.node.topic;

import io.fluxgossip.CounterTopic;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.merge.MergedTopic;
import java.util.Objects;
import reactor.core.publisher.Mono;

/**
 * The implementation of {@link CounterTopic}. Each node adds to an entry of its own for a key, its cell, and readers
 * see the sum of all cells, so concurrent additions are not lost. A key without cells reads as 0.
 */
final class LocalCounter<K> extends CellTopic<K, Long> implements CounterTopic<K> {

    LocalCounter(Parts<K, Long> parts, Services services, MergedTopic merged) {
        super(parts, services, merged);
    }

    @Override
    public Mono<Version> add(K key, long delta) {
        return write(key, (cells, keyBytes) -> cells.add(keyBytes, delta));
    }

    @Override
    public Long get(K key) {
        return Objects.requireNonNullElse(super.get(key), 0L);
    }
}
