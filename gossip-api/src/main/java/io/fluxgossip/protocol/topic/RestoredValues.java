package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.SparseMap;
import io.fluxgossip.protocol.message.HashedVersion;
import io.fluxgossip.protocol.store.Replica;
import java.util.List;
import java.util.Map;

/**
 * Tracks the repairs that a topic from a journal needs before it is ready. The journal may have values whose deletes
 * the members have purged. Only a repair finds those: this node offers what a peer lacks, and the peer either takes a
 * value or reports it as deleted. So repairs with a peer are repeated until it lacks no restored value.
 */
public final class RestoredValues {

    /** Number of repairs after which a peer is given up, since it may never take what it lacks. */
    private static final int MAX_REPAIRS = 8;

    /** The highest timestamp in the journal; 0 if it had no value, and once the topic is ready. */
    private long restoredUpTo;

    private final Map<NodeId, Integer> repairsLeft = new SparseMap<>();

    void onRestored(Replica replica) {
        restoredUpTo = replica.size() + replica.hiddenCount() > 0 ? replica.lastTimestamp() : 0;
    }

    void onReady() {
        restoredUpTo = 0;
        repairsLeft.clear();
    }

    /** Returns whether a checksum of this peer that differs has to be repaired at once. */
    public boolean needRepairWith(NodeId peer) {
        return restoredUpTo > 0 && repairsLeft.getOrDefault(peer, MAX_REPAIRS) > 0;
    }

    public void onRepairBegun(NodeId peer) {
        if (needRepairWith(peer)) {
            repairsLeft.put(peer, repairsLeft.getOrDefault(peer, MAX_REPAIRS) - 1);
        }
    }

    /** Records the versions that a repair has found only on this node. */
    public void onLackedBy(NodeId peer, List<HashedVersion> versions) {
        if (needRepairWith(peer) && versions.stream().noneMatch(version -> version.timestamp() <= restoredUpTo)) {
            repairsLeft.put(peer, 0);
        }
    }
}
