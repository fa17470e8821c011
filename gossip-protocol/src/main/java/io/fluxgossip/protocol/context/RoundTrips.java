package io.fluxgossip.protocol.context;

import io.fluxgossip.model.NodeId;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * How long members take to answer this node, and when an answer is therefore late. The times of a member outlast its
 * connections, since a large cluster keeps few of them open.
 *
 * <p>The estimate over all peers follows the load of this node and the jitter of its network. A distant member among
 * near ones is lost in it, so each member also has the time of its own last answer.
 */
public final class RoundTrips {

    private static final long MIN_TIMEOUT_MILLIS = 100;

    /** The timeout until a round trip has been measured. */
    private static final long FIRST_TIMEOUT_MILLIS = 500;

    /** Longest timeout that one answer of a member can cause, since it may have waited for a pause or a transfer. */
    private static final long MAX_MEMBER_TIMEOUT_MILLIS = 2_000;

    /** The longest round trip that the manual supports. */
    private static final long MAX_DISTANCE_MILLIS = 600;

    private static final long UNKNOWN = Long.MAX_VALUE;

    private final RttEstimator ofAllPeers = new RttEstimator(MIN_TIMEOUT_MILLIS, FIRST_TIMEOUT_MILLIS);
    private final Map<NodeId, Times> byMember = new HashMap<>();

    private static final class Times {
        long lastMillis;
        long shortestMillis = UNKNOWN;
        long lastRelayedMillis = UNKNOWN;

        /** The shorter of the last two times through a relay: one alone may include a dial, or a lost request. */
        long relayedMillis;
    }

    /**
     * Records the time that a peer has taken to answer an exchange.
     *
     * @param mayHaveEntries whether the answer may have spent time on the line because of its size
     */
    public void onExchangeAnswered(NodeId peer, long millis, boolean mayHaveEntries) {
        ofAllPeers.addSample(millis);
        Times times = byMember.computeIfAbsent(peer, first -> new Times());
        times.lastMillis = millis;
        if (!mayHaveEntries) {
            times.shortestMillis = Math.min(times.shortestMillis, millis);
        }
    }

    /** Records the time from a question until the first answer of a member through a relay. */
    public void onRelayedAnswer(NodeId member, long millis) {
        Times times = byMember.computeIfAbsent(member, first -> new Times());
        times.relayedMillis = Math.min(times.lastRelayedMillis, millis);
        times.lastRelayedMillis = millis;
    }

    /** Returns the time after which an answer of an average peer is probably lost. */
    public long timeoutMillis() {
        return ofAllPeers.timeoutMillis();
    }

    /** Returns the time after which an answer of this peer is probably lost, unless bytes are arriving. */
    public long timeoutMillis(NodeId peer) {
        return timeoutAfter(lastMillis(peer));
    }

    /**
     * Returns the time after which the answer to a question about receipts is probably lost. It counts only what
     * distance can explain: on a full line, a slow exchange says little about the next question.
     */
    public long questionTimeoutMillis(NodeId member, boolean isRelayed) {
        Times times = byMember.get(member);
        long directMillis = Math.min(MAX_DISTANCE_MILLIS, lastMillis(member));
        long relayedMillis = isRelayed && times != null ? Math.min(2 * MAX_DISTANCE_MILLIS, times.relayedMillis) : 0;
        return timeoutAfter(Math.max(directMillis, relayedMillis));
    }

    private long timeoutAfter(long roundTripMillis) {
        return Math.max(timeoutMillis(), Math.min(MAX_MEMBER_TIMEOUT_MILLIS, roundTripMillis * 3 / 2));
    }

    /** Returns the round trip of the last exchange that a peer has answered; 0 if there was none. */
    public long lastMillis(NodeId peer) {
        Times times = byMember.get(peer);
        return times == null ? 0 : times.lastMillis;
    }

    /** Returns the round trip to the farthest member, up to the longest that is supported. It visits all members. */
    public long farthestMillis() {
        long longestMillis = byMember.values().stream()
                .mapToLong(times -> times.lastMillis)
                .max()
                .orElse(0);
        return Math.min(MAX_DISTANCE_MILLIS, longestMillis);
    }

    /** Returns how much longer a peer's last answer has taken than its quickest one without entries, if it had one. */
    public long transferMillis(NodeId peer) {
        Times times = byMember.get(peer);
        return times == null || times.shortestMillis == UNKNOWN
                ? lastMillis(peer)
                : times.lastMillis - times.shortestMillis;
    }

    /** Drops the times of all other nodes. */
    public void retain(Predicate<NodeId> isMember) {
        byMember.keySet().removeIf(isMember.negate());
    }
}
