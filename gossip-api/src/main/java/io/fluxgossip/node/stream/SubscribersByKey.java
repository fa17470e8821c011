package io.fluxgossip.node.stream;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.node.loop.Delivery;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;

/**
 * The subscribers of single keys of a topic, with one {@link Subscribers} for each key that has any. A change
 * wakes only the subscribers of its key.
 */
public final class SubscribersByKey {

    private final Delivery delivery;

    /**
     * Read without a lock. Modified under its own lock, so that no subscription is added to a key's set while that set
     * is being removed.
     */
    private final Map<Bytes, Subscribers> byKey = new ConcurrentHashMap<>();

    private volatile boolean ended;

    public SubscribersByKey(Delivery delivery) {
        this.delivery = delivery;
    }

    /** Returns a flux that creates a subscription for each subscriber, which the changes of this key wake. */
    public <T> Flux<T> flux(
            Bytes key, BiFunction<CoreSubscriber<? super T>, Subscribers, ConflatedSubscription<T>> factory) {
        return new Flux<>() {
            @Override
            public void subscribe(CoreSubscriber<? super T> subscriber) {
                Subscribers ofKey;
                ConflatedSubscription<T> subscription;
                synchronized (byKey) {
                    ofKey = byKey.computeIfAbsent(key, SubscribersByKey.this::newSubscribers);
                    subscription = ofKey.register(factory.apply(subscriber, ofKey));
                }
                ofKey.start(subscription);
            }
        };
    }

    private Subscribers newSubscribers(Bytes key) {
        Subscribers subscribers = new Subscribers(delivery, () -> removeIfEmpty(key));
        if (ended) {
            subscribers.completeStreams();
        }
        return subscribers;
    }

    private void removeIfEmpty(Bytes key) {
        synchronized (byKey) {
            byKey.computeIfPresent(key, (_, remaining) -> remaining.isEmpty() ? null : remaining);
        }
    }

    public void notifyChanged(Bytes key) {
        Subscribers ofKey = byKey.isEmpty() ? null : byKey.get(key);
        if (ofKey != null) {
            ofKey.notifyChanged();
        }
    }

    void notifyAllChanged() {
        byKey.values().forEach(Subscribers::notifyChanged);
    }

    public int size() {
        return byKey.values().stream().mapToInt(Subscribers::size).sum();
    }

    /** Completes all streams, also those that start later, after their subscribers have received the last value. */
    public void completeStreams() {
        List<Subscribers> snapshot;
        synchronized (byKey) {
            ended = true;
            snapshot = List.copyOf(byKey.values());
        }
        snapshot.forEach(Subscribers::completeStreams);
    }
}
