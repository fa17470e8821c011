package io.fluxgossip.node.topic;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.node.codec.EntryCodec;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.pipeline.TopicWriter;
import io.fluxgossip.node.stream.ConflatedSubscription;
import io.fluxgossip.node.stream.Subscribers;
import io.fluxgossip.node.stream.SubscribersByKey;
import io.fluxgossip.node.view.NumberedState;
import io.fluxgossip.node.view.Query;
import io.fluxgossip.node.view.ViewEngine;
import io.fluxgossip.protocol.context.KeyChange;
import io.fluxgossip.protocol.store.Store;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The sources of {@code view().value(key)} for one topic. Such a source reads and decodes one key, whatever the size of
 * the topic, and the {@link ViewEngine} shares it among the subscribers of that key.
 */
final class KeyViews<K, V> {

    private final Store store;
    private final EntryCodec<K, V> codec;
    private final LongSupplier stateNumber;

    /** Emits when the topic is ready and the queued writes are applied; completes empty if it is closed before. */
    private final Mono<Boolean> start;

    private final SubscribersByKey subscribers;

    /** @param stateNumber returns a number that grows after each change of the store */
    KeyViews(
            Loop loop,
            TopicWriter topicWriter,
            Store store,
            EntryCodec<K, V> codec,
            LongSupplier stateNumber,
            Mono<Void> ready) {
        this.store = store;
        this.codec = codec;
        this.stateNumber = stateNumber;
        this.start = ready.then(Mono.<Boolean>create(sink -> topicWriter.runAfterCalls(() -> sink.success(true))))
                .onErrorComplete();
        this.subscribers = new SubscribersByKey(loop.delivery());
    }

    /** Returns empty if the key can only be found by decoding all keys; see {@link EntryCodec#soleEncodingOf}. */
    Optional<Query<Optional<V>>> sourceOf(K key) {
        return Optional.ofNullable(codec.soleEncodingOf(key))
                .map(bytes -> new Query.Source<>(
                        List.of(this, bytes), start.flatMapMany(started -> values(bytes)), refresh(bytes)));
    }

    private Flux<NumberedState<Optional<V>>> values(Bytes key) {
        return subscribers.flux(key, (subscriber, source) -> new NumberedValues(subscriber, source, key));
    }

    /** Emits the number of the current state, and has a running source show that its value is that recent. */
    private Mono<Long> refresh(Bytes key) {
        return Mono.fromSupplier(stateNumber::getAsLong).doOnNext(number -> subscribers.notifyChanged(key));
    }

    /** Notifies the sources of the changed keys. Called when the store and the state number include the changes. */
    void changed(List<? extends KeyChange<Bytes, Entry>> changes) {
        for (int i = 0; i < changes.size(); i++) {
            subscribers.notifyChanged(changes.get(i).key());
        }
    }

    int subscriberCount() {
        return subscribers.size();
    }

    void completeStreams() {
        subscribers.completeStreams();
    }

    /** Emits the value of one key when it is woken. A value whose bytes are unchanged is the same object as before. */
    private final class NumberedValues extends ConflatedSubscription<NumberedState<Optional<V>>> {

        private final Bytes key;
        private long lastNumber;
        private @Nullable Bytes lastBytes;
        private Optional<V> value = Optional.empty();

        NumberedValues(CoreSubscriber<? super NumberedState<Optional<V>>> subscriber, Subscribers source, Bytes key) {
            super(subscriber, source);
            this.key = key;
        }

        /** Reads the number first, so that the value is at least that recent. */
        @Override
        public @Nullable NumberedState<Optional<V>> next() {
            long number = stateNumber.getAsLong();
            if (number == lastNumber) {
                return null;
            }
            lastNumber = number;
            Entry entry = store.get(key);
            Bytes bytes = entry == null || !entry.isShown() ? null : entry.value();
            if (!Objects.equals(bytes, lastBytes)) {
                lastBytes = bytes;
                value = entry == null || bytes == null
                        ? Optional.empty()
                        : Optional.ofNullable(codec.decodeValueIfReadable(entry));
            }
            return new NumberedState<>(number, value);
        }
    }
}
