package io.fluxgossip.node.topic;

import io.fluxgossip.Ack;
import io.fluxgossip.ReadableTopic;
import io.fluxgossip.Snapshot;
import io.fluxgossip.View;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Mode;
import io.fluxgossip.node.codec.EntryCodec;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.pipeline.TopicWriter;
import io.fluxgossip.node.stream.EncodedSnapshot;
import io.fluxgossip.node.stream.LazyStates;
import io.fluxgossip.node.stream.Rows;
import io.fluxgossip.node.stream.SharedStates;
import io.fluxgossip.node.stream.SnapshotFeed;
import io.fluxgossip.node.stream.StateDecoder;
import io.fluxgossip.node.view.LocalView;
import io.fluxgossip.node.view.NumberedState;
import io.fluxgossip.node.view.ViewEngine;
import io.fluxgossip.protocol.context.KeyChange;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.store.Store;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Implements the reads of {@link KeyedTopic} that concern all entries at once: keys, snapshots, streams of states, and
 * views.
 *
 * <p>The streams have two sources of immutable, encoded states ({@link EncodedSnapshot}). {@link SnapshotFeed} emits
 * the states of this node, and {@link ConvergedStates} those of them that members have confirmed to hold. This class
 * decodes them.
 */
final class WholeTopicReader<K, V> {

    private final Store store;
    private final EntryCodec<K, V> codec;
    private final ViewEngine views;
    private final Mono<Void> ready;
    private final SnapshotFeed snapshots;
    private final ConvergedStates convergedStates;
    private final KeyViews<K, V> keyViews;
    private final SharedStates<K, V> sharedStates;
    private final AtomicInteger subscriberCount = new AtomicInteger();

    /**
     * Creates the reader for a topic that is about to be opened.
     *
     * @param store the entries that readers see: the replica itself, or the merged values of a merging topic
     * @param replica provides the digest that belongs to the store
     * @param ready completes when the topic is ready; views emit nothing before
     */
    WholeTopicReader(
            Loop loop,
            TopicWriter topicWriter,
            Store store,
            Supplier<Replica> replica,
            EntryCodec<K, V> codec,
            StateConfirmations stateConfirmations,
            Supplier<Mode> mode,
            ViewEngine views,
            Mono<Void> ready) {
        this.views = views;
        this.ready = ready;
        this.store = store;
        this.codec = codec;
        this.snapshots = new SnapshotFeed(loop, topicWriter::runAfterCalls, store, replica);
        this.convergedStates = new ConvergedStates(loop, snapshots, store, stateConfirmations, mode);
        this.sharedStates = new SharedStates<>(codec);
        this.keyViews = new KeyViews<>(loop, topicWriter, store, codec, snapshots::currentNumber, ready);
    }

    /** Returns the entries without tombstones, and without values whose owner has gone. */
    private Stream<Entry> visibleEntries() {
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
        return visibleEntries()
                .filter(entry -> !codec.isForeign(entry))
                .flatMap(entry -> Stream.ofNullable(codec.decodeKeyIfReadable(entry.key())))
                .collect(Collectors.toUnmodifiableSet());
    }

    /** See {@link ReadableTopic#snapshot}. */
    Map<K, V> snapshot() {
        return codec.decodeAll(visibleEntries().toList());
    }

    /** See {@link ReadableTopic#states}. */
    Flux<Snapshot<K, V>> states() {
        return counted(sharedStates.flux(snapshots, decoder -> decoder.decodeLatest(snapshots.flux())));
    }

    /** See {@link ReadableTopic#converged(Ack)}. Skips a state that has neither other entries nor further writes. */
    Flux<Snapshot<K, V>> converged(Ack ack) {
        return sharedStates.flux(ack, shared -> {
            LazyStates<K, V> decoder = new LazyStates<>(codec, shared);
            return counted(convergedStates
                    .flux(ack, decoder::finishFirst)
                    .distinctUntilChanged(Function.identity(), (previous, next) -> !next.hasChangedSince(previous))
                    .map(snapshot -> new Snapshot<>(decoder.decode(snapshot), snapshot.digest())));
        });
    }

    /** See {@link ReadableTopic#view}. A new subscriber begins with the current state or a later one. */
    View<K, V> view() {
        return LocalView.of(
                        views,
                        this,
                        rows(ready.thenReturn(snapshots.flux()).onErrorComplete()),
                        Mono.fromSupplier(snapshots::currentNumber),
                        codec::encodeKey)
                .withKeySources(keyViews::sourceOf);
    }

    /**
     * See {@link ReadableTopic#convergedView}. Subscribers of equal views share one computation, so each new one has a
     * state confirmed for itself, and begins with that state or a later one. Unlike {@link #view}, it fails if the
     * topic is closed before it was ready.
     */
    View<K, V> convergedView(Ack ack) {
        Mono<Long> minFirstNumber = ready.then(convergedStates.flux(ack).next()).map(EncodedSnapshot::number);
        return LocalView.of(
                views,
                List.of(this, ack),
                rows(ready.thenReturn(convergedStates.flux(ack))),
                minFirstNumber,
                codec::encodeKey);
    }

    /** Decodes the states of a source that is emitted when the topic is ready. */
    private Flux<NumberedState<Rows<K, V>>> rows(Mono<Flux<EncodedSnapshot>> states) {
        return states.flatMapMany(source -> {
            StateDecoder<K, V> decoder = new StateDecoder<>(codec);
            return counted(source.map(snapshot -> new NumberedState<>(snapshot.number(), decoder.decode(snapshot))));
        });
    }

    private <T> Flux<T> counted(Flux<T> stream) {
        return stream.doFirst(subscriberCount::incrementAndGet).doFinally(signal -> subscriberCount.decrementAndGet());
    }

    /** Called when the core has opened the topic. */
    void onOpened() {
        snapshots.onTopicOpened();
    }

    /** Passes updates that the store contains already to the streams. */
    void onUpdates(List<? extends KeyChange<Bytes, Entry>> updates) {
        convergedStates.onTopicChanged();
        snapshots.changed(updates);
        keyViews.changed(updates);
    }

    /** Returns the age of the oldest change whose confirmation a subscriber is waiting for; 0 if there is none. */
    long lagMillis() {
        return convergedStates.lagMillis();
    }

    long changeCount() {
        return snapshots.currentNumber();
    }

    int subscriberCount() {
        return subscriberCount.get() + keyViews.subscriberCount();
    }

    /** Fails the subscribers that wait for their first converged state, because the topic or the node is closed. */
    void failWaiting(Throwable reason) {
        convergedStates.failWaiting(reason);
    }

    /** Completes the subscribers after they have received the last state. */
    void completeStreams() {
        convergedStates.completeStreams();
        snapshots.completeStreams();
        keyViews.completeStreams();
    }
}
