package io.fluxgossip.node.stream;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.table.HashTrie;
import java.util.List;

/**
 * The entries that readers saw of a topic at one moment of the loop, not decoded.
 *
 * @param number increases with each change of the topic
 * @param entries shares all that has not changed with earlier moments
 * @param writer the origin under which this node wrote at that moment
 * @param gcWatermark the timestamp up to which deletes had been purged
 */
public record Moment(long number, HashTrie<Bytes, Entry> entries, Digest digest, NodeId writer, long gcWatermark) {

    /**
     * Whether this node may hold neither a write of an earlier moment nor its successor: it has dated its writes again
     * after a clock fault, or has purged a delete that came after that moment.
     */
    public boolean hasWithdrawnWritesOf(Moment earlier) {
        return !writer.equals(earlier.writer)
                || (gcWatermark > earlier.gcWatermark
                        && earlier.digest.watermarks().values().stream().allMatch(last -> last < gcWatermark));
    }

    public Moment without(List<Bytes> keys) {
        HashTrie<Bytes, Entry> left = entries;
        for (Bytes key : keys) {
            left = left.with(key, null);
        }
        return new Moment(number, left, digest, writer, gcWatermark);
    }

    /** Whether it shows other entries than an earlier moment, or its digest covers further writes. */
    public boolean isNewsAfter(Moment earlier) {
        return entries.difference(earlier.entries, null) != null
                || !digest.where((origin, watermark) -> watermark > earlier.digest.watermark(origin))
                        .isEmpty();
    }
}
