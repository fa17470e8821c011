package io.fluxgossip.node.stream;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.KeyChange;
import io.fluxgossip.protocol.table.HashTrie;
import io.fluxgossip.protocol.table.StoreSnapshot;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of a whole topic, taken between two inputs of the core. Its entries are still encoded.
 * {@link SnapshotFeed} creates the snapshots, and state streams and views are derived from them.
 *
 * @param number orders the snapshots of a topic; it increases with each change
 * @param entries may include entries that readers do not see; unchanged parts are shared with the store
 * @param digest for each origin, the timestamp up to which this node knew its writes
 * @param writer the origin under which this node was writing
 * @param gcWatermark the timestamp up to which tombstones may have been purged
 */
public record EncodedSnapshot(
        long number, StoreSnapshot<Bytes, Entry> entries, Digest digest, NodeId writer, long gcWatermark) {

    /** Returns the entry of a key if readers see its value; null otherwise. */
    public @Nullable Entry get(Bytes key) {
        return shown(entries.get(key));
    }

    private static @Nullable Entry shown(@Nullable Entry entry) {
        return entry != null && entry.isShown() ? entry : null;
    }

    /** Passes on each key for which readers see another entry than in an earlier snapshot; all keys if that is null. */
    public void forEachChangeSince(@Nullable EncodedSnapshot earlier, HashTrie.ChangeConsumer<Bytes, Entry> action) {
        StoreSnapshot<Bytes, Entry> older = earlier == null ? entries.cleared() : earlier.entries;
        older.forEachDifference(entries, (key, before, after) -> {
            if (!Objects.equals(shown(before), shown(after))) {
                action.accept(key, shown(before), shown(after));
            }
        });
    }

    /**
     * Returns whether a write of an earlier snapshot may have vanished from this node without a successor. That is
     * possible if the node has given its writes new timestamps under a new origin, after a clock fault, has purged the
     * tombstone of a later delete, or is an observer and has removed what the members lack. A member that holds this
     * node's present state then need not have held that write, so its confirmation proves nothing about the earlier
     * snapshot.
     */
    public boolean mayHaveWithdrawnWritesOf(EncodedSnapshot earlier) {
        boolean hasNewOrigin = !writer.equals(earlier.writer);
        return hasNewOrigin || hasPurgedBeyond(earlier) || earlier.coversMoreThan(this);
    }

    /** Returns whether purging has advanced since an earlier snapshot, past all writes that it covers. */
    private boolean hasPurgedBeyond(EncodedSnapshot earlier) {
        return gcWatermark > earlier.gcWatermark
                && earlier.digest.watermarks().values().stream().allMatch(watermark -> watermark < gcWatermark);
    }

    /** Returns whether a key that has a value in an earlier snapshot has another one here, or none. */
    public boolean replacesValueOf(EncodedSnapshot earlier) {
        return hasDifference(earlier, change -> shown(change.previous()) != null);
    }

    /** Returns a copy without the entries of these keys. */
    public EncodedSnapshot without(List<Bytes> keys) {
        StoreSnapshot<Bytes, Entry> remaining = entries;
        for (Bytes key : keys) {
            remaining = remaining.with(key, null);
        }
        return new EncodedSnapshot(number, remaining, digest, writer, gcWatermark);
    }

    /** Returns whether this snapshot has other entries than an earlier one, or its digest covers further writes. */
    public boolean hasChangedSince(EncodedSnapshot earlier) {
        return coversMoreThan(earlier) || hasDifference(earlier, _ -> true);
    }

    /** Returns whether a key that passes a test shows another entry than in an earlier snapshot. */
    private boolean hasDifference(EncodedSnapshot earlier, Predicate<KeyChange<Bytes, Entry>> test) {
        KeyChange<Bytes, Entry> next = earlier.entries.nextDifference(entries, null);
        while (next != null && (Objects.equals(shown(next.previous()), shown(next.entry())) || !test.test(next))) {
            next = earlier.entries.nextDifference(entries, next.key());
        }
        return next != null;
    }

    private boolean coversMoreThan(EncodedSnapshot other) {
        return !digest.where((origin, watermark) -> watermark > other.digest.watermark(origin))
                .isEmpty();
    }
}
