package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.protocol.membership.QuorumMembers;
import io.fluxgossip.protocol.message.TopicState;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;

/** The {@link CatchUp} in which this node receives what its peers held after the start, for {@link Readiness}. */
final class InboundCatchUp extends CatchUp {

    private static final long RETRY_MILLIS_IN_TRANSFER = 15_000;

    /** When {@link #askWhetherReady} may ask again; 0 until it has been called. */
    private long askReadyMillis;

    InboundCatchUp(Wait wait, TopicWaits waits, QuorumMembers quorumMembers, WriteTransfer transfer, Poll keys) {
        super(wait, waits, quorumMembers, transfer, keys);
    }

    @Override
    void advance(List<NodeId> required, boolean mayAsk) {
        super.advance(required, mayAsk);
        if (mayAsk) {
            waits.awaitChange(wait.wake);
        }
    }

    /** Returns whether this node holds what a peer held when the topic was in this state there. */
    boolean hasCopied(NodeId peer, TopicState peerState) {
        PeerState state = stateOf(peer);
        return isDone(peer) && topic.holders().holds(peer) && state != null && state.peerState() == peerState;
    }

    /**
     * Asks peers once a second, beginning a second after they have been compared. One whose state has changed may have
     * fetched entries, so it is compared again.
     */
    void askWhetherReady(List<NodeId> holders) {
        if (askReadyMillis == 0) {
            askReadyMillis = wait.now() + RETRY_MILLIS;
        } else if (wait.now() >= askReadyMillis) {
            askReadyMillis = wait.now() + RETRY_MILLIS;
            holders.forEach(holder -> transfer.compare(holder, topic));
        }
        wait.wakeAt(askReadyMillis);
    }

    @Override
    void onPeerState(NodeId peer, PeerState state) {
        PeerState earlier = stateOf(peer);
        if (askReadyMillis > 0
                && earlier != null
                && state.peerState() != TopicState.FETCHING
                && state.peerState() != earlier.peerState()) {
            forget(peer);
        }
        super.onPeerState(peer, state);
    }

    /** A member that may only read can hold writes that no other has, but this node accepts none from it. */
    @Override
    boolean isLeftOut(NodeId peer) {
        return !topic.mayWrite(peer) || topic.hasEventsAt(peer);
    }

    /** Only a fingerprint shows that this node has refused entries. */
    @Override
    boolean isConclusive(PeerState state) {
        return state.askedMillis() >= startMillis
                && (state.comparedFingerprint() != null || !replica.hasRefusedWrites());
    }

    /** Under a backlog the latest digest is never covered, so it only lowers the first one. */
    @Override
    boolean isCovered(NodeId peer, PeerState state) {
        if (state.showsNoDifference()) {
            return true;
        }
        if (mayHoldDeletedValues(peer, state)) {
            return false;
        }
        Digest latest = Objects.requireNonNull(state.digest());
        Digest first = firstDigestOf(peer).orElse(latest);
        return replica.originsNotMerged(latest)
                .where((origin, known) -> known < first.watermark(origin))
                .isEmpty();
    }

    /** Returns whether restored values await a repair. None takes place while one of the nodes has refused entries. */
    private boolean mayHoldDeletedValues(NodeId peer, PeerState state) {
        return topic.restoredValues().needRepairWith(peer)
                && state.occupancy() == null
                && !replica.hasRefusedWrites()
                && !topic.holders().observers().contains(peer)
                && !state.isProvenBy(replica);
    }

    @Override
    void onTransferred(NodeId peer, PeerState state) {
        transfer.onCaughtUpWith(peer, topic, state.peerState() == TopicState.READY);
    }

    /** Expired events are not waited for, and neither are refused entries that this node may do without. */
    @Override
    boolean needsComparison(PeerState state) {
        return !replica.holdsEvents()
                && !replica.hasRefusedWrites()
                && (!isLatestCovered(state)
                        || !state.isProvenBy(replica)
                        || topic.droppedValues().areDue());
    }

    private boolean isLatestCovered(PeerState state) {
        return state.showsNoDifference()
                || replica.originsNotMerged(Objects.requireNonNull(state.digest()))
                        .isEmpty();
    }

    @Override
    boolean exceedsLimits(PeerState state) {
        return !topic.config().isPartial() && state.exceedsLimitsOf(replica);
    }

    @Override
    boolean isFinal(Receipt receipt) {
        return receipt == Receipt.HELD || receipt.isRefusal();
    }

    @Override
    long pauseMillis(int earlierAnswers) {
        return RETRY_MILLIS;
    }

    /** A peer is still asked now and then, since what is arriving may not be what it holds. */
    @Override
    boolean isAdvancingAnyway(PeerState state) {
        return transfer.isReceiving(topic) && wait.now() - state.askedMillis() < RETRY_MILLIS_IN_TRANSFER;
    }

    /** Returns when a present peer was last asked whose digest is still not covered; empty if there is none. */
    OptionalLong lastSeenBehindMillis() {
        return behind().filter(peer -> quorumMembers.present().contains(peer.getKey()))
                .mapToLong(peer -> peer.getValue().askedMillis())
                .max();
    }

    /** Returns the peers that hold more than the limits of this node allow. */
    List<NodeId> tooLarge() {
        return behind().filter(peer -> exceedsLimits(peer.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }
}
