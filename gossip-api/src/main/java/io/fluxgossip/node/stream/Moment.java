package io.fluxgossip.node.stream;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.table.HashTrie;
import java.util.List;

/**
 * An immutable snapshot of a whole topic, taken between two inputs of the core. Its entries are still encoded.
 * {@link Moments} creates the snapshots, and state streams and views are derived from them.
 *
 * @param number orders the snapshots of a topic; it increases with each change
 * @param entries the entries with a value that readers see; unchanged parts are shared with earlier snapshots
 * @param digest for each origin, the timestamp up to which this node knew its writes
 * @param writer the origin under which this node was writing
 * @param gcWatermark the timestamp up to which tombstones may have been purged
 */
public record Moment(long number, HashTrie<Bytes, Entry> entries, Digest digest, NodeId writer, long gcWatermark) {

    /**
     * Returns whether a write of an earlier snapshot may have vanished from this node without a successor. That is
     * possible if the node has given its writes new timestamps under a new origin, after a clock fault, has purged the
     * tombstone of a later delete, or is an observer and has removed what the members lack. A member that holds this
     * node's present state then need not have held that write, so its confirmation proves nothing about the earlier
     * snapshot.
     */
    public boolean mayHaveWithdrawnWritesOf(Moment earlier) {
        boolean hasNewOrigin = !writer.equals(earlier.writer);
        return hasNewOrigin || hasPurgedBeyond(earlier) || earlier.coversMoreThan(this);
    }

    /** Returns whether purging has advanced since an earlier snapshot, past all writes that it covers. */
    private boolean hasPurgedBeyond(Moment earlier) {
        return gcWatermark > earlier.gcWatermark
                && earlier.digest.watermarks().values().stream().allMatch(watermark -> watermark < gcWatermark);
    }

    /** Returns a copy without the entries of these keys. */
    public Moment without(List<Bytes> keys) {
        HashTrie<Bytes, Entry> remaining = entries;
        for (Bytes key : keys) {
            remaining = remaining.with(key, null);
        }
        return new Moment(number, remaining, digest, writer, gcWatermark);
    }

    /** Returns whether this snapshot has other entries than an earlier one, or its digest covers further writes. */
    public boolean hasChangedSince(Moment earlier) {
        boolean hasOtherEntries = entries.nextDifference(earlier.entries, null) != null;
        return hasOtherEntries || coversMoreThan(earlier);
    }

    private boolean coversMoreThan(Moment other) {
        return !digest.where((origin, watermark) -> watermark > other.digest.watermark(origin))
                .isEmpty();
    }
}
