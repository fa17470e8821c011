package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.store.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Compares the whole state that a peer streams with the entries of this node. An entry that the peer's segments cover
 * but do not contain was lost there, or deleted and purged; only the peer knows which.
 */
final class StateDifference {

    private final Replica replica;
    private final List<Entry> missingAtPeer = new ArrayList<>();
    private final NavigableMap<NodeId, Long> peerWatermarks = new TreeMap<>();

    StateDifference(Replica replica) {
        this.replica = replica;
    }

    /** Compares one piece of the stream. Must be called before the piece is applied. */
    void add(Delta delta, Delta beyondGaps) {
        delta.segments().forEach(segment -> peerWatermarks.merge(segment.origin(), segment.upTo(), Math::max));
        Stream.concat(delta.segments().stream(), beyondGaps.segments().stream())
                .forEach(segment -> missingAtPeer.addAll(replica.entriesMissingFrom(segment)));
    }

    /** Returns the peer's digest, after the last piece. */
    Digest peerDigest() {
        return new Digest(peerWatermarks);
    }

    /** Returns the values that this node still holds and the peer did not send, after the last piece. */
    List<Entry> missingAtPeer() {
        return missingAtPeer.stream()
                .filter(entry -> !entry.isTombstone() && replica.holds(entry))
                .toList();
    }
}
