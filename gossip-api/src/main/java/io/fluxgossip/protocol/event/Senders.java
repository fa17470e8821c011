package io.fluxgossip.protocol.event;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Lease;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.store.Replica;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * Puts the events of each sender in order. An event waits until each earlier one has arrived, or cannot arrive any
 * more. The thread of the core changes it; subscribers read the senders and the {@link Arrivals} from any thread.
 */
public final class Senders {

    /** Lifetimes are passed on in whole milliseconds, so the age of an event may be too high by this much. */
    private static final long ROUNDING_MILLIS = 10;

    /** Largest difference between the clocks by which two members date their writes. */
    private static final long CLOCKS_APART_MILLIS = 2_000;

    private final CoreContext context;

    private final Replica replica;
    private final Arrivals arrivals = new Arrivals();
    private final Map<Bytes, Sender> byPrefix = new ConcurrentSkipListMap<>();

    /** Senders with events that wait for earlier ones. */
    private final Set<Sender> incomplete = new LinkedHashSet<>();

    /** The sender of the last event: many events of one sender follow each other. */
    private @Nullable Sender last;

    /** This node as a sender; null until it sends an event. */
    private @Nullable Sender own;

    private boolean ready;

    /** Subscribers may have begun this early: when the application asked for the topic. */
    private long openedMillis;

    Senders(CoreContext context, Replica replica) {
        this.context = context;
        this.replica = replica;
    }

    /** Returns all senders of which events are known. */
    public Collection<Sender> all() {
        return byPrefix.values();
    }

    /** Returns the last events, for subscribers. */
    public Arrivals arrivals() {
        return arrivals;
    }

    /** Within the core: returns the key for the next event of this node. */
    public Bytes nextKey(int offset) {
        Sender self = own;
        if (self == null) {
            self = new Sender(replica.writer());

            byPrefix.put(self.prefix(), self);
            own = self;
        }
        return self.keyOf(self.newestNumber() + 1 + offset);
    }

    /** Within the core: no subscription is older than this time of the steady clock. */
    public void opened(long millis) {
        openedMillis = millis;
    }

    /**
     * Within the core: the topic is ready, so all events that arrive from here on count as new. All events that members
     * keep have arrived, so the first event of a sender stops waiting for earlier histories.
     */
    public void ready() {
        for (Sender sender : incomplete) {
            Map.Entry<Long, Entry> first = sender.waiting().firstEntry();
            if (sender.settled() == 0 && first != null && isHistoryKnownUpTo(first.getValue())) {
                settle(sender, first.getKey(), first.getValue());
            }
        }
        review();
        ready = true;
    }

    private @Nullable Sender of(Bytes key) {
        Sender likely = last;
        if (likely != null && EventKey.isOf(likely.prefix(), key)) {
            return likely;
        }
        Sender known = key.size() <= Long.BYTES ? null : byPrefix.get(EventKey.prefixOf(key));
        last = known;
        return known;
    }

    private @Nullable Sender ofNew(Bytes key) {
        if (!EventKey.isValid(key)) {
            return null;
        }
        Sender sender = new Sender(EventKey.senderOf(EventKey.prefixOf(key)));

        byPrefix.put(sender.prefix(), sender);
        return sender;
    }

    /**
     * An event is held, or has expired.
     *
     * @return false if the entry is no event
     */
    boolean add(Entry event) {
        Sender known = of(event.key());
        Sender sender = known == null ? ofNew(event.key()) : known;
        if (sender == null) {
            return false;
        }
        long number = EventKey.numberOf(event.key());
        Entry newest = sender.newest();
        if (number >= sender.newestNumber()) {
            sender.newest(event);
            if (newest != null && newest.isTombstone() && !newest.key().equals(event.key())) {
                replica.forget(newest);
            }
        } else if (event.isTombstone()) {
            replica.forget(event);
        }
        arrive(sender, number, event);
        return true;
    }

    private void arrive(Sender sender, long number, Entry event) {
        if (number > sender.settled()) {
            if (sender.waiting().isEmpty() && isNext(sender, number, event)) {
                settle(sender, number, event);
            } else {
                sender.waiting().put(number, event);
                incomplete.add(sender);
            }
        }
    }

    /** Whether all earlier events of the sender have arrived, or cannot arrive any more. */
    private boolean isNext(Sender sender, long number, Entry event) {
        return number == sender.settled() + 1 || isNothingMissingBefore(sender, event);
    }

    /**
     * Whether all that precedes an event in its history is known. That history contains the previous events of the
     * sender unless the sender, or a node that has copied its events, has begun a new history since.
     */
    private boolean isNothingMissingBefore(Sender sender, Entry event) {
        boolean isSameHistory = event.origin().equals(sender.history())
                && event.origin().life().equals(sender.id().life());
        return isSameHistory && isHistoryKnownUpTo(event);
    }

