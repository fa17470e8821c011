package io.fluxgossip.protocol.link;

import io.fluxgossip.protocol.context.Alarm;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.FollowUp;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.membership.Peers;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the <i>initial sync</i>: the first comparison of all topics over a new connection. It transfers what was
 * written before the connection opened, which pushes do not.
 *
 * <p>Each peer whose connection is kept gets one; if no connection is kept, one random member does. The peers are taken
 * one after the other at random times, since many nodes may have started together. The node that opened a connection
 * begins, and the other one follows only if that has not shown them to be equal.
 *
 * <p>The other node follows after 2 s. All peers are taken within a second, or within 10 ms per member if there are
 * few.
 */
public final class InitialSync {

    /** The queued peers are spread over about this time. */
    private static final long SPAN_MILLIS = 1_000;

    /** In a small cluster they are spread over this time for each member. */
    private static final long SPAN_PER_MEMBER_MILLIS = 10;

    /** Time that a peer which opened the connection has to begin, before this node does. */
    private static final long PEER_FIRST_MILLIS = 2 * SPAN_MILLIS;

    private final CoreContext context;
    private final Peers peers;
    private final Set<PeerLink> queue = new LinkedHashSet<>();

    /** Connections that peers have opened. They join the queue when {@link #peersFirstAlarm} fires. */
    private final Set<PeerLink> peersFirst = new LinkedHashSet<>();

    private final Alarm nextPeerAlarm;
    private final Alarm peersFirstAlarm;

    /** Whether this node has begun an initial sync with any peer. */
    private boolean hasBegun;

    InitialSync(CoreContext context, Peers peers) {
        this.context = context;
        this.peers = peers;
        this.nextPeerAlarm = new Alarm(context, Timer.of(Timer.Kind.INITIAL_SYNC));
        this.peersFirstAlarm = new Alarm(context, Timer.of(Timer.Kind.PEERS_FIRST));
    }

    /** Schedules the initial sync of a kept connection, if that is open and has had none. */
    void schedule(PeerLink link) {
        if (!needsSync(link)) {
            return;
        }
        if (link.isOutgoing() || context.nowMillis() - link.openedMillis() >= PEER_FIRST_MILLIS) {
            queue.add(link);
        } else {
            peersFirst.add(link);
            peersFirstAlarm.arm(PEER_FIRST_MILLIS);
        }
    }

    private static boolean needsSync(PeerLink link) {
        return link.isUp() && !link.isInitialSyncBegun();
    }

    /** Queues the peers that were expected to begin. */
    public void onPeersFirstTimer() {
        context.defer(FollowUp.CONNECTIONS);
        peersFirstAlarm.onFired();
        queue.addAll(peersFirst);
        peersFirst.clear();
    }

    /** Cancels the initial sync with a peer whose own exchange has shown that all topics are equal. */
    public void onAllTopicsEqual(PeerLink link) {
        if (queue.remove(link) || peersFirst.remove(link)) {
            link.beginInitialSync();
        }
    }

    void remove(PeerLink link) {
        queue.remove(link);
        peersFirst.remove(link);
    }

    /** If the peer that could not be reached was the randomly chosen one, another is chosen. */
    void onUnreached(PeerLink link) {
        if (link.isInitialSyncBegun()) {
            hasBegun = false;
        }
    }

    /** Starts the timer for the next peer, if there is one. */
    void armIfNeeded(boolean isNoneKept) {
        if (!nextPeerAlarm.isArmed() && (needsRandomPeer(isNoneKept) || !queue.isEmpty())) {
            long spanMillis = Math.min(SPAN_MILLIS, SPAN_PER_MEMBER_MILLIS * peers.size());
            long meanPauseMillis = spanMillis / Math.max(1, queue.size());
            nextPeerAlarm.arm(context.random().nextLong(2 * meanPauseMillis + 1));
        }
    }

    boolean needsRandomPeer(boolean isNoneKept) {
        return !hasBegun && isNoneKept && !peers.isEmpty();
    }

    /**
     * Handles the timer: removes and returns the next link that still needs its initial sync; null if there is none.
     */
    @Nullable
    PeerLink poll(Predicate<PeerLink> isKept) {
        nextPeerAlarm.onFired();
        queue.removeIf(link -> !needsSync(link) || !isKept.test(link));
        if (queue.isEmpty()) {
            return null;
        }
        PeerLink first = queue.iterator().next();
        queue.remove(first);
        return first;
    }

    void begin(PeerLink link) {
        link.beginInitialSync();
        hasBegun = true;
    }
}
