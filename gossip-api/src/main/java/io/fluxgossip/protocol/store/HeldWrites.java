package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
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
 * Says which writes a replica holds, by looking at its keys. A watermark cannot say that: it also advances over a
 * superseded write whose successor has not arrived.
 */
public record HeldWrites(KeyIndex keyIndex) {

    /** Returns the last write of a key, also if it is a delete or has expired; null if none is held. */
    public @Nullable HashedWrite last(long keyHash) {
        Entry entry = keyIndex.entries().find(keyHash);
        if (entry != null) {
            return new HashedWrite(keyHash, entry.version(), entry.isTombstone());
        }
        Version delete = keyIndex.deletionOf(keyHash);
        return delete == null ? null : new HashedWrite(keyHash, delete, true);
    }

    /** Whether this write or a newer one of its key is held. A write that has ended may have been purged instead. */
    public boolean holds(HashedWrite write) {
        HashedWrite last = last(write.keyHash());
        return last == null
                ? write.ended() && write.version().timestamp() <= keyIndex.gc().timestamp()
                : last.version().compareTo(write.version()) >= 0;
    }

    /** Whether this write or its successor was refused because of a limit. */
    public boolean hasRefused(HashedWrite write) {
        Version version = write.version();
        History history = keyIndex.histories().listed().get(version.origin());
        return keyIndex.histories().isLaterRefused(write.keyHash(), version)
                || (history != null
                        && history.watermark() < version.timestamp()
                        && version.timestamp() <= history.knownUpTo());
    }

    /** Returns the hash of the key of a write that is held, or that was held and superseded lately. */
    public OptionalLong keyOf(Version version) {
        History history = keyIndex.histories().listed().get(version.origin());
        long timestamp = version.timestamp();
        if (history == null || !history.tells(timestamp)) {
            return keyIndex.superseded().keyOf(version);
        }
        Entry entry = history.find(timestamp);
        return OptionalLong.of(
                entry != null
                        ? entry.key().longHash()
                        : history.deleted()
                                .between(timestamp - 1, timestamp)
                                .get(0)
                                .keyHash());
    }

    /** Names a write for a question to a member. */
    public HashedWrite named(long keyHash, Version version) {
        HashedWrite last = last(keyHash);
        return new HashedWrite(keyHash, version, last == null || last.ended());
    }

    /** Returns the last writes of the keys in a range of positions, in no order; {@code to} is exclusive. */
    public List<HashedWrite> between(long from, long to) {
        List<HashedWrite> writes = new ArrayList<>();
        LongPredicate isInRange =
                keyHash -> KeyRanges.positionOf(keyHash) >= from && KeyRanges.positionOf(keyHash) < to;
        keyIndex.entries().readPages(from, to, entry -> {
            long keyHash = entry.key().longHash();
            if (isInRange.test(keyHash)) {
                writes.add(new HashedWrite(keyHash, entry.version(), entry.isTombstone()));
            }
        });
        keyIndex.deletedKeys().readParts(from, to, keyHash -> {
            if (isInRange.test(keyHash)) {
                writes.add(Objects.requireNonNull(last(keyHash)));
            }
        });
        return writes;
    }

    /**
     * Returns the watermarks that a member must reach to cover what is held. They include writes behind gaps, unless
     * their history has ended, since no node may be able to fill such a gap.
     */
    public Digest toCover() {
        NavigableMap<NodeId, Long> ends = new TreeMap<>();
        keyIndex.histories()
                .listed()
                .forEach((origin, history) -> ends.put(
                        origin,
                        Math.max(
                                history.watermark(),
                                keyIndex.histories().goesOn(origin) ? history.lastUpTo(Long.MAX_VALUE) : 0)));
        return new Digest(ends);
    }

    public WrittenKeys written() {
        return keyIndex.written();
    }
}
