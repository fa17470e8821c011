package io.fluxgossip.node.topic;

import io.fluxgossip.SetTopic;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Version;
import io.fluxgossip.node.codec.SetElements;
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
 */
final class LocalSet<K, E> extends CellTopic<K, Set<E>> implements SetTopic<K, E> {

    /** Finds the bytes of single elements. */
    private final SetElements<E> elements;

    LocalSet(Parts<K, Set<E>> parts, Services services, MergedTopic merged, SetElements<E> elements) {
        super(parts, services, merged);
        this.elements = elements;
    }

    private Bytes encode(E element) {
        return codec.encode("element", elements.codec(), element);
    }

    private Stream<Bytes> formsOf(Bytes key, E element) {
        return elements.formsOf(element, encode(element), store(), key);
    }

    @Override
    public Mono<Version> add(K key, E element) {
        return write(key, () -> elements.sorted(element, encode(element)), MergedTopic::add);
    }

    @Override
    public Mono<Version> remove(K key, E element) {
        return Flux.defer(() ->
                        Flux.fromIterable(formsOf(codec.encodeKey(key), element).toList()))
                .flatMapSequential(form -> removeElement(key, () -> form))
                .takeLast(1)
                .singleOrEmpty();
    }

    @Override
    public boolean contains(K key, E element) {
        Bytes keyBytes = codec.encodeKey(key);
        return formsOf(keyBytes, element).anyMatch(form -> store().contains(keyBytes, form));
    }

    @Override
    public Set<E> elements(K key) {
        return Objects.requireNonNullElse(get(key), Set.of());
    }
}
