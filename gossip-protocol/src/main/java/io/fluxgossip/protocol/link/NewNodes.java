package io.fluxgossip.protocol.link;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;

/**
 * Knows which nodes have just started, and whether they are short of CPU time.
 *
 * <p>A process is throttled most while it loads its code, and then answers late for seconds. A first connection that
 * opens only after a long time suggests this. For a limited time, this node then avoids second dials, which would add
 * to the load, and reads its sockets before a probe times out. A pause or lost packets look the same, so nothing else
 * changes: readiness and handovers need all members to be dialled at once, and singletons with a majority need prompt
 * suspicions.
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

    /** Records the time that the first connection to a peer has taken to open. */
    void onMet(NodeId peer, long tookMillis) {
        if (tookMillis >= SLOW_MILLIS && (isNew(peer) || isNew(context.self()))) {
            long untilMillis = context.nowMillis() + THROTTLED_HANDSHAKES * tookMillis;
            throttledUntilMillis = Math.max(throttledUntilMillis, untilMillis);
        }
    }

    /** Returns whether a peer is new, within {@link #THROTTLED_HANDSHAKES} of a slow first connection to any peer. */
    boolean mayBeThrottled(NodeId peer) {
        return context.nowMillis() < throttledUntilMillis && isNew(peer);
    }
}
