package io.fluxgossip.node.stream;

import io.fluxgossip.Event;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.event.Senders;
import io.fluxgossip.protocol.store.Store;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;

/** Passes the events of a topic to subscribers. A subscriber stores nothing but a number for each sender. */
public final class EventFeed {

    private final Store store;
    private final Subscribers subscribers;
    private final LongAdder missed = new LongAdder();

    /** Null until the topic is open. */
    private volatile @Nullable Senders senders;

    /** Creates the element for an event of a sender; null if the event is for other members. */
    @FunctionalInterface
    public interface Reader<T> {
        @Nullable
        Event<T> read(NodeId sender, long number, Entry event);
    }

    public EventFeed(Store store, Scheduler timers, Scheduler delivery) {
        this.store = store;
        this.subscribers = new Subscribers(timers, delivery);
    }

    /**
     * Returns the position of a subscriber that begins now.
     *
     * @param fromKept whether it begins with events that are still held
     */
    public EventPosition position(long nowMillis, boolean fromKept) {
        Senders known = senders;
        return new EventPosition(known == null ? List.of() : known.all(), nowMillis, fromKept);
    }

    /** Emits the events from a position on, for one subscriber at a time. */
    public <T> Flux<Event<T>> flux(Reader<T> read, EventPosition position) {
        return subscribers.flux(subscriber -> new EventSubscription<>(subscriber, this, read, position));
    }

    Subscribers subscribers() {
        return subscribers;
    }

    Store store() {
        return store;
    }

    @Nullable
    Senders senders() {
        return senders;
    }

    void noteMissed(long events) {
        missed.add(events);
    }

    /** Number of events that subscribers have missed; counted for each of them. */
    public long missed() {
        return missed.sum();
    }

    /** Within the loop: the topic is open. */
    public void opened(Senders known) {
        senders = known;
        subscribers.changed();
    }

    /** Within the loop: the store shows it already. */
    public void changed() {
        subscribers.changed();
    }

    /** Subscribers receive what is there, and complete. */
    public void end() {
        subscribers.end();
    }

    public int subscriberCount() {
        return subscribers.size();
    }
}
