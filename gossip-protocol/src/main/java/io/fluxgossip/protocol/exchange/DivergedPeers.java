package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.NodeId;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link DivergenceChecks} of peers from one connection to the next. A divergence must be seen twice before
 * it is repaired, and a connection may close between the two checks.
 */
final class DivergedPeers {

    /** With further peers the checks start again on each connection. */
    private static final int MAX_PEERS = 1_024;

    private final Map<NodeId, DivergenceChecks> byPeer = new HashMap<>();

    /** Keeps the checks of a closed connection if they have found a difference. */
    void keep(NodeId peer, DivergenceChecks checks) {
        if (checks.onConnectionClosed() && byPeer.size() < MAX_PEERS) {
            byPeer.put(peer, checks);
        }
    }

    /** Removes and returns the checks of the previous connection to a peer; null if none were kept. */
    @Nullable
    DivergenceChecks take(NodeId peer) {
        return byPeer.remove(peer);
    }

    void forget(String topic) {
        byPeer.values().forEach(checks -> checks.forget(topic));
    }

    void retain(Predicate<NodeId> isMember) {
        byPeer.keySet().removeIf(isMember.negate());
    }
}
