package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.message.Dropped;
import io.fluxgossip.protocol.message.HashedWrite;
import io.fluxgossip.protocol.message.KeyRanges;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A read-only view of a replica that answers, key by key, which writes it holds. Acknowledgements and comparisons of
 * whole states use it. Keys are identified by their 64-bit hash, as in messages.
 *
 * <p>The watermark of an origin, up to which all of its writes are held or superseded, cannot answer that. If k@5 was
 * superseded by k@9 and a segment ends at 7, the receiver's watermark passes 5 although it holds neither write.
 *
 * <p>A delete is first kept as an entry without a value, then as a <i>dormant</i> tombstone, which has only the hash of
 * the key, and is finally <i>purged</i>, which leaves no trace.
 */
public final class HeldWrites {

    private final KeyIndex keyIndex;

    HeldWrites(KeyIndex keyIndex) {
        this.keyIndex = keyIndex;
    }

    /** Returns the last write to a key, even if it is a delete or has expired; null if none is held. */
    public @Nullable HashedWrite lastWriteOf(long keyHash) {
        Entry entry = keyIndex.entries().findByKeyHash(keyHash);
        if (entry != null) {
            return new HashedWrite(keyHash, entry.version(), !entry.isShown());
        }
        Version delete = keyIndex.dormantVersionOf(keyHash);
        return delete == null ? null : new HashedWrite(keyHash, delete, /* ended= */ true);
    }

    /** Returns the size of the key and value that are held for a key; 0 if there are none. */
    public int payloadBytesOf(long keyHash) {
        Entry entry = keyIndex.entries().findByKeyHash(keyHash);
        return entry == null ? 0 : entry.payloadBytes();
    }

    /** Returns the origin of the {@linkplain #lastWriteOf last write} to a key; null if none is held. */
    public @Nullable NodeId lastWriterOf(long keyHash) {
        HashedWrite last = lastWriteOf(keyHash);
        return last == null ? null : last.version().origin();
    }

    /** Whether the last write to a key has no visible value, and was made no later than this time. */
    public boolean hasEndedBy(long keyHash, long millis) {
        HashedWrite last = lastWriteOf(keyHash);
        return last != null && last.ended() && last.version().millis() <= millis;
    }

    /**
     * Returns whether this write or a newer one to its key is held. If the key has no visible value on the sender, it
     * is enough that the value was dropped here, or that the write is old enough to have been purged.
     */
    public boolean holds(HashedWrite write) {
        HashedWrite last = lastWriteOf(write.keyHash());
        if (last == null) {
            return write.ended()
                    && write.version().timestamp() <= keyIndex.gcWatermark().timestamp();
        }
        int order = last.version().compareTo(write.version());
        return order > 0 || (order == 0 && (write.ended() || !last.ended() || !mayHaveDropped(last.version())));
    }

    /** Whether this write is a tombstone, even a purged one, that may stand for an owned value which was dropped. */
    public boolean mayHaveDropped(Version version) {
        History history = keyIndex.histories().listed().get(version.origin());
        long timestamp = version.timestamp();
        if (history == null || history.droppedAt(timestamp) == Dropped.NOTHING) {
            return false;
        }
        Entry entry = history.find(timestamp);
        boolean mayBePurged = timestamp <= keyIndex.gcWatermark().timestamp();
        return entry == null ? history.contains(timestamp) || mayBePurged : entry.isTombstone() && entry.isOwned();
    }

    /**
     * Returns whether a write was received and has left no trace, in a range where that shows a newer write or its end.
     */
    public boolean isProvenGone(Version version) {
        History history = keyIndex.histories().forSending(version.origin());
        long timestamp = version.timestamp();
        return history != null
                && timestamp
                        <= Math.min(history.watermark(), keyIndex.gcWatermark().timestamp())
                && !history.contains(timestamp)
                && history.droppedAt(timestamp) == Dropped.NOTHING
                && !keyIndex.mayLackWriteAfter(version);
    }

    /** Returns the version of the purged delete of a key; null if none is remembered. */
    public @Nullable Version purgedDeleteOf(long keyHash) {
        return keyIndex.purgedDeletes().versionOf(keyHash);
    }

    /** Returns the highest timestamp of an origin that is held or covered by the watermark. */
    public long lastTimestampOf(NodeId origin) {
        History history = keyIndex.histories().forSending(origin);
        return history == null ? 0 : Math.max(history.knownUpTo(), history.lastTimestampUpTo(Long.MAX_VALUE));
    }

