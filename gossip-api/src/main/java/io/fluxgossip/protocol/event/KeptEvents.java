package io.fluxgossip.protocol.event;

import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Lease;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.ExpiryTimers;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.membership.Absences;
import io.fluxgossip.protocol.membership.Peers;
import io.fluxgossip.protocol.message.Run;
import io.fluxgossip.protocol.store.Replica;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * The events that this node holds of one topic. An event is removed without a trace when its time is over, or earlier
 * if there is no room. Only the number of the last event of each sender remains, so that other nodes can count what
 * they have missed.
 */
public final class KeptEvents {

    /** Events whose time ends within the same period end together. */
    static final long STEP_MILLIS = 50;

    /** Of more that end at one time the rest ends a moment later: other work comes in between. */
    private static final int SLICE = 1_024;

    /** If events of other nodes take more than {@code maxBytes}, this share of it is freed at once. */
    private static final int SHARE_FREED = 8;

    /** How long the last number of a sender is remembered that has left the cluster. */
    private static final long REMEMBERED_MILLIS = 86_400_000;

    private final CoreContext context;
    private final TopicConfig topic;
    private final Replica replica;
    private final Peers peers;
    private final Senders senders;
    private final ReceivedEvents received = new ReceivedEvents();

    /** Events by the period in which they end. */
    private final TreeMap<Long, List<Entry>> ends = new TreeMap<>();

    private final ExpiryTimers timers;

    private boolean isReviewArmed;

    public KeptEvents(CoreContext context, TopicConfig topic, Replica replica, Peers peers) {
        this.context = context;
        this.topic = topic;
        this.replica = replica;
        this.peers = peers;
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

    /** Takes note of what has changed in the replica, and of what is known without a change. */
    public void changed(List<Update> updates) {
        long before = senders.arrivals().count();
        for (Update update : updates) {
            Entry entry = update.entry();
            if (entry == null || entry.isTombstone()) {
                senders.ended(update.key());
            }
            if (entry != null) {
                add(entry);
            }
        }
        senders.review();
        if (updates.isEmpty() && senders.arrivals().count() > before) {
            context.add(new Effect.Changed(topic.name(), List.of()));
        }
        arm();
    }

    private void add(Entry entry) {
        Lease lease = entry.lease();
        if (lease == null || !lease.isTimed() || !senders.add(entry)) {
            replica.forget(entry);
            context.add(new Effect.Refused(
                    entry.origin().life(),
                    "from " + entry.origin() + " in event topic '" + topic.name()
                            + "': an entry that is no event was removed; that node may have opened the topic as another"
                            + " kind than TopicSpec.events"));
        } else if (!entry.isTombstone()) {
            received.add(entry);
            schedule(entry, lease.endMillis());
        } else {
            if (senders.isWaiting(entry)) {
                schedule(entry, context.leaseMillis() + lease.ttlMillis());
            }
            armReview(Absences.REVIEW_MILLIS);
        }
    }

    private void schedule(Entry entry, long endMillis) {
        long end = Math.min(endMillis, Long.MAX_VALUE - STEP_MILLIS);
        long period = end - Math.floorMod(end, STEP_MILLIS) + STEP_MILLIS;
        ends.computeIfAbsent(period, unknown -> new ArrayList<>()).add(entry);
    }

    private void armReview(long delayMillis) {
        if (!isReviewArmed) {
            isReviewArmed = true;
            context.arm(new Timer.GarbageCollection(topic.name()), delayMillis);
        }
    }

    private void arm() {
        if (!ends.isEmpty()) {
            timers.arm(ends.firstKey());
        }
    }

    // The end of events

    /** A timer has run out: ends events whose time is over; returns what has changed. */
    public List<Update> fired(long atMillis) {
        timers.fired(atMillis);
        List<Update> updates = new ArrayList<>();
        while (updates.size() < SLICE && !ends.isEmpty() && ends.firstKey() <= context.leaseMillis()) {
            Entry event = takeFirst();
            if (replica.holds(event) && !keepForOthers(event, updates)) {
                updates.add(end(event));
            }
        }
        return updates;
    }

    private Entry takeFirst() {
        Map.Entry<Long, List<Entry>> first = ends.firstEntry();
        Entry event = first.getValue().remove(first.getValue().size() - 1);
        if (first.getValue().isEmpty()) {
            ends.remove(first.getKey());
        }
        return event;
    }

    private Update end(Entry event) {
        return senders.isNewest(event) ? replica.expire(event) : replica.forget(event);
    }

    /**
     * Other nodes may lack an event that has arrived here before an earlier one: they do not request what follows a
     * gap. If the gap exists for a whole lifetime, it is given up, and the events behind it are kept for another
     * lifetime.
     *
     * @return whether this event is kept
     */
    private boolean keepForOthers(Entry event, List<Update> updates) {
        long before = replica.watermark(event.origin());
        Set<Entry> kept = new LinkedHashSet<>(senders.giveUpBefore(event));
        if (before < event.timestamp()) {
            replica.closeGapBefore(event);
            kept.addAll(replica.heldBut(new Run(event.origin(), before, replica.watermark(event.origin()), List.of())));
        }
        kept.removeIf(held -> held.isTombstone() || !replica.holds(held));
        kept.forEach(held -> updates.add(replica.replace(held, held.renewedAt(context.leaseMillis()))));
        return !kept.isEmpty();
    }

    /**
     * Ends the oldest events if those of other nodes take more room than there is; returns what has changed.
     *
     * @param added bytes that have arrived: at least these are removed if it is the heap budget that lacks room
     */
    public List<Update> makeRoom(long added) {
        if (replica.hasRoom()) {
            return List.of();
        }
        long most = topic.limits().maxBytes();
        long wanted = replica.bytes() > most ? most - most / SHARE_FREED : replica.bytes() - added;
        List<Update> updates = new ArrayList<>();
        while ((replica.bytes() > wanted || !replica.hasRoom()) && !ends.isEmpty()) {
            Entry event = takeFirst();
            if (replica.holds(event)) {
                senders.giveUpBefore(event);
                updates.add(end(event));
            }
        }
        changed(updates);
        return updates;
    }

    /** Forgets senders that have been gone for a day. All nodes do that at nearly the same moment. */
    public void review() {
        isReviewArmed = false;
        long soonest = Long.MAX_VALUE;
        for (Sender sender : senders.all()) {
            Entry last = sender.newest();
            if (last != null && last.isTombstone()) {
                NodeId life = sender.id().life();
                long left = peers.isPresent(life)
                        ? REMEMBERED_MILLIS
                        : peers.absences().untilGoneFor(life, REMEMBERED_MILLIS, context.nowMillis());
                if (left == 0) {
                    replica.forget(last);
                    senders.forget(sender);
                } else {
                    soonest = Math.min(soonest, left);
                }
            }
        }
        if (soonest < Long.MAX_VALUE) {
            armReview(Math.min(soonest, Absences.REVIEW_MILLIS));
        }
    }

    /** Bytes of these entries. */
    public static long bytesOf(List<Update> updates) {
        return updates.stream()
                .map(Update::entry)
                .filter(Objects::nonNull)
                .mapToLong(Entry::payloadBytes)
                .sum();
    }
}
