package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.TaskScheduler;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.membership.Peers;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.table.Timeline;
import io.fluxgossip.protocol.table.TimestampSet;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Manages the <i>owned</i> values of one topic: those that exist only as long as the run of the node that wrote them,
 * their <i>owner</i>. Each node decides by itself, without a message:
 *
 * <ul>
 *   <li>While the owner is present (alive or suspected), its values are shown.
 *   <li>While it has failed, they are hidden but kept, since it may only be disconnected.
 *   <li>When it returns, they stay hidden until this node has its later writes, which may have removed them.
 *   <li>They expire when the owner has left or restarted, has been absent for {@code Detection.forgetAfter}, or when
 *       their room is needed. If the owner returns nevertheless, {@link DroppedValues} fetches them again.
 * </ul>
 *
 * <p>An owner may have many values, so it is queued, and its values are processed in batches on a timer.
 */
final class OwnedEntries {

    /** Largest number of values that change in one input. The rest follows a moment later, after other work. */
    private static final int MAX_PER_BATCH = 256;

    /** Largest number of values that one input reads, whether they change or not. */
    private static final int MAX_READ_PER_BATCH = 16 * MAX_PER_BATCH;

    /** Longest time between two checks of absent owners. Other topics may wait this long for the heap of the values. */
    private static final long REVIEW_MILLIS = 5_000;

    private final CoreContext context;
    private final String topic;
    private final Replica replica;
    private final Peers peers;

    /** The owners by the origins under which they have written. */
    private final Map<NodeId, Owner> owners = new TreeMap<>();

    /** The origins whose values may have to be hidden, shown or expired, with the timestamp that has been reached. */
    private final Map<NodeId, Long> due = new LinkedHashMap<>();

    /** Checks the absent owners. */
    private final TaskScheduler.Task review;

    /** The owned values of one origin, and whether its node was present at the last change of the members. */
    private static final class Owner {
        private final TimestampSet timestamps = new TimestampSet();
        private boolean isPresent;

        /** Whether it has returned, and its later writes may not have arrived yet. */
        private boolean isAwaited;

        Owner(boolean isPresent) {
            this.isPresent = isPresent;
        }
    }

    OwnedEntries(CoreContext context, String topic, Replica replica, Peers peers) {
        this.context = context;
        this.topic = topic;
        this.replica = replica;
        this.peers = peers;
        this.review = context.garbageCollection().task(this::reviewAbsentOwners);
    }

    /** Updates the values of owners after an entry was added, replaced or removed. */
    void onUpdate(Update update) {
        Entry previous = update.previous();
        if (previous != null && previous.isOwned()) {
            forget(previous);
        }
        Entry entry = update.entry();
        if (entry != null && entry.isOwned() && !entry.isTombstone()) {
            Owner owner = owners.get(entry.origin());
            if (owner == null) {
                owner = new Owner(peers.isPresent(entry.origin()));
                owners.put(entry.origin(), owner);
                armEnd(entry.origin(), owner);
            }
            owner.timestamps.add(entry.timestamp());
        }
    }

    private void forget(Entry entry) {
        Owner owner = owners.get(entry.origin());
        if (owner != null) {
            owner.timestamps.remove(entry.timestamp());
            if (owner.timestamps.size() == 0) {
                owners.remove(entry.origin());
            }
        }
    }

    /** Queues the owners that have departed, returned or restarted. Returns whether any values are due. */
    boolean onMembersChanged() {
        owners.forEach((origin, owner) -> {
            boolean isPresent = peers.isPresent(origin);
            if (isPresent != owner.isPresent) {
                owner.isPresent = isPresent;
                owner.isAwaited = isPresent;
                due.put(origin, 0L);
                armEnd(origin, owner);
            } else if (!isPresent && peers.hasEnded(origin.life())) {
                due.put(origin, 0L);
            }
        });
        return hasDueKeys();
    }

    /** Returns the members that have returned, and whose values stay hidden until {@link #onCaughtUpWith}. */
    List<NodeId> awaitedOwners() {
        return owners.entrySet().stream()
                .filter(owner -> owner.getValue().isAwaited)
                .map(owner -> owner.getKey().life())
                .distinct()
                .toList();
    }

    /** Returns the first batch of the values that are shown again. */
    List<Update> onCaughtUpWith(NodeId member) {
        owners.forEach((origin, owner) -> {
            if (owner.isAwaited && origin.life().equals(member)) {
                owner.isAwaited = false;
                due.put(origin, 0L);
            }
        });
        return processDue();
    }

    boolean hasDueKeys() {
        return !due.isEmpty();
    }

    /** Queues all owners, after entries were restored from a journal without knowledge of the members. */
    void recheckAll() {
        owners.keySet().forEach(origin -> due.put(origin, 0L));
        scheduleDueKeys();
    }

