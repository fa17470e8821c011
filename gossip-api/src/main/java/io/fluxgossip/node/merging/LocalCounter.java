package io.fluxgossip.node.merging;

import io.fluxgossip.CounterTopic;
import io.fluxgossip.model.Version;
import io.fluxgossip.node.topic.CellTopic;
import java.util.Objects;
import reactor.core.publisher.Mono;

/**
 * The implementation of {@link CounterTopic}. Each node adds to an entry of its own for a key, its cell, and readers
 * see the sum of all cells, so concurrent additions are not lost. A key without cells reads as 0.
 *
 * @param topic the open topic that stores the cells; wrappers of the same topic are equal
 */
record LocalCounter<K>(CellTopic<K, Long> topic) implements CounterTopic<K>, MergedReads<K, Long> {

    @Override
    public Mono<Version> add(K key, long delta) {
        return topic.cells().write(key, (cells, keyBytes) -> cells.add(keyBytes, delta));
    }

    @Override
    public Long get(K key) {
        return Objects.requireNonNullElse(topic.get(key), 0L);
    }
}
