package io.fluxgossip.node.merging;

import io.fluxgossip.SetTopic;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Version;
import io.fluxgossip.node.codec.SetElements;
import io.fluxgossip.node.topic.CellTopic;
import io.fluxgossip.protocol.merge.MergedTopic;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The implementation of {@link SetTopic}. Each node writes an entry of its own, a cell, for each element that it adds
 * to or removes from the set of a key. A removal affects only the additions that its node holds, so a concurrent
 * addition wins.
 *
 * @param topic the open topic that stores the cells
 * @param elements finds the bytes of single elements
 */
record LocalSet<K, E>(CellTopic<K, Set<E>> topic, SetElements<E> elements)
        implements SetTopic<K, E>, MergedReads<K, Set<E>> {

    private Bytes encode(E element) {
        return topic.codec().encode("element", elements.codec(), element);
    }

    private Stream<Bytes> formsOf(Bytes key, E element) {
        return elements.formsOf(element, encode(element), topic.cells().store(), key);
    }

    @Override
    public Mono<Version> add(K key, E element) {
        return topic.cells().write(key, () -> elements.sorted(element, encode(element)), MergedTopic::add);
    }

    @Override
    public Mono<Version> remove(K key, E element) {
        return Flux.defer(() -> Flux.fromIterable(
                        formsOf(topic.codec().encodeKey(key), element).toList()))
                .flatMapSequential(form -> topic.cells().remove(key, () -> form))
                .takeLast(1)
                .singleOrEmpty();
    }

    @Override
    public boolean contains(K key, E element) {
        Bytes keyBytes = topic.codec().encodeKey(key);
        return formsOf(keyBytes, element).anyMatch(form -> topic.cells().store().contains(keyBytes, form));
    }

    @Override
    public Set<E> elements(K key) {
        return Objects.requireNonNullElse(topic.get(key), Set.of());
    }
}
