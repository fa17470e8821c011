package io.fluxgossip.protocol.merge;

import io.fluxgossip.model.Lease;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a merging topic: how it combines concurrent writes, and how long writes last.
 *
 * @param kind whether the keys are counters, registers or sets
 * @param owned whether the writes of a node expire when that node is gone
 * @param ttlMillis lifetime of each write in milliseconds; 0 for no limit
 */
public record MergeSettings(MergeKind kind, boolean owned, long ttlMillis) {

    /** Returns the lease for a write of a value; null if values last until they are replaced. */
    @Nullable
    Lease lease() {
        return Lease.of(ttlMillis, owned);
    }

    /**
     * Returns the lease for a write that removes values; null without a lifetime. It is never owned, since a removal
     * must stay in effect when its writer is gone.
     */
    @Nullable
    Lease removalLease() {
        return Lease.of(ttlMillis, false);
    }
}
