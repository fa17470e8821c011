package io.fluxgossip.node.topic;

import io.fluxgossip.Ack;
import io.fluxgossip.ReadableTopic;
import io.fluxgossip.Snapshot;
import io.fluxgossip.View;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Mode;
import io.fluxgossip.node.codec.EntryCodec;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.stream.Moment;
import io.fluxgossip.node.stream.Moments;
import io.fluxgossip.node.stream.Rows;
import io.fluxgossip.node.stream.StateDecoder;
import io.fluxgossip.node.view.LocalView;
import io.fluxgossip.node.view.Numbered;
import io.fluxgossip.node.view.ViewEngine;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.store.Store;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Reads a topic as a whole: its keys, its values, and the streams of its states. */
final class WholeTopic<K, V> {

    private final Store store;
    private final EntryCodec<K, V> codec;
    private final ViewEngine views;
    private final Mono<Void> ready;
    private final Moments moments;
    private final ConvergedStates converged;
    private final AtomicInteger subscribers = new AtomicInteger();

    /** @param store the entries that readers see */
    WholeTopic(
            Loop loop,
            Store store,
            Replica replica,
            EntryCodec<K, V> codec,
            Quorums quorums,
            Supplier<Mode> mode,
            ViewEngine views,
            Mono<Void> ready) {
        this.views = views;
        this.ready = ready;
        this.store = store;
        this.codec = codec;
        this.moments = new Moments(loop, store, replica);
        this.converged = new ConvergedStates(loop, moments, store, quorums, mode);
    }

    /** The entries that readers see. */
    private Stream<Entry> shown() {
        Stream.Builder<Entry> entries = Stream.builder();
        store.keys().forEachRemaining(key -> {
            Entry entry = store.get(key);
            if (entry != null && entry.isShown()) {
                entries.add(entry);
            }
        });
        return entries.build();
    }

    /** See {@link ReadableTopic#keys}. */
    Set<K> keys() {
        return shown().flatMap(entry -> Stream.ofNullable(codec.keyIfReadable(entry.key())))
                .collect(Collectors.toUnmodifiableSet());
    }

    /** See {@link ReadableTopic#snapshot}. */
    Map<K, V> values() {
        return codec.decodeAll(shown().toList());
    }

    /** See {@link ReadableTopic#states}. */
    Flux<Snapshot<K, V>> states() {
        return snapshots(moments.flux());
    }

    /** See {@link ReadableTopic#converged(Ack)}. */
    Flux<Snapshot<K, V>> converged(Ack who) {
        return snapshots(converged
                .flux(who)
                .distinctUntilChanged(Function.identity(), (before, now) -> !now.isNewsAfter(before)));
    }

    /** See {@link ReadableTopic#view}. */
    View<K, V> view() {
        return LocalView.of(views, this, rowsWhenReady(moments.flux()), Mono.fromSupplier(moments::number));
    }

    /** See {@link ReadableTopic#convergedView}. */
    View<K, V> convergedView(Ack who) {
        Mono<Long> barrier = ready.then(converged.flux(who).next()).map(Moment::number);
        return LocalView.of(views, List.of(this, who), rowsWhenReady(converged.flux(who)), barrier);
    }

    /** Completes without an element if the topic is closed before it is ready. */
    private Flux<Numbered<Rows<K, V>>> rowsWhenReady(Flux<Moment> states) {
        return ready.thenReturn(states)
                .onErrorComplete()
                .flatMapMany(open -> decoded(open, (moment, rows) -> new Numbered<>(moment.number(), rows)));
    }

    private Flux<Snapshot<K, V>> snapshots(Flux<Moment> states) {
        return decoded(states, (moment, rows) -> new Snapshot<>(rows, moment.digest()));
    }

    /** Each subscriber decodes for itself, so that no two share an object. */
    private <T> Flux<T> decoded(Flux<Moment> states, BiFunction<Moment, Rows<K, V>, T> element) {
        return Flux.defer(() -> {
            StateDecoder<K, V> decoder = new StateDecoder<>(codec);
            subscribers.incrementAndGet();
            return states.map(moment -> element.apply(moment, decoder.decode(moment)))
                    .doFinally(end -> subscribers.decrementAndGet());
        });
    }

    /** Within the loop: the topic is open in the core. */
    void opened() {
        moments.opened();
    }

    /** Within the loop: the store shows these updates already. */
    void changed(List<Update> updates) {
        converged.changed();
        moments.changed(updates);
    }

    long lagMillis() {
        return converged.lagMillis();
    }

    int subscribers() {
        return subscribers.get();
    }

    /** Subscribers receive the last state, and complete. */
    void end() {
        converged.end();
        moments.end();
    }
}
