package io.fluxgossip.model;

import org.jspecify.annotations.Nullable;

/**
 * The lifetime of a value: a duration, the uptime of the node that wrote it (its <i>owner</i>), or whichever ends
 * first.
 *
 * <p>Each node that holds the value counts the time down itself, starting with the time that remained when the value
 * arrived, as for the age of a cached HTTP response (RFC 9111). So differences between clocks have no effect. Each node
 * also decides by itself whether the owner is up.
 *
 * @param ttlMillis the lifetime with which the value was written, in milliseconds; 0 if it depends only on the owner
 * @param endMillis for a held value, the time at which it expires, by the clock of the node that holds it; for a value
 *     in a message, its remaining lifetime
 * @param owned whether the value expires when its owner fails, leaves or restarts
 * @param hidden whether the node that holds the value hides it, because it considers the owner down, or because the
 *     lifetime has ended by a clock that no member has confirmed; always false in a message
 */
public record Lease(long ttlMillis, long endMillis, boolean owned, boolean hidden) {

    public Lease {
        if (ttlMillis < 0 || (ttlMillis == 0 && !owned)) {
            throw new IllegalArgumentException("a time to live must be at least 1 ms, was " + ttlMillis + " ms");
        }
    }

    /** Creates a lease with a lifetime and without an owner. */
    public Lease(long ttlMillis, long endMillis) {
        this(ttlMillis, endMillis, false, false);
    }

    /**
     * Returns the lease of a new write, with its whole lifetime remaining; null if it has neither lifetime nor owner.
     */
    public static @Nullable Lease of(long ttlMillis, boolean owned) {
        return ttlMillis == 0 && !owned
                ? null
                : new Lease(ttlMillis, ttlMillis == 0 ? Long.MAX_VALUE : ttlMillis, owned, false);
    }

    /** Whether the value has a lifetime, and so expires even if its owner stays up. */
    public boolean isTimed() {
        return ttlMillis > 0;
    }

    /** Returns a copy that records whether the owner is considered down. */
    Lease hidden(boolean gone) {
        return new Lease(ttlMillis, endMillis, owned, gone);
    }

    /** Returns a held lease whose whole lifetime starts again at this moment. */
    Lease renewedAt(long nowMillis) {
        return new Lease(ttlMillis, ttlMillis, owned, hidden).heldAt(nowMillis);
    }

    /**
     * Converts the lease of a message to one that is held from this moment on: the remaining time becomes an end time.
     */
    Lease heldAt(long nowMillis) {
        long left = isTimed() ? Math.min(ttlMillis, endMillis) : Long.MAX_VALUE;
        return new Lease(
                ttlMillis, left > Long.MAX_VALUE - nowMillis ? Long.MAX_VALUE : nowMillis + left, owned, false);
    }

    /** Converts a held lease to the form for a message at this moment: the end time becomes the remaining time. */
    Lease sentAt(long nowMillis) {
        long left = isTimed() ? Math.max(0, Math.min(ttlMillis, endMillis - nowMillis)) : Long.MAX_VALUE;
        return new Lease(ttlMillis, left, owned, false);
    }
}
