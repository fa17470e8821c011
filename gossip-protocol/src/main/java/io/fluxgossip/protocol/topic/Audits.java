package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.RecentMap;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a topic is compared by a sketch although no difference of its checksums has recurred. Keys that are
 * overwritten while they spread change each difference, and would hide a divergence for as long as the writes go on.
 *
 * <p>A divergence begins when a holder that may write is <i>lost</i>: it fails, or leaves before its handover is done.
 * From then on, about the 4th, 8th, 16th... check that proves nothing starts a repair, an <i>audit</i>. The count
 * begins again with the next loss, and when a lost holder returns, since it may have the only copy of a hidden write.
 */
public final class Audits {

    private static final int CHECKS_BEFORE_FIRST = 4;

    /** Number of lost holders whose return is noticed. The oldest is forgotten first. */
    private static final int MAX_LOST = 16;

    private final Map<String, LostHolder> lostByName = new RecentMap<>(MAX_LOST);

    private long unprovenChecks;

    /** The number of the check at which the next audit is due; 0 if no holder has been lost. */
    private long dueCheck;

    private @Nullable NodeId lastPeer;

    /**
     * A holder that was lost at this time, and of whose name no node has opened the topic since.
     *
     * @param isKnown whether a node of this name is known to have held the topic; otherwise it only may have
     */
    public record LostHolder(NodeId holder, long sinceMillis, boolean isKnown) {}

    void onLost(NodeId holder, long nowMillis, boolean isKnown) {
        LostHolder earlier = lostByName.get(holder.name());
        boolean wasKnown = earlier != null && earlier.isKnown;
        lostByName.put(holder.name(), new LostHolder(holder, nowMillis, isKnown || wasKnown));
        begin();
    }

    /** Records that a node has the topic open. */
    void onHolder(NodeId holder) {
        if (lostByName.remove(holder.name()) != null) {
            begin();
        }
    }

    /** A first audit that is still to come keeps its turn, or a crash loop would postpone it for ever. */
    private void begin() {
        if (dueCheck != CHECKS_BEFORE_FIRST) {
            dueCheck = CHECKS_BEFORE_FIRST;
            unprovenChecks = 0;
        }
    }

    public Stream<LostHolder> lostHolders() {
        return lostByName.values().stream();
    }

    public boolean haveBegun() {
        return dueCheck > 0;
    }

    /**
     * Records a check that has not shown the expected checksum, and returns whether to audit. The peer of the last
     * audit is passed over once, since it may lack the same writes as this node.
     */
    public boolean recordUnprovenCheck(NodeId peer) {
        unprovenChecks++;
        if (!haveBegun() || unprovenChecks < dueCheck + (peer.equals(lastPeer) ? 1 : 0)) {
            return false;
        }
        dueCheck *= 2;
        lastPeer = peer;
        return true;
    }
}
