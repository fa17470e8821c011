package io.fluxgossip.protocol.event;

import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Lease;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.ExpiryTimers;
import io.fluxgossip.protocol.context.TaskScheduler;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.membership.Absences;
import io.fluxgossip.protocol.membership.Peers;
import io.fluxgossip.protocol.message.Dropped;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.store.DueEvents;
import io.fluxgossip.protocol.store.History;
import io.fluxgossip.protocol.store.Replica;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Manages the lifetime of the events that this node holds of one event topic. The open topic reports each change of its
 * replica to this class, which passes events to {@link Senders} for ordering, and schedules their removal.
 *
 * <ul>
 *   <li>An event is removed, without a tombstone, when its lifetime ends, or earlier if the topic is full.
 *   <li>The newest event of each sender leaves a tombstone. Its key contains the number of the event, so a node that
 *       was disconnected can count the events that it has missed. It is purged a day after the sender has departed.
 *   <li>An event that is still behind a gap when its lifetime ends gets a second lifetime; see {@link
 *       #renewIfBehindGap}.
 * </ul>
 */
public final class KeptEvents {

    /** Longest time by which an event expires late, so that one timer serves many events. */
    static final long EXPIRY_STEP_MILLIS = 50;

    /** Number of events for one timer beyond which further ones get a later timer. Larger lumps delay deliveries. */
    private static final int EVENTS_PER_TIMER = 128;

    /** Number of updates after which one input stops expiring events. The rest follows after other inputs. */
    private static final int EXPIRY_BATCH_SIZE = 1_024;

    /** If the events exceed {@code maxBytes}, the oldest ones are evicted until 1/8 of that limit is free. */
    private static final int FREED_SHARE_DIVISOR = 8;

    /** Time after the departure of a sender for which the tombstone of its last event is kept: one day. */
    private static final long SENDER_RETENTION_MILLIS = 86_400_000;

    private final CoreContext context;
    private final TopicConfig topic;
    private final Replica replica;
    private final Peers peers;
    private final Senders senders;
    private final ReceivedEvents received = new ReceivedEvents();

    /**
     * Events by their rounded time of expiry, on the clock for lifetimes. Events that were removed or replaced stay in
     * the queue, and are skipped when they are due.
     */
    private final TreeMap<Long, DueEvents> expiryQueue = new TreeMap<>();

    private final ExpiryTimers timers;

    private final TaskScheduler.Task purge;
    private final Runnable onEventsReleased;

    /** @param onEventsReleased runs when waiting events are released although no entry has changed */
    public KeptEvents(CoreContext context, TopicConfig topic, Replica replica, Peers peers, Runnable onEventsReleased) {
        this.context = context;
        this.topic = topic;
        this.replica = replica;
        this.peers = peers;
        this.purge = context.garbageCollection().task(this::purgeDepartedSenders);
        this.onEventsReleased = onEventsReleased;
        this.senders = new Senders(context, replica);
        this.timers = new ExpiryTimers(context, topic.name());
    }

    /** Whether the event with this version has arrived with its payload. It may have expired since. */
    public boolean hasReceived(Version version) {
        Entry held = replica.find(version);
        return (held != null && !held.isTombstone()) || received.contains(version);
    }

    public Senders senders() {
        return senders;
    }

    /**
     * Called after the replica has changed: orders the new events, and schedules their expiry.
     *
     * @param updates empty if only a watermark has advanced, which can release events that wait for earlier ones
     */
    public void onReplicaChanged(List<Update> updates) {
        long arrivalsBefore = senders.recentEvents().count();
        for (Update update : updates) {
            Entry entry = update.entry();
            if (entry == null || entry.isTombstone()) {
                senders.onEventRemoved(update.key());
            }
            if (entry != null) {
                add(entry);
            }
        }
        senders.settleWaitingEvents();
        // Updates wake subscribers by themselves. Events that were released without an update need an extra effect.
        if (updates.isEmpty() && senders.recentEvents().count() > arrivalsBefore) {
            onEventsReleased.run();
        }
        armExpiry();
    }

    /** Registers an event or its tombstone. Any other entry is removed from the replica, and reported. */
    private void add(Entry entry) {
        Lease lease = entry.lease();
        if (lease == null || !lease.isTimed() || !senders.add(entry)) {
            replica.remove(entry);
            replica.reportOtherKind(entry.origin());
            context.add(new Effect.Refused("from " + entry.origin() + " in event topic '" + topic.name()
                    + "': an entry that is no event was removed; that node may have opened the topic as another"
                    + " kind than TopicSpec.events"));
        } else if (!entry.isTombstone()) {
            received.add(entry);
            scheduleExpiry(entry, lease.endMillis());
        } else {
            // A tombstone has no lifetime left. If it waits for earlier events, it does so for one full lifetime.
            if (senders.isWaiting(entry)) {
                scheduleExpiry(entry, context.leaseMillis() + lease.ttlMillis());
            }
            if (!peers.isPresent(entry.origin())) {
                scheduleCheckOfAbsences();
            }
        }
    }

    private void scheduleExpiry(Entry entry, long expiryMillis) {
        long timerMillis = timerFor(Math.min(expiryMillis, Long.MAX_VALUE - EXPIRY_STEP_MILLIS));
        expiryQueue.computeIfAbsent(timerMillis, millis -> new DueEvents()).push(entry, replica);
    }

    /** Returns a time that is at most one step after the end of a lifetime. */
    private long timerFor(long expiryMillis) {
        long latestMillis = expiryMillis + EXPIRY_STEP_MILLIS;
        Map.Entry<Long, DueEvents> shared = expiryQueue.floorEntry(latestMillis);
        if (shared == null || shared.getKey() <= expiryMillis) {
            return latestMillis - Math.floorMod(expiryMillis, EXPIRY_STEP_MILLIS);
        }
        return shared.getValue().size() < EVENTS_PER_TIMER ? shared.getKey() : latestMillis;
    }

    private void armExpiry() {
        if (!expiryQueue.isEmpty()) {
            timers.arm(expiryQueue.firstKey());
        }
    }

    // Removal of events

    /**
     * Removes or renews the events whose lifetime has ended, and returns the resulting updates. The caller passes them
     * to {@link #onReplicaChanged}.
     *
     * @param timerMillis the due time of the expiry timer that has fired; 0 if the caller is not a timer
     */
    public List<Update> expireDueEvents(long timerMillis) {
        timers.fired(timerMillis);
        List<Update> updates = new ArrayList<>();
        while (updates.size() < EXPIRY_BATCH_SIZE && isExpiryDue()) {
            Entry event = takeNextToExpire();
            if (event != null && !renewIfBehindGap(event, updates)) {
                History history = historyOf(event);
                if (event.timestamp() >= history.droppedUpTo()) {
                    history.clearDropped(); // The evicted events would have expired by now.
                }
                updates.add(remove(event));
            }
        }
        return updates;
    }

    private History historyOf(Entry held) {
        return Objects.requireNonNull(replica.histories().get(held.origin()));
    }

    private boolean isExpiryDue() {
        return !expiryQueue.isEmpty() && expiryQueue.firstKey() <= context.leaseMillis();
    }

    /** Returns null if the next event of the queue has been removed or replaced. */
    private @Nullable Entry takeNextToExpire() {
        DueEvents earliest = expiryQueue.firstEntry().getValue();
        Entry event = earliest.pop(replica);
        if (earliest.size() == 0) {
            expiryQueue.pollFirstEntry();
        }
        return event;
    }

    /** Removes an event from the replica. Only the newest event of a sender leaves a tombstone. */
    private Update remove(Entry event) {
        return senders.isNewest(event) ? replica.expire(event) : replica.remove(event);
    }

    /**
     * Gives up the missing events before an event that has waited for them during its whole lifetime, and gives the
     * events behind that gap another lifetime. Other nodes may lack these events, and could not request them until
     * then, because the watermark of this node stayed before the gap.
     *
     * @param updates receives an update for each renewed event
     * @return whether any event was renewed; then the caller must not remove {@code event}
     */
    private boolean renewIfBehindGap(Entry event, List<Update> updates) {
        long oldWatermark = replica.watermark(event.origin());
        List<Entry> waiting = senders.giveUpBefore(event);
        if (waiting.isEmpty() && oldWatermark >= event.timestamp()) {
            return false;
        }
        Set<Entry> toRenew = new LinkedHashSet<>(waiting);
        if (oldWatermark < event.timestamp()) {
            replica.closeGapBefore(event);
            // The segment lists no entries, so all held events in its range are added.
            Segment newlyCovered =
                    new Segment(event.origin(), oldWatermark, replica.watermark(event.origin()), List.of());
            toRenew.addAll(replica.entriesMissingFrom(newlyCovered));
        }
        toRenew.removeIf(entry -> entry.isTombstone() || !replica.holds(entry));
        toRenew.forEach(entry -> updates.add(replica.replace(entry, entry.renewedAt(context.leaseMillis()))));
        return !toRenew.isEmpty();
    }

    /**
     * Evicts the events that would expire first if received events have filled the topic, and returns the resulting
     * updates.
     *
     * @param received the events that have just arrived; at least as much is evicted if {@code maxBytes}
     *     is not exceeded, for example because the heap budget is the limit that was reached
     */
    public List<Update> makeRoom(List<Update> received) {
        if (replica.capacity().hasRoom()) {
            return List.of();
        }
        long maxBytes = topic.limits().maxBytes();
        long targetBytes = replica.bytes() > maxBytes
                ? maxBytes - maxBytes / FREED_SHARE_DIVISOR
                : replica.bytes() - payloadBytesOf(received);
        List<Update> updates = new ArrayList<>();
        while ((replica.bytes() > targetBytes || !replica.capacity().hasRoom()) && !expiryQueue.isEmpty()) {
            Entry event = takeNextToExpire();
            if (event != null) {
                historyOf(event).markDropped(event.timestamp(), Dropped.OWNED);
                senders.giveUpBefore(event);
                updates.add(remove(event));
            }
        }
        onReplicaChanged(updates);
        return List.copyOf(updates);
    }

    /**
     * Forgets each sender whose last event has expired and whose node has been gone for a day, and purges the tombstone
     * of that event. All nodes do so at nearly the same moment, since they share how long a node has been gone.
     */
    private void purgeDepartedSenders() {
        for (Sender sender : senders.all()) {
            Entry newest = sender.newest();
            NodeId node = sender.id().life();
            if (newest != null && newest.isTombstone() && !senders.isPurged(sender) && !peers.isPresent(node)) {
                long remainingMillis =
                        peers.absences().millisUntilAbsentFor(node, SENDER_RETENTION_MILLIS, context.nowMillis());
                if (remainingMillis == 0) {
                    replica.remove(newest);
                    senders.onPurged(sender, /* mayReturn= */ !peers.hasEnded(node));
                    continue;
                }
                purge.runAt(context.nowMillis() + remainingMillis);
                if (!peers.absences().hasSeenDepartureOf(node)) {
                    scheduleCheckOfAbsences(); // Peers may report an earlier departure.
                }
            }
        }
    }

    /** All topics check at the same moment, so that they wake the node once. */
    private void scheduleCheckOfAbsences() {
        long nowMillis = context.nowMillis();
        purge.runAt(
                nowMillis - Math.floorMod(nowMillis, Absences.CHECK_INTERVAL_MILLIS) + Absences.CHECK_INTERVAL_MILLIS);
    }

    public void onMembersChanged() {
        if (!peers.departed().isEmpty()) {
            scheduleCheckOfAbsences();
        }
    }

    public void close() {
        purge.cancel();
    }

    /**
     * Removes all events of an origin, so that an observer fetches again what the members hold of it. A part would not
     * do, since another event would be the newest, whose tombstone may be gone. No subscriber receives an event twice.
     */
    public List<Update> discardHistory(NodeId origin) {
        for (Sender sender : List.copyOf(senders.all())) {
            Entry newest = sender.newest();
            if (newest != null && newest.origin().equals(origin)) {
                senders.giveUpBefore(newest);
                sender.setNewest(null);
                senders.onPurged(sender, /* mayReturn= */ true);
            }
        }
        return replica.rewind(origin, 0);
    }

    /** Returns the total size of the keys and values that these updates have stored. */
    private static long payloadBytesOf(List<Update> updates) {
        return updates.stream()
                .map(Update::entry)
                .filter(Objects::nonNull)
                .mapToLong(Entry::payloadBytes)
                .sum();
    }
}
