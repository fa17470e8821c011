package io.fluxgossip.node.merging;

import io.fluxgossip.Ack;
import io.fluxgossip.Change;
import io.fluxgossip.ReadableTopic;
import io.fluxgossip.Snapshot;
import io.fluxgossip.View;
import io.fluxgossip.Watch;
import io.fluxgossip.node.event.TopicDelegate;
import io.fluxgossip.node.topic.CellTopic;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Implements {@link ReadableTopic} for all kinds of merging topics, by delegating to the {@link CellTopic} that
 * provides the merged values. {@link LocalCounter}, {@link LocalSet}, {@link LocalSiblings} and {@link LocalMerging}
 * add the methods for writing.
 */
public interface MergedReads<K, V> extends ReadableTopic<K, V>, TopicDelegate {

    @Override
    CellTopic<K, V> topic();

    @Override
    default String name() {
        return topic().name();
    }

    @Override
    default @Nullable V get(K key) {
        return topic().get(key);
    }

    @Override
    default Mono<Void> ready() {
        return topic().ready();
    }

    @Override
    default boolean containsKey(K key) {
        return topic().containsKey(key);
    }

    @Override
    default int size() {
        return topic().size();
    }

    @Override
    default Set<K> keys() {
        return topic().keys();
    }

    @Override
    default Map<K, V> snapshot() {
        return topic().snapshot();
    }

    @Override
    default Flux<Change<K, V>> changes() {
        return topic().changes();
    }

    @Override
    default Flux<Change<K, V>> changes(Watch<K> watch) {
        return topic().changes(watch);
    }

    @Override
    default Flux<Optional<V>> value(K key) {
        return topic().value(key);
    }

    @Override
    default Flux<Snapshot<K, V>> states() {
        return topic().states();
    }

    @Override
    default Flux<Snapshot<K, V>> converged() {
        return topic().converged();
    }

    @Override
    default Flux<Snapshot<K, V>> converged(Ack who) {
        return topic().converged(who);
    }

    @Override
    default Flux<Boolean> staleAfter(Duration limit, Ack who) {
        return topic().staleAfter(limit, who);
    }

    @Override
    default View<K, V> view() {
        return topic().view();
    }

    @Override
    default View<K, V> convergedView(Ack who) {
        return topic().convergedView(who);
    }
}