    /** Arms a timer for the next batch of due values. Its time of 0 means that it is not for the end of a lifetime. */
    private void scheduleDueKeys() {
        if (hasDueKeys()) {
            context.arm(Timer.of(Timer.Kind.EXPIRY, topic), 1);
        }
    }

    /**
     * Schedules a check of an absent owner, unless an earlier one is scheduled. Peers may report that the owner has
     * left or been absent for longer, and the heap may fill up, so the delay is limited. All topics check at the
     * same moments, so that they wake the node once.
     */
    private void armEnd(NodeId origin, Owner owner) {
        if (!owner.isPresent) {
            long untilReview = REVIEW_MILLIS - Math.floorMod(context.nowMillis(), REVIEW_MILLIS);
            long untilForgotten = millisUntilForgotten(origin.life());
            boolean isForgottenFirst = untilForgotten > 0 && untilForgotten < untilReview;
            review.runAt(context.nowMillis() + (isForgottenFirst ? untilForgotten : untilReview));
            if (untilForgotten == 0) {
                context.arm(Timer.of(Timer.Kind.EXPIRY, topic), 1);
            }
        }
    }

    private void reviewAbsentOwners() {
        owners.forEach(this::armEnd);
        if (owners.entrySet().stream()
                .anyMatch(owner -> mustExpire(owner.getKey().life(), owner.getValue()))) {
            context.arm(Timer.of(Timer.Kind.EXPIRY, topic), 1);
        }
    }

    void close() {
        review.cancel();
    }

    private long millisUntilForgotten(NodeId ownerId) {
        long forgetAfterMillis = context.config().detection().forgetAfter().toMillis();
        return peers.absences().millisUntilAbsentFor(ownerId, forgetAfterMillis, context.nowMillis());
    }

    /** Whether the values of an owner must expire: it is absent, and will not return or the heap is needed. */
    private boolean mustExpire(NodeId ownerId, Owner owner) {
        return !owner.isPresent
                && (millisUntilForgotten(ownerId) == 0
                        || peers.hasEnded(ownerId)
                        || replica.capacity().isHeapNearlyFull());
    }

    /** Expires hidden values until a condition holds or none is left, and returns the updates. */
    List<Update> dropHiddenUntil(BooleanSupplier hasRoom) {
        List<Update> updates = new ArrayList<>();
        owners.forEach((origin, owner) -> {
            TimestampSet timestamps = owner.timestamps;
            int position = owner.isPresent ? Timeline.NONE : timestamps.positionAfter(0);
            for (; position != Timeline.NONE && !hasRoom.getAsBoolean(); position = timestamps.next(position)) {
                Entry entry = replica.find(new Version(timestamps.timestamp(position), origin));
                if (entry != null && !entry.isTombstone() && !entry.isShown()) {
                    updates.add(replica.drop(entry));
                }
            }
        });
        return updates;
    }

    /**
     * Processes the next batch of due values, and returns the updates. If none are due, first queues the owners whose
     * values must expire.
     */
    List<Update> processDue() {
        if (due.isEmpty()) {
            owners.forEach((origin, owner) -> {
                if (mustExpire(origin.life(), owner)) {
                    due.put(origin, 0L);
                }
            });
        }
        List<Update> updates = new ArrayList<>();
        for (int read = 0; read < MAX_READ_PER_BATCH && updates.size() < MAX_PER_BATCH && hasDueKeys(); read++) {
            processNextOf(due.keySet().iterator().next(), updates);
        }
        scheduleDueKeys();
        return updates;
    }

    /** Processes the next due value of an origin, and removes the origin from the queue after its last one. */
    private void processNextOf(NodeId origin, List<Update> updates) {
        Owner owner = owners.get(origin);
        int position = owner == null ? Timeline.NONE : owner.timestamps.positionAfter(due.getOrDefault(origin, 0L));
        if (owner == null || position == Timeline.NONE) {
            due.remove(origin);
            return;
        }
        long timestamp = owner.timestamps.timestamp(position);
        due.put(origin, timestamp);
        Entry entry = replica.find(new Version(timestamp, origin));
        if (entry != null && !entry.isTombstone()) {
            reconcile(entry, owner, updates);
        }
    }

    /** Expires, hides or shows a value, so that it matches the status of its owner. */
    private void reconcile(Entry entry, Owner owner, List<Update> updates) {
        NodeId ownerId = entry.origin().life();
        if (!owner.isPresent && peers.hasLeft(ownerId)) {
            updates.add(replica.replace(entry, entry.hidden(true).expired()));
        } else if (mustExpire(ownerId, owner)) {
            updates.add(replica.drop(entry)); // Even a run that seems replaced may be up, if its clock was set back.
        } else if (entry.isShown() != owner.isPresent && !owner.isAwaited) {
            updates.add(replica.replace(entry, entry.hidden(!owner.isPresent)));
        }
    }
}
