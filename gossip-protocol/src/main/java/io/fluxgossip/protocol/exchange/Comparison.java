package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.Digest;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.topic.ExchangeSwitches;
import org.jspecify.annotations.Nullable;

/**
 * Decides what follows from a peer's digest of one topic: what is pushed, requested or streamed. It changes nothing;
 * {@link ExchangeInitiator} carries the {@link Plan} out.
 *
 * @param isInitialSync whether the topic was due. All differences are then transferred in both directions, whatever the
 *     switches say
 */
record Comparison(Replica replica, ExchangeSwitches switches, boolean isInitialSync, Self self, Peer peer) {

    /** A new peer that lacks more entries than this fetches them from one node, instead of getting pushes from all. */
    static final int MAX_ENTRIES_PUSHED_TO_NEW_PEER = 256;

    /** The situation of this node. */
    record Self(boolean isLeaving, boolean isObserver) {}

    /**
     * What is known of the peer.
     *
     * @param isSource whether this node accepts entries of other origins from it
     * @param fetchesOffers whether it fetches bulk by itself when it is offered that
     * @param leftToFetch its watermarks when it was last left to fetch the topic; null if it is not fetching
     */
    record Peer(
            boolean isSource,
            boolean fetchesOffers,
            @Nullable Digest leftToFetch) {}

    /** The next steps for one topic. */
    sealed interface Plan {}

    /** Stream the peer's whole state, since a request would have to name each origin. Pushes follow the stream. */
    record StreamAll() implements Plan {}

    /** Send this node's digest. That of a full peer stops at what it has refused; its answer names what it needs. */
    record SendOwnDigest() implements Plan {}

    /**
     * Transfer the differences.
     *
     * @param ahead the peer's watermarks of the origins in which it is behind
     * @param behind this node's watermarks of the origins in which it is behind
     * @param mayRequest whether those may be requested in this exchange
     */
    record Transfer(Push push, Digest ahead, Digest behind, boolean mayRequest) implements Plan {}

    /** What becomes of the entries that the peer lacks. */
    enum Push {
        NOTHING,
        LACKING,
        /** The peer was fetching the topic, and lacks so little that the rest is pushed. */
        REST_OF_FETCH,
        /** A new or reconnected peer fetches from one node at a time, and would get pushed entries twice. */
        LEFT_TO_PEER
    }

    boolean mayPull() {
        return (isInitialSync || switches.mayPull()) && peer.isSource;
    }

    private boolean mayPush() {
        return isInitialSync || switches.mayPush();
    }

    /**
     * Returns the plan for a digest of the peer.
     *
     * @param theirs its watermarks of the origins that this node can identify
     * @param originCount the number of all its origins
     * @param isPeerFull whether the peer has refused entries of the topic
     */
    Plan plan(Digest theirs, int originCount, boolean isPeerFull) {
        if (mayPull() && !self.isLeaving && isLargeAndUnknown(theirs, originCount)) {
            return new StreamAll();
        }
        Digest ahead = replica.originsAhead(theirs);
        if (isPeerFull && mayPull() && mayPush() && !ahead.isEmpty()) {
            return new SendOwnDigest();
        }
        // A full peer from which this node accepts nothing requests what it needs in its own exchanges.
        Push push = isPeerFull && !peer.isSource && switches.mayPull() ? Push.NOTHING : pushOf(originCount, ahead);
        return new Transfer(push, ahead, replica.originsBehind(theirs), mayPull());
    }

    private boolean isLargeAndUnknown(Digest theirs, int originCount) {
        return originCount > SketchOffers.MAX_DIGEST_ORIGINS
                && theirs.watermarks().keySet().stream().noneMatch(origin -> replica.knownUpTo(origin) > 0);
    }

    private Push pushOf(int originCount, Digest ahead) {
        if (!mayPush()) {
            return Push.NOTHING;
        }
        boolean goesOnFetching = peer.leftToFetch != null && switches.mayPull() && !peer.fetchesOffers;
        if (!isInitialSync && originCount > 0 && !goesOnFetching) {
            return Push.LACKING;
        }
        if (!replica.deltaBuilder().hasEntriesAfter(ahead, MAX_ENTRIES_PUSHED_TO_NEW_PEER)) {
            return Push.REST_OF_FETCH;
        }
        boolean hasPeerStalled = ahead.equals(peer.leftToFetch);
        boolean mayEndSoon = self.isLeaving || self.isObserver;
        return hasPeerStalled || mayEndSoon ? Push.LACKING : Push.LEFT_TO_PEER;
    }
}
