package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.SparseMap;
import io.fluxgossip.protocol.message.HashedVersion;
import io.fluxgossip.protocol.store.Replica;
import java.util.List;
import java.util.Map;

/**
 * Tracks the repairs that a topic from a journal needs before it is ready. The journal may have values whose deletes
 * the members have purged. Only a repair finds those: this node offers what a peer lacks, and the peer either takes a
 * value or reports it as deleted. So repairs with a peer are repeated until it lacks no restored value. None is needed
 * while the deletes since the end of the journal are still remembered.
 */
public final class RestoredValues {

    /** Number of repairs after which a peer is given up, since it may never take what it lacks. */
    private static final int MAX_REPAIRS = 8;

    /** The highest timestamp in the journal; 0 if it had no value, and once the topic is ready. */
    private long restoredUpTo;

    /** The highest timestamp of another node in the journal. This node may have written on while it was cut off. */
    private long receivedUpTo;

    /** Whether the deletes that followed {@link #receivedUpTo} are too old to be remembered. */
    private boolean isOutdated;

    private final Replica replica;
    private final Map<NodeId, Integer> repairsLeft = new SparseMap<>();

    RestoredValues(Replica replica) {
        this.replica = replica;
    }

    /** @param rememberedMillis the time since which deletes are remembered, unless there are too many */
    void onRestored(long rememberedMillis) {
        restoredUpTo = replica.size() + replica.hiddenCount() > 0 ? replica.lastTimestamp() : 0;
        replica.digest().watermarks().forEach((origin, watermark) -> {
            if (!origin.name().equals(replica.writer().name())) {
                receivedUpTo = Math.max(receivedUpTo, watermark);
            }
        });
        isOutdated = (receivedUpTo >> Version.COUNTER_BITS) < rememberedMillis;
    }

    void onReady() {
        restoredUpTo = 0;
        repairsLeft.clear();
    }

    /** Returns whether a checksum of this peer that differs has to be repaired at once. */
    public boolean needRepairWith(NodeId peer) {
        boolean mayLackDeletes = isOutdated || replica.gcWatermark() >= receivedUpTo;
        return restoredUpTo > 0 && mayLackDeletes && repairsLeft.getOrDefault(peer, MAX_REPAIRS) > 0;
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
