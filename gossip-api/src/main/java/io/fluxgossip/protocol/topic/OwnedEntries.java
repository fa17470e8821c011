package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.TaskScheduler;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.membership.Peers;
import io.fluxgossip.protocol.store.Replica;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Manages the <i>owned</i> values of one topic: those that exist only as long as the run of the node that wrote them,
 * their <i>owner</i>. Each node decides by itself, without a message:
 *
 * <ul>
 *   <li>While the owner is present (alive or suspected), its values are shown.
 *   <li>While it has failed, they are hidden but kept, since it may only be disconnected.
 *   <li>They expire when the owner has left or restarted, has been absent for {@code Detection.forgetAfter}, or when
 *       their room is needed. If the owner returns nevertheless, {@link DroppedValues} fetches them again.
 * </ul>
 *
 * <p>An owner may have many keys, so affected keys are queued, and processed in batches on a timer.
 */
final class OwnedEntries {

    /** Largest number of values that change in one input. The rest follows a moment later, after other work. */
    private static final int MAX_PER_BATCH = 256;

    /** Longest time between two checks of absent owners. Other topics may wait this long for the heap of the values. */
    private static final long REVIEW_MILLIS = 5_000;

    private final CoreContext context;
    private final String topic;
    private final Replica replica;
    private final Peers peers;

    private final Map<NodeId, Owner> owners = new TreeMap<>();

    /** The keys whose values may have to be hidden, shown or expired. */
    private final Deque<Bytes> dueKeys = new ArrayDeque<>();

    /** Checks the absent owners. */
    private final TaskScheduler.Task review;

    /** The keys that one run of a node owns, and whether that node was present at the last change of the members. */
    private static final class Owner {
        private final Set<Bytes> keys = new LinkedHashSet<>();
        private boolean isPresent;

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

    /** Updates the keys of owners after an entry was added, replaced or removed. */
    void onUpdate(Update update) {
        Entry previous = update.previous();
        if (previous != null && previous.isOwned()) {
            forget(previous);
        }
        Entry entry = update.entry();
        if (entry != null && entry.isOwned() && !entry.isTombstone()) {
            Owner owner = owners.get(entry.origin().life());
            if (owner == null) {
                owner = new Owner(peers.isPresent(entry.origin()));
                owners.put(entry.origin().life(), owner);
                armEnd(entry.origin().life(), owner);
            }
            owner.keys.add(entry.key());
        }
    }

    private void forget(Entry entry) {
        NodeId ownerId = entry.origin().life();
        Owner owner = owners.get(ownerId);
        if (owner != null) {
            owner.keys.remove(entry.key());
            if (owner.keys.isEmpty()) {
                owners.remove(ownerId);
            }
        }
    }

    /** Queues the keys of the owners that have departed, returned or restarted. Returns whether any are due. */
    boolean onMembersChanged() {
        owners.forEach((ownerId, owner) -> {
            boolean isPresent = peers.isPresent(ownerId);
            if (isPresent != owner.isPresent) {
                owner.isPresent = isPresent;
                dueKeys.addAll(owner.keys);
                armEnd(ownerId, owner);
            } else if (!isPresent && peers.hasEnded(ownerId)) {
                dueKeys.addAll(owner.keys);
            }
        });
        return hasDueKeys();
    }

    boolean hasDueKeys() {
        return !dueKeys.isEmpty();
    }

    /** Queues all owned keys, after entries were restored from a journal without knowledge of the members. */
    void recheckAll() {
        owners.values().forEach(owner -> dueKeys.addAll(owner.keys));
        scheduleDueKeys();
    }

    /** Arms a timer for the next batch of queued keys. Its time of 0 means that it is not for the end of a lifetime. */
    private void scheduleDueKeys() {
        if (!dueKeys.isEmpty()) {
            context.arm(Timer.of(Timer.Kind.EXPIRY, topic), 1);
        }
    }

    /**
     * Schedules a check of an absent owner, unless an earlier one is scheduled. Peers may report that the owner has
     * left or been absent for longer, and the heap may fill up, so the delay is limited. All topics check at the
     * same moments, so that they wake the node once.
     */
    private void armEnd(NodeId ownerId, Owner owner) {
        if (!owner.isPresent) {
            long untilReview = REVIEW_MILLIS - Math.floorMod(context.nowMillis(), REVIEW_MILLIS);
            long untilForgotten = millisUntilForgotten(ownerId);
            boolean isForgottenFirst = untilForgotten > 0 && untilForgotten < untilReview;
            review.runAt(context.nowMillis() + (isForgottenFirst ? untilForgotten : untilReview));
            if (untilForgotten == 0) {
                context.arm(Timer.of(Timer.Kind.EXPIRY, topic), 1);
            }
        }
    }

    private void reviewAbsentOwners() {
        owners.forEach(this::armEnd);
        if (owners.entrySet().stream().anyMatch(owner -> mustExpire(owner.getKey(), owner.getValue()))) {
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
        for (Owner owner : owners.values()) {
            Iterator<Bytes> keys = owner.isPresent ? Collections.emptyIterator() : owner.keys.iterator();
            while (keys.hasNext() && !hasRoom.getAsBoolean()) {
                Entry entry = replica.get(keys.next());
                if (entry != null && !entry.isTombstone() && !entry.isShown()) {
                    updates.add(replica.drop(entry));
                }
            }
        }
        return updates;
    }

    /**
     * Processes the next batch of queued keys, and returns the updates. If none are queued, first queues the keys of
     * the owners whose values must expire.
     */
    List<Update> processDue() {
        if (dueKeys.isEmpty()) {
            owners.forEach((ownerId, owner) -> {
                if (mustExpire(ownerId, owner)) {
                    dueKeys.addAll(owner.keys);
                }
            });
        }
        List<Update> updates = new ArrayList<>();
        while (updates.size() < MAX_PER_BATCH && !dueKeys.isEmpty()) {
            Entry entry = replica.get(dueKeys.removeFirst());
            if (entry == null || !entry.isOwned() || entry.isTombstone()) {
                continue;
            }
            Owner owner = owners.get(entry.origin().life());
            if (owner != null) {
                reconcile(entry, owner, updates);
            }
        }
        scheduleDueKeys();
        return updates;
    }

    /** Expires, hides or shows a value, so that it matches the status of its owner. */
    private void reconcile(Entry entry, Owner owner, List<Update> updates) {
        NodeId ownerId = entry.origin().life();
        if (!owner.isPresent && peers.hasLeft(ownerId)) {
            updates.add(replica.replace(entry, entry.orphaned(true).over()));
        } else if (mustExpire(ownerId, owner)) {
            updates.add(replica.drop(entry)); // Even a run that seems replaced may be up, if its clock was set back.
        } else if (entry.isShown() != owner.isPresent) {
            updates.add(replica.replace(entry, entry.orphaned(!owner.isPresent)));
        }
    }
}
