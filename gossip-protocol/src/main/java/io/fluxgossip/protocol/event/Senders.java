package io.fluxgossip.protocol.event;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Lease;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.store.History;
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
 * Puts the events of one event topic in order, for each {@link Sender} separately, like the reorder buffer of TCP.
 *
 * <p>An event <i>waits</i> until each earlier event of its sender has arrived or can no longer arrive. Then it is
 * <i>settled</i>, and is added to {@link RecentEvents}, which subscribers follow. An event is settled when
 *
 * <ul>
 *   <li>it has the number after the last settled one, or
 *   <li>the watermark of its history has reached it, which shows that the missing events have expired, or
 *   <li>{@link KeptEvents} gives up the missing events, because this one expires or is evicted.
 * </ul>
 *
 * <p>Until the topic is ready, this node also receives old events that other members have kept. A subscriber must skip
 * those that were published before it subscribed, so this class estimates when each of them was published.
 *
 * <p>Such a subscriber does not wait for those old events. Once an event from before the opening of the topic has
 * arrived, the waiting events that follow it without a gap are <i>released early</i>.
 *
 * <p>The core changes this object. Subscribers call {@link #all} and {@link #recentEvents} from any thread.
 */
public final class Senders {

    /** Lifetimes are passed on in whole milliseconds, so the computed age of an event may be too high by this much. */
    private static final long ROUNDING_MILLIS = 10;

    /** Largest difference between the clocks from which two members take the timestamps of their writes. */
    private static final long MAX_CLOCK_SKEW_MILLIS = 2_000;

    /** Added to the age of the events that are requested first, for the time that request and answer take. */
    private static final long AWAITED_MARGIN_MILLIS = 1_000;

    private static final int MAX_PURGED = 256;

    private final CoreContext context;
    private final Replica replica;
    private final RecentEvents recentEvents = new RecentEvents();

    /** All known senders, by the prefix of the keys of their events. */
    private final Map<Bytes, Sender> byPrefix = new ConcurrentSkipListMap<>();

    private final Set<Sender> withWaitingEvents = new LinkedHashSet<>();

    /** The senders whose last tombstone was purged, oldest first. */
    private final Set<Sender> purged = new LinkedHashSet<>();

    /** The result of the last {@link #findSender}, cached because events of one sender often follow each other. */
    private @Nullable Sender lastFound;

    /** This node as a sender; null until it sends an event. */
    private @Nullable Sender own;

    private boolean isTopicReady;

    /** When the application opened the topic, by the steady clock. No subscription is older. */
    private long openedMillis;

    Senders(CoreContext context, Replica replica) {
        this.context = context;
        this.replica = replica;
    }

    /** Returns a live view of all senders of which events are known. */
    public Collection<Sender> all() {
        return byPrefix.values();
    }

    /** Returns the most recently settled events, for subscribers. */
    public RecentEvents recentEvents() {
        return recentEvents;
    }

    // Called within the core

    /**
     * Returns the key for an event that this node is about to publish.
     *
     * @param offset number of events of the same batch that precede it and have not been written yet
     */
    public Bytes nextKey(int offset) {
        Sender self = own;
        if (self == null) {
            self = new Sender(replica.writer());
            byPrefix.put(self.prefix(), self);
            own = self;
        }
        return self.keyOf(self.newestNumber() + 1 + offset);
    }

    /** Sets the time at which the application opened the topic, by the steady clock. */
    public void setOpenedMillis(long millis) {
        openedMillis = millis;
    }

    /** Returns the age up to which subscribers may wait for an event; 0 if the topic is ready, and so for any. */
    public long ageOfAwaitedEvents() {
        return isTopicReady || openedMillis == 0 ? 0 : context.nowMillis() - openedMillis + AWAITED_MARGIN_MILLIS;
    }

    /**
     * Called when the topic has become ready; all events that are settled afterwards are treated as new. Every event
     * that the members keep has arrived. So if a sender has no settled event yet, its first event stops waiting for
     * events in other histories, provided that its own history has no gap before it.
     */
    public void onTopicReady() {
        for (Sender sender : withWaitingEvents) {
            Map.Entry<Long, Entry> first = sender.waiting().firstEntry();
            if (sender.settledUpTo() == 0 && first != null && isCoveredByWatermark(first.getValue())) {
                settle(sender, first.getKey(), first.getValue());
            }
        }
        settleWaitingEvents();
        isTopicReady = true;
    }

    /** Returns the sender of the event with this key; null if it is unknown. */
    private @Nullable Sender findSender(Bytes key) {
        Sender cached = lastFound;
        if (cached != null && EventKey.isKeyOfSender(cached.prefix(), key)) {
            return cached;
        }
        Sender found = key.size() <= Long.BYTES ? null : byPrefix.get(EventKey.prefixOf(key));
        lastFound = found;
        return found;
    }

    /** Registers the sender that a key names; returns null if the key is not that of an event. */
    private @Nullable Sender createSender(Bytes key) {
        if (!EventKey.isValid(key)) {
            return null;
        }
        Sender sender = new Sender(EventKey.senderOf(EventKey.prefixOf(key)));
        byPrefix.put(sender.prefix(), sender);
        return sender;
    }

    /**
     * Registers an event that the replica has stored, or the tombstone of an expired one. Only the newest event of a
     * sender needs a tombstone, so other tombstones are removed from the replica.
     *
     * @return false if the key is not that of an event
     */
    boolean add(Entry event) {
        Sender known = findSender(event.key());
        Sender sender = known == null ? createSender(event.key()) : known;
        if (sender == null) {
            return false;
        }
        long number = EventKey.numberOf(event.key());
        Entry previousNewest = sender.newest();
        if (number >= sender.newestNumber()) {
            sender.setNewest(event);
            purged.remove(sender);
            if (previousNewest != null
                    && previousNewest.isTombstone()
                    && !previousNewest.key().equals(event.key())) {
                replica.remove(previousNewest);
            }
        } else if (event.isTombstone()) {
            replica.remove(event);
        }
        settleOrWait(sender, number, event);
        return true;
    }

    private void settleOrWait(Sender sender, long number, Entry event) {
        if (number > sender.settledUpTo()) {
            if (sender.waiting().isEmpty() && isNext(sender, number, event)) {
                settle(sender, number, event);
            } else {
                sender.waiting().put(number, event);
                withWaitingEvents.add(sender);
                releaseEarly(sender, number, event);
            }
        }
    }

    /** Releases waiting events to subscribers of new events, if all missing ones are older than any subscription. */
    private void releaseEarly(Sender sender, long number, Entry event) {
        Lease lease = Objects.requireNonNull(event.lease(), "events expire");
        boolean mayStart = !isTopicReady
                && number > sender.releasedUpTo()
                && sender.lastPublishedBefore(openedMillis) == sender.releasedUpTo()
                && !event.isTombstone()
                && context.nowMillis() - ageOf(lease) + ROUNDING_MILLIS < openedMillis;
        long next = mayStart ? number : sender.releasedUpTo() + 1;
        boolean isReleasing = mayStart || sender.releasedUpTo() > sender.settledUpTo();
        for (Entry waiting = sender.waiting().get(next);
                isReleasing && waiting != null;
                waiting = sender.waiting().get(++next)) {
            if (!isTopicReady && !waiting.isTombstone()) {
                recordAge(sender, next, ageOf(Objects.requireNonNull(waiting.lease())));
            }
            sender.releaseEarly(next);
            recentEvents.add(sender, next);
        }
    }

    /** Whether all earlier events of the sender have arrived, or can no longer arrive. */
    private boolean isNext(Sender sender, long number, Entry event) {
        return number == sender.settledUpTo() + 1 || isNothingMissingBefore(sender, event);
    }

    /**
     * Whether the watermark proves that no earlier event of the sender can still arrive. It does so only if the event
     * is in the same history as the last settled one, and the sender itself writes that history. After a clock fault,
     * the sender or a node that has copied its events begins a new history, and earlier events may be in another one.
     */
    private boolean isNothingMissingBefore(Sender sender, Entry event) {
        boolean isSameHistory = event.origin().equals(sender.lastSettledOrigin())
                && event.origin().life().equals(sender.id().life());
        return isSameHistory && isCoveredByWatermark(event);
    }

    private boolean isCoveredByWatermark(Entry event) {
        return replica.watermark(event.origin()) >= event.timestamp();
    }

    /** Makes an event deliverable to subscribers, and gives up the missing events before it. */
    private void settle(Sender sender, long number, Entry event) {
        if (!isTopicReady && number > sender.releasedUpTo()) {
            estimateAge(sender, number, event);
        }
        boolean holdsNoSettledEvent = sender.firstHeld() > sender.settledUpTo();
        sender.settle(number, event.origin());
        if (holdsNoSettledEvent) {
            sender.advanceFirstHeld(replica);
        }
        recentEvents.add(sender, number);
    }

    /**
     * Records a lower bound for the age of an event that is settled before the topic is ready. With a lower bound, a
     * subscriber may receive an event that is older than its subscription, but does not skip a newer one.
     *
     * <ul>
     *   <li>For a held event, the age is the elapsed part of its lifetime. That needs no comparison of clocks, and
     *       omits the time on the network.
     *   <li>An event of which only a tombstone has arrived is at least as old as its lifetime, unless a full topic has
     *       evicted it.
     *   <li>The timestamp of such a tombstone gives a second bound. It is a weak one for a while after the clock of any
     *       member has been ahead, since timestamps are then too late.
     * </ul>
     */
    private void estimateAge(Sender sender, long number, Entry event) {
        Lease lease = Objects.requireNonNull(event.lease(), "events expire");
        if (event.isTombstone()) {
            long ageByTimestamp = context.wallMillis() - event.writtenMillis() - MAX_CLOCK_SKEW_MILLIS;
            recordAge(
                    sender,
                    number,
                    mayBeEvictedBefore(event) ? ageByTimestamp : Math.max(ageByTimestamp, lease.ttlMillis()));
        } else {
            if (number > sender.settledUpTo() + 1) {
                estimateAgeOfGap(sender, number - 1, event, lease);
            }
            recordAge(sender, number, ageOf(lease));
        }
    }

    /**
     * Records a lower bound for the age of the missing events up to {@code lastMissing}. They have expired, and are at
     * least one lifetime old, unless a full topic has evicted them. Evicted events before the sender's first settled
     * event are about as old as the oldest held event. Later ones may be younger than all held events, so nothing is
     * recorded for them, and the age of the next event applies.
     */
    private void estimateAgeOfGap(Sender sender, long lastMissing, Entry next, Lease leaseOfNext) {
        if (!mayBeEvictedBefore(next)) {
            recordAge(sender, lastMissing, leaseOfNext.ttlMillis());
        } else if (sender.settledUpTo() == 0) {
            recordAge(sender, lastMissing, ageOfOldestHeld());
        }
    }

    /**
     * Peers mark the histories from which they have evicted events. Older ones do not, so this node's room is a hint.
     */
    private boolean mayBeEvictedBefore(Entry event) {
        History history = replica.histories().get(event.origin());
        return (history != null && history.hasDroppedValues())
                || replica.capacity().isHalfFull();
    }

    /** Returns the part of a lifetime that has elapsed, in milliseconds. */
    private long ageOf(Lease lease) {
        return lease.ttlMillis() - (lease.endMillis() - context.leaseMillis());
    }

    /**
     * Returns the age of the oldest held event in milliseconds, less one step of expiry; at least 0. A full topic
     * evicts the oldest events first, but in any order within one step.
     */
    private long ageOfOldestHeld() {
        long maxAgeMillis = 0;
        for (Entry held : replica.liveEntries()) {
            Lease lease = held.lease();
            if (lease != null) {
                maxAgeMillis = Math.max(maxAgeMillis, ageOf(lease) - KeptEvents.EXPIRY_STEP_MILLIS);
            }
        }
        return maxAgeMillis;
    }

    /**
     * Records that the events up to {@code number} are at least this old. Times before the topic was opened are stored
     * as one and the same time, since they are before every subscription.
     */
    private void recordAge(Sender sender, long number, long ageMillis) {
        long publishedMillis = context.nowMillis() - ageMillis + ROUNDING_MILLIS;
        sender.recordPublished(number, Math.max(openedMillis - 1, publishedMillis));
    }

    /** Settles the events that need not wait any longer. Called after new events and after watermarks advance. */
    void settleWaitingEvents() {
        withWaitingEvents.removeIf(sender -> {
            NavigableMap<Long, Entry> waiting = sender.waiting();
            while (!waiting.isEmpty()) {
                Map.Entry<Long, Entry> next = waiting.firstEntry();
                if (next.getKey() > sender.settledUpTo()) {
                    if (!isNext(sender, next.getKey(), next.getValue())) {
                        return false; // The sender still has waiting events.
                    }
                    settle(sender, next.getKey(), next.getValue());
                }
                waiting.pollFirstEntry();
            }
            return true;
        });
    }

    /**
     * Stops waiting for the missing events before an event that expires or is evicted, and settles the waiting events
     * up to it.
     *
     * @return the events that were settled, including this one; empty if this one was not waiting
     */
    List<Entry> giveUpBefore(Entry event) {
        Sender sender = findSender(event.key());
        long number = EventKey.numberOf(event.key());
        List<Entry> released = new ArrayList<>();
        if (sender != null && sender.waiting().containsKey(number)) {
            sender.waiting().headMap(number, true).forEach((waitingNumber, waitingEvent) -> {
                settle(sender, waitingNumber, waitingEvent);
                released.add(waitingEvent);
            });
            sender.waiting().headMap(number, true).clear();
        }
        return released;
    }

    /** Whether an event waits for earlier ones. */
    boolean isWaiting(Entry event) {
        Sender sender = findSender(event.key());
        return sender != null && sender.waiting().containsKey(EventKey.numberOf(event.key()));
    }

    /** Whether an event has the highest known number of its sender. */
    boolean isNewest(Entry event) {
        Sender sender = findSender(event.key());
        return sender != null && sender.newestNumber() == EventKey.numberOf(event.key());
    }

    /** Called when the replica no longer holds the payload of an event; updates the sender's first held event. */
    void onEventRemoved(Bytes key) {
        Sender sender = findSender(key);
        if (sender != null && sender.firstHeld() == EventKey.numberOf(key)) {
            sender.advanceFirstHeld(replica);
        }
    }

    /**
     * Forgets a departed sender whose last tombstone was purged. The latest ones that may only be cut off are kept,
     * since subscribers would count all of their earlier events as missed if they returned.
     */
    void onPurged(Sender sender, boolean mayReturn) {
        purged.add(sender);
        if (!mayReturn) {
            forget(sender);
        } else if (purged.size() > MAX_PURGED) {
            forget(purged.iterator().next());
        }
    }

    boolean isPurged(Sender sender) {
        return purged.contains(sender);
    }

    /** Removes a sender, and marks it so that subscribers drop their positions for it. */
    private void forget(Sender sender) {
        purged.remove(sender);
        sender.markForgotten();
        byPrefix.remove(sender.prefix());
        withWaitingEvents.remove(sender);
        lastFound = null;
    }
}