    /**
     * Returns whether a limit keeps this replica from holding the write: a newer write to its key was refused, or it is
     * in the received part of its history that the watermark cannot reach because of a refused write.
     */
    public boolean hasRefused(HashedWrite write) {
        Version version = write.version();
        History history = keyIndex.histories().listed().get(version.origin());
        boolean isHeldBackByRefusal = history != null
                && history.watermark() < version.timestamp()
                && version.timestamp() <= history.knownUpTo();
        return keyIndex.histories().hasNewerRefusedWrite(write.keyHash(), version) || isHeldBackByRefusal;
    }

    /** Returns the hash of the key of a write that is held or was superseded recently; empty for any other write. */
    public OptionalLong keyHashOf(Version version) {
        History history = keyIndex.histories().listed().get(version.origin());
        long timestamp = version.timestamp();
        if (history == null || !history.contains(timestamp)) {
            return keyIndex.superseded().keyHashOf(version);
        }
        Entry entry = history.find(timestamp);
        if (entry != null) {
            return OptionalLong.of(entry.key().longHash());
        }
        return OptionalLong.of(history.dormantTombstones()
                .between(timestamp - 1, timestamp)
                .getFirst()
                .keyHash());
    }

    /** Returns the version that stands for a write: a lower one if {@link Restamping} has moved it, else its own. */
    public Version afterRestamping(Version version) {
        OptionalLong keyHash = keyHashOf(version);
        if (keyHash.isEmpty()) {
            return version;
        }
        HashedWrite held = lastWriteOf(keyHash.getAsLong());
        Version last = held == null ? purgedDeleteOf(keyHash.getAsLong()) : held.version();
        return last != null && last.compareTo(version) < 0 ? last : version;
    }

    /**
     * Returns a write in the form in which a member is asked whether it holds it. The write is marked as ended if its
     * key has no visible value on this node, unless this node has dropped it and its owner is present.
     */
    public HashedWrite toHashedWrite(long keyHash, Version version) {
        HashedWrite last = lastWriteOf(keyHash);
        if (last == null) { // A packed event is found only by its version.
            History history = keyIndex.histories().listed().get(version.origin());
            return new HashedWrite(keyHash, version, history == null || history.find(version.timestamp()) == null);
        }
        boolean isOnlyDropped = mayHaveDropped(last.version())
                && keyIndex.histories().isPresent(last.version().origin());
        return new HashedWrite(keyHash, version, last.ended() && !isOnlyDropped);
    }

    /**
     * Returns the last write to each key whose {@linkplain KeyRanges#positionOf position} is in {@code [from, to)},
     * including deletes, in no particular order.
     */
    public List<HashedWrite> lastWritesBetween(long from, long to) {
        List<HashedWrite> writes = new ArrayList<>();
        LongPredicate isInRange =
                keyHash -> KeyRanges.positionOf(keyHash) >= from && KeyRanges.positionOf(keyHash) < to;
        keyIndex.entries().forEachInOverlappingPages(from, to, entry -> {
            long keyHash = entry.key().longHash();
            if (isInRange.test(keyHash)) {
                writes.add(new HashedWrite(keyHash, entry.version(), !entry.isShown()));
            }
        });
        keyIndex.deletedKeys().forEachInOverlappingShards(from, to, keyHash -> {
            if (isInRange.test(keyHash)) {
                writes.add(Objects.requireNonNull(lastWriteOf(keyHash)));
            }
        });
        return writes;
    }

    /**
     * Returns the watermarks that a member must reach to have received all that this replica holds. They include writes
     * that are held after a gap, but only if the origin still writes: otherwise no node may be able to fill the gap.
     */
    public Digest requiredWatermarks() {
        NavigableMap<NodeId, Long> required = new TreeMap<>();
        keyIndex.histories().listed().forEach((origin, history) -> {
            long lastWrite = keyIndex.histories().isActive(origin) ? history.lastTimestampUpTo(Long.MAX_VALUE) : 0;
            required.put(origin, Math.max(history.watermark(), lastWrite));
        });
        return new Digest(required);
    }

    /** Returns the log of the keys that were written most recently. */
    public WrittenKeys writtenKeys() {
        return keyIndex.writtenKeys();
    }
}
