package io.fluxgossip.node.merging;

import io.fluxgossip.Codec;
import io.fluxgossip.SetTopic;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Version;
import io.fluxgossip.node.topic.CellTopic;
import io.fluxgossip.protocol.merge.MergedTopic;
import java.util.Objects;
import java.util.Set;
import reactor.core.publisher.Mono;

/**
 * The implementation of {@link SetTopic}. Each node writes an entry of its own, a cell, for each element that it adds
 * to or removes from the set of a key. A removal affects only the additions that its node holds, so a concurrent
 * addition wins.
 *
 * @param topic the open topic that stores the cells
 * @param elements the codec of single elements
 */
record LocalSet<K, E>(CellTopic<K, Set<E>> topic, Codec<E> elements) implements SetTopic<K, E>, MergedReads<K, Set<E>> {

    private Bytes encode(E element) {
        return topic.codec().encode("element", elements, element);
    }

    @Override
    public Mono<Version> add(K key, E element) {
        return topic.cells().write(key, () -> encode(element), MergedTopic::add);
    }

    @Override
    public Mono<Version> remove(K key, E element) {
        return topic.cells().remove(key, () -> encode(element));
    }

    @Override
    public boolean contains(K key, E element) {
        return topic.cells().store().contains(topic.codec().encodeKey(key), encode(element));
    }

    @Override
    public Set<E> elements(K key) {
        return Objects.requireNonNullElse(topic.get(key), Set.of());
    }
}
