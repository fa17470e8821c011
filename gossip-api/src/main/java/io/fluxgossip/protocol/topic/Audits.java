package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.SparseSet;
import java.util.Set;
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

    private final Set<String> lostNames = new SparseSet<>();

    private long unprovenChecks;

    /** The number of the check at which the next audit is due; 0 if no holder has been lost. */
    private long dueCheck;

    private @Nullable NodeId lastPeer;

    void onLost(NodeId holder) {
        lostNames.add(holder.name());
        if (lostNames.size() > MAX_LOST) {
            lostNames.remove(lostNames.iterator().next());
        }
        begin();
    }

    /** Records that a node has the topic open. */
    void onHolder(NodeId holder) {
        if (lostNames.remove(holder.name())) {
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

    public boolean isHolderLost() {
        return !lostNames.isEmpty();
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
