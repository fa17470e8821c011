package io.fluxgossip.protocol.link;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;

/**
 * Knows which nodes have just started, and whether they are short of CPU time.
 *
 * <p>A process is throttled most while it loads its code, and then answers late for seconds. Further dials would add
 * to that load. A first connection that opens only after a long time suggests this. A pause or lost packets look the
 * same, so this only avoids second dials between two nodes, and for a limited time. A new node still dials all members
 * at once, and probes keep their timeouts: readiness, handovers and singletons with a majority rely on both.
 */
final class NewNodes {

    /** Time after its start for which a node is new. A throttled one needs a minute to meet the members. */
    private static final long NEW_MILLIS = 120_000;

    /** Time from which a first connection is slow. With a round trip of 600 ms and a cluster key, one takes 3 s. */
    private static final long SLOW_MILLIS = 5_000;

    /**
     * Time after a slow first connection for which new nodes count as throttled, as a multiple of the time that it has
     * taken. A node that has reached its seed goes on to dial all members, which takes longer still.
     */
    private static final int THROTTLED_HANDSHAKES = 2;

    private final CoreContext context;
    private long throttledUntilMillis = Long.MIN_VALUE;

    NewNodes(CoreContext context) {
        this.context = context;
    }

    boolean isNew(NodeId node) {
        return context.wallMillis() - node.generation() < NEW_MILLIS;
    }

    /**
     * Records the time that the first connection to a peer has taken to open. A handshake that overlaps the time for
     * which new nodes count as throttled does not prolong it.
     */
    void onMet(NodeId peer, long tookMillis) {
        boolean overlaps = context.nowMillis() - tookMillis < throttledUntilMillis;
        if (tookMillis >= SLOW_MILLIS && !overlaps && (isNew(peer) || isNew(context.self()))) {
            throttledUntilMillis = context.nowMillis() + THROTTLED_HANDSHAKES * tookMillis;
        }
    }

    /** Returns whether a peer is new, within {@link #THROTTLED_HANDSHAKES} of a slow first connection to any peer. */
    boolean mayBeThrottled(NodeId peer) {
        return context.nowMillis() < throttledUntilMillis && isNew(peer);
    }
}
