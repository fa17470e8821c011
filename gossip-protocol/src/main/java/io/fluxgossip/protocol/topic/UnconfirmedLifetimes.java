package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Lease;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.PhysicalClock;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.store.Replica;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The values of one topic whose age only this node's clock vouches for: those that were read from a journal, and those
 * that were held when the clock jumped while no other clock was known. If such a value expired here by a wrong clock,
 * other nodes would take its absence for a delete. So {@link Expiries} only hides it, and its end follows the cluster
 * time until that {@linkplain #isSettled is settled}.
 *
 * <p>Without a confirmation, a value expires when its whole lifetime has passed on the steady clock.
 */
final class UnconfirmedLifetimes {

    /** Smaller changes of the cluster time move no ends. */
    private static final long TOLERANCE_MILLIS = 1_000;

    /** Time for which a confirmation must last, since the first peers that a node meets may have wrong clocks too. */
    private static final long SETTLING_MILLIS = 600_000;

    private final CoreContext context;
    private final Replica replica;

    /** The values, the shortest lifetime first. Their leases may be outdated. */
    private final TreeSet<Entry> values =
            new TreeSet<>(Comparator.comparingLong(Entry::ttlMillis).thenComparing(Entry::version));

    /** The steady time at which values were last added. */
    private long sinceMillis;

    /** The {@link PhysicalClock#ageingLeadMillis} by which their ends were computed. */
    private long leadMillis;

    /** The latest beginning of a lifetime. It is in the future if a record was dated by a clock that was ahead. */
    private long latestStartMillis;

    /** The steady time since which the members have confirmed this node's own clock; the largest long if not. */
    private long confirmedMillis = Long.MAX_VALUE;

    UnconfirmedLifetimes(CoreContext context, Replica replica) {
        this.context = context;
        this.replica = replica;
    }

    /** @param assumedLeadMillis what has to be added to their ends to get cluster time */
    void addAll(Collection<Entry> timed, long assumedLeadMillis) {
        leadMillis = assumedLeadMillis;
        sinceMillis = context.nowMillis();
        for (Entry value : timed) {
            values.add(value);
            Lease lease = Objects.requireNonNull(value.lease());
            latestStartMillis = Math.max(latestStartMillis, lease.endMillis() - lease.ttlMillis());
        }
    }

    void remove(Entry value) {
        values.remove(value);
    }

    boolean isEmpty() {
        return values.isEmpty();
    }

    boolean contains(Entry value) {
        return values.contains(value);
    }

    /** Returns the time for lifetimes at which the next value has certainly expired; the largest long for none. */
    long nextCertainEndMillis() {
        if (values.isEmpty()) {
            return Long.MAX_VALUE;
        }
        long remainingMillis = values.first().ttlMillis() - (context.nowMillis() - sinceMillis);
        return context.leaseMillis() + Math.min(remainingMillis, Long.MAX_VALUE - context.leaseMillis());
    }

    /** Removes and returns a value that has certainly expired; null if there is none. */
    @Nullable
    Entry pollCertainlyExpired() {
        return nextCertainEndMillis() <= context.leaseMillis() ? held(values.pollFirst()) : null;
    }

    private Entry held(Entry value) {
        return Objects.requireNonNull(replica.get(value.key()));
    }

    /** Moves the ends if the cluster time has changed, and returns the updates.  */
    List<Update> followClock() {
        PhysicalClock clock = context.physicalClock();
        long laterMillis = leadMillis - clock.ageingLeadMillis();
        boolean isOwnClockRight = clock.isConfirmed() && clock.aheadMillis() == 0;
        confirmedMillis = isOwnClockRight ? Math.min(confirmedMillis, context.nowMillis()) : Long.MAX_VALUE;
        List<Update> updates = new ArrayList<>();
        boolean hasFutureStart = clock.isConfirmed() && latestStartMillis - context.leaseMillis() > TOLERANCE_MILLIS;
        if (Math.abs(laterMillis) > TOLERANCE_MILLIS || hasFutureStart) {
            leadMillis = clock.ageingLeadMillis();
            latestStartMillis += laterMillis;
            values.forEach(value -> updates.add(moveEnd(held(value), laterMillis)));
        }
        return updates;
    }

    /** Returns whether the ends are final. A node whose clock is wrong may also have dated its journal wrongly. */
    boolean isSettled() {
        return context.nowMillis() - confirmedMillis >= SETTLING_MILLIS;
    }

    private Update moveEnd(Entry value, long laterMillis) {
        Lease lease = Objects.requireNonNull(value.lease());
        long endMillis = lease.endMillis() + Math.min(laterMillis, Long.MAX_VALUE - lease.endMillis());
        if (context.physicalClock().isConfirmed() && endMillis - context.leaseMillis() > lease.ttlMillis()) {
            endMillis = context.leaseMillis() + lease.ttlMillis();
        }
        boolean isHidden = lease.owned() ? lease.hidden() : endMillis <= context.leaseMillis();
        return replica.replace(
                value, value.withLease(new Lease(lease.ttlMillis(), endMillis, lease.owned(), isHidden)));
    }

    void clear() {
        values.clear();
        latestStartMillis = 0;
        confirmedMillis = Long.MAX_VALUE;
    }
}
