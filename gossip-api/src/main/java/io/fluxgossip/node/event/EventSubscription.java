package io.fluxgossip.node.event;

import io.fluxgossip.Event;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.node.stream.ConflatedSubscription;
import io.fluxgossip.node.stream.Subscribers;
import io.fluxgossip.protocol.event.Arrivals;
import io.fluxgossip.protocol.event.Sender;
import io.fluxgossip.protocol.event.Senders;
import io.fluxgossip.protocol.store.Store;
import java.util.Collections;
import java.util.Iterator;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.CoreSubscriber;

/**
 * One subscriber of events. It advances an {@link EventPosition}, and follows the {@link Arrivals}. If
 * it is too slow for that, it reads the events of all senders once, and then follows again.
 */
final class EventSubscription<T> extends ConflatedSubscription<Event<T>> {

    private final Store store;

    /** Returns null until the topic is open. */
    private final Supplier<@Nullable Senders> senders;

    /** Counts the events that the subscribers of the topic have missed. */
    private final LongAdder allMissed;

    private final Reader<T> read;
    private final EventPosition position;

    /** The next arrival. */
    private long place;

    /** Senders that are still to be read as a whole. */
    private Iterator<Sender> all = Collections.emptyIterator();

    /** The sender whose events are being read, up to this number; null for none. */
    private @Nullable Sender reading;

    private long upTo;

    /** Creates the element for an event of a sender; null if the event is for other members. */
    @FunctionalInterface
    interface Reader<T> {
        @Nullable
        Event<T> read(NodeId sender, long number, Entry event);
    }

    EventSubscription(
            CoreSubscriber<? super Event<T>> subscriber,
            Subscribers source,
            Store store,
            Supplier<@Nullable Senders> senders,
            LongAdder allMissed,
            Reader<T> read,
            EventPosition position) {
        super(subscriber, source);
        this.store = store;
        this.senders = senders;
        this.allMissed = allMissed;
        this.read = read;
        this.position = position;
        Senders known = senders.get();
        if (known != null) { // Otherwise the topic is not open yet, and nothing has arrived.
            place = known.arrivals().count();
            all = known.all().iterator();
        }
    }

    @Override
    public @Nullable Event<T> next() {
        Senders known = senders.get();
        if (known == null) {
            return null;
        }

        while (reading != null || select(known)) {
            Event<T> event = readOn(reading);
            if (event != null) {
                return event;
            }
            reading = null;
        }
        return null;
    }

    /** Selects the sender whose events follow; returns whether there is one. */
    private boolean select(Senders known) {
        if (all.hasNext()) {
            reading = all.next();
            upTo = reading.settled();
            return true;
        }
        Arrivals arrivals = known.arrivals();
        if (place == arrivals.count()) {
            return false;
        }
        Arrivals.Arrival arrival = arrivals.get(place);
        if (arrival == null) {
            place = arrivals.count();
            all = known.all().iterator();
            return select(known);
        }
        place++;
        reading = arrival.sender();
        upTo = arrival.number();
        return true;
    }

    /** The next event of this sender, or the number of those that are missing before it; null if there is none. */
    private @Nullable Event<T> readOn(@Nullable Sender sender) {
        if (sender == null || sender.isForgotten()) {
            return null;
        }
        long number = position.next(sender);
        long missed = 0;
        Event<T> event = null;
        while (event == null && number <= upTo) {
            Entry entry = store.get(sender.keyOf(number));
            if (entry == null || entry.isTombstone()) {
                long held = Math.min(upTo + 1, Math.max(number + 1, sender.first()));
                missed += Math.max(0, held - Math.max(number, position.firstExpected(sender)));
                number = held;
            } else if (missed == 0) {
                event = read.read(sender.id(), number, entry);
                number++;
            } else {
                break;
            }
        }
        position.advance(sender, number, event != null || missed > 0);
        if (missed == 0) {
            return event;
        }
        allMissed.add(missed);
        return new Event.Missed<>(sender.id(), missed);
    }
}
