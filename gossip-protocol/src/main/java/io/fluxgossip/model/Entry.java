package io.fluxgossip.model;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The last known write to a key. It stores the parts of its {@link Version} directly, which saves an object for every
 * key.
 *
 * @param value the written value; null for a delete (a tombstone), and for a value that has expired
 * @param timestamp the timestamp of the version
 * @param origin the origin of the version
 * @param lease the lifetime and ownership of the value; null if it does not expire, and for a delete
 * @param seenMillis the milliseconds between the previous write to this key that the writer knew of and this write;
 *     {@link #NONE_SEEN} if it knew of none
 */
public record Entry(
        Bytes key,
        @Nullable Bytes value,
        long timestamp,
        NodeId origin,
        @Nullable Lease lease,
        int seenMillis) {

    /** The value of {@code seenMillis} if the writer knew of no earlier write to the key. */
    public static final int NONE_SEEN = -1;

    public Entry {
        Objects.requireNonNull(key, "key");
        Version.check(timestamp, origin);
    }

    /**
     * Creates an entry in the form for messages, with its whole lifetime remaining; 0 means that it does not expire.
     */
    public Entry(Bytes key, @Nullable Bytes value, Version version, long ttlMillis) {
        this(key, value, version.timestamp(), version.origin(), leaseOf(value, ttlMillis), NONE_SEEN);
    }

    /** Creates an entry that does not expire. */
    public Entry(Bytes key, @Nullable Bytes value, Version version) {
        this(key, value, version, 0);
    }

    private static @Nullable Lease leaseOf(@Nullable Bytes value, long ttlMillis) {
        if (ttlMillis < 0) {
            throw new IllegalArgumentException("the time to live must be 0 or more, was " + ttlMillis + " ms");
        }
        return value == null ? null : Lease.of(ttlMillis, /* owned= */ false);
    }

    /** Returns the version of the write. */
    public Version version() {
        return new Version(timestamp, origin);
    }

    /** Returns the time of the write in milliseconds since the epoch, by the clock of the node that wrote it. */
    public long writtenMillis() {
        return Version.millis(timestamp);
    }

    /** Returns the lifetime of the value in milliseconds; 0 if it has none, and for a delete. */
    public long ttlMillis() {
        return lease == null ? 0 : lease.ttlMillis();
    }

    /** Whether the value can expire or has expired, because it has a lifetime or an owner. */
    public boolean expires() {
        return lease != null;
    }

    /** Whether the lifetime of a held value has ended at this time, by the clock of this node. */
    public boolean isExpiredAt(long nowMillis) {
        return lease != null && nowMillis >= lease.endMillis();
    }

    /** Whether the value expires when the node that wrote it fails, leaves or restarts. */
    public boolean isOwned() {
        return lease != null && lease.owned();
    }

    /**
     * Whether readers see the value: the entry has one, and its lease is not {@linkplain Lease#hidden() hidden}.
     */
    public boolean isShown() {
        return value != null && (lease == null || !lease.hidden());
    }

    /** Returns a copy of an entry with a lease that is hidden from readers, or shown again. */
    public Entry hidden(boolean gone) {
        return new Entry(
                key, value, timestamp, origin, Objects.requireNonNull(lease).hidden(gone), seenMillis);
    }

    /** Returns a copy with another lease. */
    public Entry withLease(Lease other) {
        return new Entry(key, value, timestamp, origin, other, seenMillis);
    }

    /** Whether the writer did not know of this earlier write to the same key. */
    public boolean isConcurrentWith(Entry replaced) {
        return seenMillis == NONE_SEEN || replaced.writtenMillis() > writtenMillis() - seenMillis;
    }

    /**
     * Returns this write without its value, for a value that has expired. The version stays and no delete is written,
     * so the expiry affects neither a later value nor this value on nodes where it has not expired yet.
     */
    public Entry expired() {
        return new Entry(key, null, timestamp, origin, lease, seenMillis);
    }

    /**
     * Converts an entry of a message to one that is held from this moment on: its remaining lifetime becomes an end
     * time. A value without any remaining lifetime is removed.
     */
    public Entry heldAt(long nowMillis) {
        if (lease == null) {
            return this;
        }
        Bytes left = lease.endMillis() > 0 ? value : null;
        return new Entry(key, left, timestamp, origin, lease.heldAt(nowMillis), seenMillis);
    }

    /** Converts a held entry to the form for a message at this moment: its end time becomes the remaining lifetime. */
    public Entry toldAt(long nowMillis) {
        return lease == null ? this : new Entry(key, value, timestamp, origin, lease.sentAt(nowMillis), seenMillis);
    }

    /** Returns a copy whose whole lifetime starts again at this moment. The entry must have a lease. */
    public Entry renewedAt(long nowMillis) {
        return new Entry(
                key, value, timestamp, origin, Objects.requireNonNull(lease).renewedAt(nowMillis), seenMillis);
    }

    /** Whether the entry has no value, because the key was deleted or the value has expired. */
    public boolean isTombstone() {
        return value == null;
    }

    /** Whether this write wins against {@code other}: last writer wins. */
    public boolean supersedes(@Nullable Entry other) {
        return other == null || Version.compare(timestamp, origin, other.timestamp, other.origin) > 0;
    }

    /** Whether both entries have the same version. One of them may have lost its value by expiring. */
    public boolean isSameWriteAs(Entry other) {
        return timestamp == other.timestamp && origin.equals(other.origin);
    }

    /** Returns the bytes of key and value together, which {@code maxEntryBytes} limits. */
    public int payloadBytes() {
        return key.size() + (value == null ? 0 : value.size());
    }

    /** Compares all components. The generated method would delay the first update of a JVM by several milliseconds. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Entry entry
                && isSameWriteAs(entry)
                && seenMillis == entry.seenMillis
                && key.equals(entry.key)
                && Objects.equals(value, entry.value)
                && Objects.equals(lease, entry.lease);
    }

    @Override
    public int hashCode() {
        return Objects.hash(key, value, timestamp, origin, lease, seenMillis);
    }
}
