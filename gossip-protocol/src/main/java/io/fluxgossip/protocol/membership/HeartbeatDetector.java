package io.fluxgossip.protocol.membership;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.message.Beat;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Failure detection by heartbeats (van Renesse, Minsky and Hayden, Middleware 1998), the alternative to probing.
 * Each member increases a counter once per interval, and exchanges distribute the counters. This class stores
 * them, and computes for each member a {@linkplain PhiAccrual phi} that grows while the member is silent.
 * {@link Suspicions} suspects a member whose phi reaches the configured limit.
 */
final class HeartbeatDetector {

    /** Largest number of counters of other members in one message. */
    private static final int MAX_BEATS_PER_MESSAGE = 64;

    /** Largest plausible counter. A higher one is ignored; for this node's own counter it is capped. */
    private static final long MAX_COUNT = 1L << 48;

    private final CoreContext context;
    private final long expectedIntervalMillis;
    /** The present members; the one whose counter has waited longest to be sent comes first. */
    private final Map<NodeId, Heartbeat> heartbeats = new LinkedHashMap<>();

    private long ownCount;

    /** The highest counter received of one member (0 if none), and the statistics of its arrivals. */
    private static final class Heartbeat {
        long count;
        PhiAccrual phi;

        Heartbeat(long expectedIntervalMillis) {
            phi = new PhiAccrual(expectedIntervalMillis);
        }
    }

    HeartbeatDetector(CoreContext context, long expectedIntervalMillis) {
        this.context = context;
        this.expectedIntervalMillis = expectedIntervalMillis;
    }

    /** Increases this node's counter; called once per interval. */
    void incrementOwnCounter() {
        ownCount++;
    }

    /** Returns the counters for the next message: this node's own, and those of other members in rotation. */
    List<Beat> beatsToSend() {
        List<Beat> beats = new ArrayList<>();
        if (ownCount > 0) {
            beats.add(new Beat(context.self(), ownCount));
        }
        List<NodeId> next =
                heartbeats.keySet().stream().limit(MAX_BEATS_PER_MESSAGE).toList();
        for (NodeId member : next) {
            Heartbeat heartbeat = heartbeats.remove(member);
            if (heartbeat != null) {
                heartbeats.put(member, heartbeat);
                if (heartbeat.count > 0) {
                    beats.add(new Beat(member, heartbeat.count));
                }
            }
        }
        return beats;
    }

    /** Starts to measure the silence of a member, unless it is tracked already. */
    void startTracking(NodeId member) {
        if (!heartbeats.containsKey(member)) {
            Heartbeat heartbeat = new Heartbeat(expectedIntervalMillis);
            heartbeat.phi.recordSignOfLife(context.nowMillis());
            heartbeats.put(member, heartbeat);
        }
    }

    void forget(NodeId member) {
        heartbeats.remove(member);
    }

    /**
     * Merges the counters that a peer has sent, and ignores those of untracked members. If the peer knows a higher
     * counter of this node, this node continues from it.
     */
    void receiveBeats(List<Beat> beats) {
        for (Beat beat : beats) {
            if (beat.member().equals(context.self())) {
                ownCount = Math.max(ownCount, Math.min(beat.count(), MAX_COUNT));
            }
            Heartbeat heartbeat = heartbeats.get(beat.member());
            if (heartbeat != null && beat.count() > heartbeat.count && beat.count() <= MAX_COUNT) {
                heartbeat.count = beat.count();
                heartbeat.phi.recordHeartbeat(context.nowMillis());
            }
        }
    }

    /** Records that a message of this member has arrived, which ends its silence. */
    void recordSignOfLife(NodeId member) {
        Heartbeat heartbeat = heartbeats.get(member);
        if (heartbeat != null) {
            heartbeat.phi.recordSignOfLife(context.nowMillis());
        }
    }

    /** Restarts all measurements after this node was paused, since the pause is neither a silence nor an interval. */
    void restart() {
        for (Heartbeat heartbeat : heartbeats.values()) {
            heartbeat.phi = new PhiAccrual(expectedIntervalMillis);
            heartbeat.phi.recordSignOfLife(context.nowMillis());
        }
    }

    /** Returns the level of suspicion of a member; 0 if it is not tracked. */
    double phi(NodeId member) {
        Heartbeat heartbeat = heartbeats.get(member);
        return heartbeat == null ? 0 : heartbeat.phi.phi(context.nowMillis());
    }
}
