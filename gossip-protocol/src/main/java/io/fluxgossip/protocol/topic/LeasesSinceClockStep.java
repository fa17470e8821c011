package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Lease;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.store.Replica;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the lifetimes that began after a forward step of this node's clock, until the clocks of peers show whether
 * the machine was suspended. If it was, the time for lifetimes advances by that duration. Values that arrived after the
 * step did not live through the suspension, so their ends are postponed by as much.
 */
final class LeasesSinceClockStep {

    private final Replica replica;
    private final Map<Bytes, Long> endMillisByKey = new LinkedHashMap<>();

    LeasesSinceClockStep(Replica replica) {
        this.replica = replica;
    }

    /** Remembers a lifetime that an update has started, or forgets the key if its new entry has none. */
    void track(Update update) {
        Lease lease = timedLease(update.entry());
        Lease before = timedLease(update.previous());
        if (lease == null) {
            endMillisByKey.remove(update.key());
        } else if (before == null || before.endMillis() != lease.endMillis()) {
            endMillisByKey.put(update.key(), lease.endMillis());
        }
    }

    /** Returns the lease of a value with a lifetime; null for any other entry. */
    private static @Nullable Lease timedLease(@Nullable Entry entry) {
        return entry == null || entry.isTombstone() || entry.ttlMillis() == 0 ? null : entry.lease();
    }

    /**
     * Postpones the remembered lifetimes, forgets them, and returns the updates.
     *
     * @param sleptMillis how long the machine was suspended; 0 if the clock was only set
     */
    List<Update> onStepDecided(long sleptMillis) {
        List<Update> updates = sleptMillis > 0 ? postponeBy(sleptMillis) : List.of();
        endMillisByKey.clear();
        return updates;
    }

    private List<Update> postponeBy(long millis) {
        List<Update> updates = new ArrayList<>();
        endMillisByKey.forEach((key, endMillis) -> {
            Entry held = replica.get(key);
            Lease lease = timedLease(held);
            if (held != null && lease != null && lease.endMillis() == endMillis) {
                long laterMillis = endMillis + Math.min(millis, Long.MAX_VALUE - endMillis);
                Lease later = new Lease(lease.ttlMillis(), laterMillis, lease.owned(), lease.hidden());
                updates.add(replica.replace(held, held.withLease(later)));
            }
        });
        return updates;
    }
}
