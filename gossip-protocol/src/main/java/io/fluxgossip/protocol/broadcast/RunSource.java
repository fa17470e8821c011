package io.fluxgossip.protocol.broadcast;

import io.fluxgossip.model.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * The source of a segment that has extended a history. Strategies use it so that they do not push a segment back to its
 * sender, and the tree uses it to compare routes.
 *
 * @param peer the sender; null if this node wrote the segment, or if the connection has closed
 * @param peerWatermark the timestamp up to which the sender holds that history without a gap; 0 if unknown
 * @param hops the number of connections over which the newest entry has travelled; 0 if unknown
 */
public record RunSource(@Nullable NodeId peer, long peerWatermark, int hops, Way way) {

    /** The source of a write of this node. */
    static final RunSource LOCAL = new RunSource(null, 0, 0, Way.WRITTEN);

    /** How a segment has reached this node. */
    public enum Way {
        WRITTEN,
        PUSHED,
        /** It was pushed with the request to pass it on within this node's zone. */
        PUSHED_TO_RELAY,
        /** This node has requested it, because it was recently lost, or the mode has no pushes. */
        FETCHED,
        /**
         * This node has requested it because it was new or far behind. Its neighbours probably hold the entries, so
         * those are offered instead of pushed.
         */
        CAUGHT_UP
    }

    boolean isCatchUp() {
        return way == Way.CAUGHT_UP;
    }

    /**
     * Returns the timestamp after which the history is to be pushed to a receiver: this node's watermark before the
     * segment, or for the sender the end of what it holds, if that is later.
     */
    long cursorFor(NodeId receiver, long oldWatermark) {
        return receiver.equals(peer) ? Math.max(oldWatermark, peerWatermark) : oldWatermark;
    }
}