    private boolean isHistoryKnownUpTo(Entry event) {
        return replica.watermark(event.origin()) >= event.timestamp();
    }

    private void settle(Sender sender, long number, Entry event) {
        if (!ready) {
            noteAge(sender, number, event);
        }
        boolean holdsNone = sender.first() > sender.settled();
        sender.settle(number, event.origin());
        if (holdsNone) {
            sender.skipEnded(replica);
        }
        arrivals.add(sender, number);
    }

    /**
     * A topic that is not ready receives old and new events alike, and their age decides who receives them. The
     * remaining lifetime shows the age without comparing clocks. The time on the network is missing from it, so an
     * event never seems older than it is. An event that has ended has reached its lifetime, unless a full topic has
     * dropped it. Its timestamp dates it too, but is too late for a while after any member's clock has been ahead.
     */
    private void noteAge(Sender sender, long number, Entry event) {
        Lease lease = Objects.requireNonNull(event.lease(), "events expire");
        if (event.isTombstone()) {
            long byTimestamp = context.wallMillis() - event.writtenMillis() - CLOCKS_APART_MILLIS;
            noteAge(sender, number, replica.isHalfFull() ? byTimestamp : Math.max(byTimestamp, lease.ttlMillis()));
        } else {
            if (number > sender.settled() + 1) {
                noteAgeOfGap(sender, number - 1, lease);
            }
            noteAge(sender, number, ageOf(lease));
        }
    }

    /**
     * Missing events have expired, unless a full topic has dropped them. If they follow an event that has arrived, they
     * can be younger than all that is held here, so only the next event dates them.
     */
    private void noteAgeOfGap(Sender sender, long last, Lease next) {
        if (!replica.isHalfFull()) {
            noteAge(sender, last, next.ttlMillis());
        } else if (sender.settled() == 0) {
            noteAge(sender, last, ageOfOldest());
        }
    }

    private long ageOf(Lease lease) {
        return lease.ttlMillis() - (lease.endMillis() - context.leaseMillis());
    }

    /**
     * A full topic may have dropped events before they expired. It drops the oldest first, so they are about as old.
     */
    private long ageOfOldest() {
        long oldest = 0;
        for (Entry held : replica.liveEntries()) {
            Lease lease = held.lease();
            oldest = lease == null ? oldest : Math.max(oldest, ageOf(lease) - KeptEvents.STEP_MILLIS);
        }
        return oldest;
    }

    private void noteAge(Sender sender, long number, long ageMillis) {
        sender.notePublished(number, Math.max(openedMillis - 1, context.nowMillis() - ageMillis + ROUNDING_MILLIS));
    }

    /** More may be known of histories: events that have waited for that are passed on. */
    void review() {
        incomplete.removeIf(sender -> {
            NavigableMap<Long, Entry> waiting = sender.waiting();
            while (!waiting.isEmpty()) {
                Map.Entry<Long, Entry> next = waiting.firstEntry();
                if (next.getKey() > sender.settled()) {
                    if (!isNext(sender, next.getKey(), next.getValue())) {
                        return false;
                    }
                    settle(sender, next.getKey(), next.getValue());
                }
                waiting.pollFirstEntry();
            }
            return true;
        });
    }

    /**
     * Gives up what is missing before an event that has waited for it during its whole lifetime.
     *
     * @return the events that have waited, this one among them; empty if it has not
     */
    List<Entry> giveUpBefore(Entry event) {
        Sender sender = of(event.key());
        long number = EventKey.numberOf(event.key());
        List<Entry> released = new ArrayList<>();
        if (sender != null && sender.waiting().containsKey(number)) {
            sender.waiting().headMap(number, true).forEach((earlier, waited) -> {
                settle(sender, earlier, waited);
                released.add(waited);
            });
            sender.waiting().headMap(number, true).clear();
        }
        return released;
    }

    /** Whether an event waits for earlier ones. */
    boolean isWaiting(Entry event) {
        Sender sender = of(event.key());
        return sender != null && sender.waiting().containsKey(EventKey.numberOf(event.key()));
    }

    /** Whether an event is the last one that is known of its sender. */
    boolean isNewest(Entry event) {
        Sender sender = of(event.key());
        return sender != null && sender.newestNumber() == EventKey.numberOf(event.key());
    }

    /** An event is not held any more. */
    void ended(Bytes key) {
        Sender sender = of(key);
        if (sender != null && sender.first() == EventKey.numberOf(key)) {
            sender.skipEnded(replica);
        }
    }

    /** Nothing is remembered of a sender any more. */
    void forget(Sender sender) {
        sender.forget();
        byPrefix.remove(sender.prefix());
        incomplete.remove(sender);
        last = null;
    }
}
