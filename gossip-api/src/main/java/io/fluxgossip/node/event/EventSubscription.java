package io.fluxgossip.node.event;

import io.fluxgossip.Event;
import io.fluxgossip.model.Entry;
import io.fluxgossip.node.stream.ConflatedSubscription;
import io.fluxgossip.node.stream.Subscribers;
import io.fluxgossip.protocol.event.RecentEvents;
import io.fluxgossip.protocol.event.Sender;
import io.fluxgossip.protocol.event.Senders;
import io.fluxgossip.protocol.store.Store;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.CoreSubscriber;

/**
 * The subscription of one subscriber of an event topic. It queues nothing: on demand it reads the next event from
 * the store, and advances its {@link EventPosition}. Events that have expired or were lost before it could read
 * them are reported as one {@link Event.Missed} for each gap.
 *
 * <p>Usually it follows {@link RecentEvents}, a bounded log of the latest events of all senders, and so emits events
 * in the order of their arrival. At its start, and whenever it has fallen behind that log, it <i>scans</i>
 * instead: it reads the outstanding events of one sender after the other, and then follows the log again. In both
 * cases the events of each sender are in order.
 */
final class EventSubscription<T> extends ConflatedSubscription<Event<T>> {

    private final Store store;

    /** Returns null until the topic is open. */
    private final Supplier<@Nullable Senders> senders;

    /** Counts the events that the subscribers of the topic have missed. */
    private final LongAdder topicMissedCount;

    private final EventLog.Reader<T> reader;
    private final EventPosition position;
    private final int attachment;

    /** The index of the next element of {@link RecentEvents} to read. */
    private long nextArrivalIndex;

    /** The senders that the current scan has not reached yet; exhausted while the log is followed. */
    private Iterator<Sender> sendersToScan = Collections.emptyIterator();

    /** The sender whose events are being read; null if the next one has to be selected. */
    private @Nullable Sender currentSender;

    /** The number of the last event of {@link #currentSender} to read before the next sender is selected. */
    private long lastNumberToRead;

    /** The last readable number of each sender when the streams were completed; null before that. */
    private volatile @Nullable Map<Sender, Long> finalNumbers;

    EventSubscription(
            CoreSubscriber<? super Event<T>> subscriber,
            Subscribers source,
            Store store,
            Supplier<@Nullable Senders> senders,
            LongAdder topicMissedCount,
            EventLog.Reader<T> reader,
            EventPosition position) {
        super(subscriber, source);
        this.store = store;
        this.senders = senders;
        this.topicMissedCount = topicMissedCount;
        this.reader = reader;
        this.position = position;
        this.attachment = position.attach();
        Senders openSenders = senders.get();
        if (openSenders != null) { // Otherwise the topic is not open yet, and nothing has arrived.
            nextArrivalIndex = openSenders.recentEvents().count();
            sendersToScan = openSenders.all().iterator();
        }
    }

    @Override
    public @Nullable Event<T> next() {
        Senders openSenders = senders.get();
        if (openSenders == null) {
            return null;
        }

        while (!isCancelled() && (currentSender != null || selectNextSender(openSenders))) {
            Event<T> event = readNext(currentSender);
            if (event != null) {
                return event;
            }
            currentSender = null;
        }
        return null;
    }

    /**
     * Selects the sender to read next, from the scan or else from the log. Returns false if nothing is left to read.
     */
    private boolean selectNextSender(Senders openSenders) {
        if (sendersToScan.hasNext()) {
            currentSender = sendersToScan.next();
            lastNumberToRead = lastReadable(currentSender);
            return true;
        }
        RecentEvents recentEvents = openSenders.recentEvents();
        if (nextArrivalIndex == recentEvents.count()) {
            return false;
        }
        RecentEvents.Arrival arrival = recentEvents.get(nextArrivalIndex);
        if (arrival == null) { // The log has been overwritten, so a scan begins.
            nextArrivalIndex = recentEvents.count();
            sendersToScan = openSenders.all().iterator();
            return selectNextSender(openSenders);
        }
        nextArrivalIndex++;
        currentSender = arrival.sender();
        lastNumberToRead = Math.min(arrival.number(), lastReadable(currentSender));
        return true;
    }

    private long lastReadable(Sender sender) {
        Map<Sender, Long> limits = finalNumbers;
        return limits == null ? position.lastReadable(sender) : limits.getOrDefault(sender, 0L);
    }

    @Override
    protected void markEnd() {
        Senders openSenders = senders.get();
        Map<Sender, Long> limits = new HashMap<>();
        if (openSenders != null) {
            openSenders.all().forEach(sender -> limits.put(sender, position.lastReadable(sender)));
        }
        finalNumbers = limits;
    }

    @Override
    protected boolean hasReachedEnd(@Nullable Event<T> element) {
        return element == null;
    }

    /**
     * Returns the sender's next event for this member, or an {@link Event.Missed} if expected events before it are
     * not held. Returns null if there is neither, up to {@link #lastNumberToRead}.
     */
    private @Nullable Event<T> readNext(@Nullable Sender sender) {
        if (sender == null || sender.isForgotten()) {
            return null;
        }
        long number = position.nextNumber(sender);
        long missed = 0;
        Event<T> event = null;
        while (event == null && number <= lastNumberToRead) {
            Entry entry = store.get(sender.keyOf(number));
            if (entry == null || entry.isTombstone()) {
                // Skips this event, or all events before the first one that is still held.
                long afterGap = Math.min(lastNumberToRead + 1, Math.max(number + 1, sender.firstHeld()));
                long firstMissed = Math.max(number, position.firstExpectedNumber(sender));
                missed += Math.max(0, afterGap - firstMissed);
                number = afterGap;
            } else if (missed == 0) {
                event = reader.read(sender.id(), number, entry);
                number++;
            } else {
                break; // The gap is reported first; the next call reads this event.
            }
        }
        // Decoding takes time. An event that is cancelled meanwhile is left to the next subscription.
        if (isCancelled() || !position.advance(attachment, sender, number, event != null || missed > 0)) {
            return null;
        }
        if (missed == 0) {
            return event;
        }
        topicMissedCount.add(missed);
        return new Event.Missed<>(sender.id(), missed);
    }
}
