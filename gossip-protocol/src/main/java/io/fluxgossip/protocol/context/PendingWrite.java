package io.fluxgossip.protocol.context;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Lease;
import io.fluxgossip.model.NodeId;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A write that has no version yet.
 *
 * @param value null for a delete, also of an unknown key
 * @param lease lifetime; null without one
 * @param condition for the entry that this node holds of the key, or for null if it holds none; null if the write has
 *     no condition
 */
public record PendingWrite(
        Bytes key,
        @Nullable Bytes value,
        @Nullable Lease lease,
        @Nullable Predicate<@Nullable Entry> condition,
        Purpose purpose) {

    /** What a write is for, if that changes how it is applied. */
    public enum Purpose {
        PLAIN,
        /** The value keeps the lifetime of the one that it replaces, whatever {@code lease} says. */
        EDIT,
        /** The value marks others as removed, so it needs no room. */
        REMOVAL,
        /** The value takes the place of others, so it needs no room, and nothing is lost without it. */
        CLEANUP
    }

    public PendingWrite {
        Objects.requireNonNull(key, "key");
    }

    /** A write without condition and lifetime. */
    public PendingWrite(Bytes key, @Nullable Bytes value) {
        this(key, value, null, null);
    }

    public PendingWrite(
            Bytes key, @Nullable Bytes value, @Nullable Lease lease, @Nullable Predicate<@Nullable Entry> condition) {
        this(key, value, lease, condition, Purpose.PLAIN);
    }

    /** Returns the bytes of key and value together. */
    public int payloadBytes() {
        return key.size() + (value == null ? 0 : value.size());
    }

    /** Returns whether the limits on the size of the topic apply to this write. */
    public boolean needsRoom() {
        return value != null && purpose != Purpose.REMOVAL && purpose != Purpose.CLEANUP;
    }

    /** Returns a write whose value expires when the value that it replaces would have. */
    public static PendingWrite thatKeepsLease(Bytes key, Bytes value, Predicate<@Nullable Entry> condition) {
        return new PendingWrite(key, value, null, condition, Purpose.EDIT);
    }

    /**
     * Returns the entry that this write creates.
     *
     * @param replaced the current entry of the key; null if there is none
     * @param seenMillis the age of the last write to the key that this node knew, for the detection of conflicts
     * @param nowMillis the time of the clock for lifetimes
     */
    public Entry entryAfter(@Nullable Entry replaced, long timestamp, NodeId origin, int seenMillis, long nowMillis) {
        Lease remaining = purpose == Purpose.EDIT && replaced != null
                ? replaced.toldAt(nowMillis).lease()
                : lease;
        Bytes sharedKey = replaced == null ? key : replaced.key(); // equals() is fastest for the same object
        return new Entry(sharedKey, value, timestamp, origin, remaining, seenMillis).heldAt(nowMillis);
    }

    public static PendingWrite ofCleanup(Bytes key, Bytes value, @Nullable Lease lease) {
        return new PendingWrite(key, value, lease, null, Purpose.CLEANUP);
    }
}
