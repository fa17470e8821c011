package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Lease;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.ExpiryTimers;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.store.Replica;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Expires the values of one topic that have a lifetime. It keeps the held ones sorted by the end of their lifetime,
 * with a timer for the earliest. Each node counts the remaining time itself, and sends nothing when a value expires.
 * A value among the {@link UnconfirmedLifetimes} is only hidden at its end.
 */
final class Expiries {

    /** Largest number of values that expire in one input. The rest follows a moment later, after other work. */
    private static final int MAX_PER_BATCH = 256;

    private static final Comparator<Entry> EARLIEST_FIRST =
            Comparator.comparingLong(Expiries::endMillis).thenComparing(Entry::version);

    private final CoreContext context;
    private final ExpiryTimers timers;
    private final Replica replica;
    private final TreeSet<Entry> byExpiry = new TreeSet<>(EARLIEST_FIRST);
    private final UnconfirmedLifetimes unconfirmed;

    /** The values whose lifetime has ended while it was unconfirmed. They are not in {@link #byExpiry}. */
    private final TreeSet<Entry> hidden = new TreeSet<>(EARLIEST_FIRST);

    Expiries(CoreContext context, String topic, Replica replica) {
        this.context = context;
        this.timers = new ExpiryTimers(context, topic);
        this.replica = replica;
        this.unconfirmed = new UnconfirmedLifetimes(context, replica);
    }

    private static boolean isTimed(Entry entry) {
        Lease lease = entry.lease();
        return lease != null && lease.isTimed();
    }

    private static long endMillis(Entry entry) {
        Lease lease = Objects.requireNonNull(entry.lease());
        return lease.endMillis();
    }

    /**
     * Stops tracking the entry that an update has replaced, and tracks the new one if it is a value with a lifetime.
     */
    void onUpdate(Update update) {
        Entry previous = update.previous();
        Entry entry = update.entry();
        if (previous != null && isTimed(previous)) {
            byExpiry.remove(previous);
            if (!unconfirmed.isEmpty() || !hidden.isEmpty()) {
                forgetUnconfirmed(previous, entry);
            }
        }
        if (entry != null && isTimed(entry) && !entry.isTombstone()) {
            (entry.isShown() || entry.isOwned() ? byExpiry : hidden).add(entry);
            arm();
        }
    }

    private void forgetUnconfirmed(Entry previous, @Nullable Entry next) {
        hidden.remove(previous);
        if (next == null || next.isTombstone() || !next.isSameWriteAs(previous)) {
            unconfirmed.remove(previous);
        }
    }

    /**
     * Records that the age of all held values is known only from this node's clock.
     *
     * @param leadMillis what has to be added to their ends to get cluster time
     */
    void markAllUnconfirmed(long leadMillis) {
        unconfirmed.addAll(byExpiry, leadMillis);
        unconfirmed.addAll(hidden, leadMillis);
        arm();
    }

    /** Moves unconfirmed ends to the cluster time, and returns the updates. Once that is settled, they are final. */
    List<Update> followClock() {
        if (unconfirmed.isEmpty()) {
            return List.of();
        }
        List<Update> updates = unconfirmed.followClock();
        if (unconfirmed.isSettled()) {
            unconfirmed.clear();
            arm();
        }
        return updates;
    }

    /** Drops hidden values until a condition holds or none is left, and returns the updates. */
    List<Update> dropHiddenUntil(BooleanSupplier hasRoom) {
        List<Update> updates = new ArrayList<>();
        while (!hidden.isEmpty() && !hasRoom.getAsBoolean()) {
            updates.add(replica.drop(hidden.pollFirst()));
        }
        return updates;
    }

    boolean hasUnconfirmed() {
        return !unconfirmed.isEmpty();
    }

    boolean hasValuesWithLifetime() {
        return !byExpiry.isEmpty();
    }

    private void arm() {
        long dueMillis =
                unconfirmed.isEmpty() && !hidden.isEmpty() ? context.leaseMillis() : unconfirmed.nextCertainEndMillis();
        if (!byExpiry.isEmpty()) {
            timers.arm(Math.min(dueMillis, endMillis(byExpiry.first())));
        } else if (!hidden.isEmpty()) {
            timers.arm(dueMillis);
        }
    }

    /**
     * Replaces values whose lifetime has ended with tombstones, and returns these updates as a modifiable list.
     *
     * @param atMillis the time for which the expired timer was armed; 0 if the call has another cause
     */
    List<Update> expireDue(long atMillis) {
        timers.fired(atMillis);
        List<Update> updates = new ArrayList<>();
        while (updates.size() < MAX_PER_BATCH) {
            Update update = endNext();
            if (update == null) {
                break;
            }
            // The value must have left all sets before the next one is chosen.
            onUpdate(update);
            updates.add(update);
        }
        arm();
        return updates;
    }

    /** Expires or hides one value that is due, and returns the update; null if none is due. */
    private @Nullable Update endNext() {
        if (!byExpiry.isEmpty() && byExpiry.first().isExpiredAt(context.leaseMillis())) {
            Entry value = byExpiry.first();
            if (!unconfirmed.contains(value)) {
                return replica.expire(value);
            }
            return value.isOwned() ? replica.drop(value) : replica.replace(value, value.hidden(true));
        }
        if (unconfirmed.isEmpty()) {
            return hidden.isEmpty() ? null : replica.expire(hidden.first());
        }
        Entry expired = unconfirmed.pollCertainlyExpired();
        return expired == null ? null : replica.expire(expired);
    }
}
