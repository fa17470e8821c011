package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.internal.Hashing;
import io.fluxgossip.protocol.context.Alarm;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.membership.Peers;
import io.fluxgossip.protocol.message.AgreementView;
import io.fluxgossip.protocol.store.Replica;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the agreement on one topic: which members are known to hold exactly the state that this node holds. These
 * <i>holders</i> start as this node alone after each change of the state or of the members. A peer is added when an
 * exchange shows that it has the same state hash. The holders that the peer knows are added too, if both nodes see the
 * same members; they travel as one bit per member, in ascending order of the members.
 *
 * <p>Nodes exchange this only while some member has a subscriber of the agreement. That member announces its
 * <i>interest</i> in its exchanges with a hop count, and other nodes forward it with one hop less, for
 * {@value #INTEREST_INTERVALS} intervals.
 *
 * <p>Invariant: each holder has held the state with the hash {@code stateHash}, and since then holds that or newer
 * values, or has closed the topic.
 */
public final class AgreementState {

    /** Number of intervals for which the interest of another node is remembered. */
    private static final int INTEREST_INTERVALS = 8;

    private final CoreContext context;
    private final Peers peers;
    private final Replica replica;
    private final LongSupplier intervalMillis;

    /** The hash of the state to which {@link #holders} applies. */
    private long stateHash;

    /** The hash of the members, whose order gives the bits of {@link #holders} their meaning. */
    private long membersHash;

    /** When the current state was first observed here. */
    private long sinceMillis;

    /** One bit per member, including this node, in ascending order of the members; empty before the first use. */
    private final BitSet holders = new BitSet();

    /** The hop count with which this node forwards the interest of another member; 0 if it has received none. */
    private int interestHops;

    private long interestUntilMillis;

    /** The index after that of the member that was queried last. */
    private int nextQueryIndex;

    /** Number of queries to peers since the state or the members changed. */
    private int queryCount;

    private boolean isSubscribed;
    private final Alarm alarm;

    /** The result that was reported last; null if the next one must be reported even if it is equal. */
    private Effect.@Nullable Agreed lastReported;

    private Runnable interestListener = () -> {};

    AgreementState(CoreContext context, String topic, Peers peers, Replica replica, LongSupplier intervalMillis) {
        this.context = context;
        this.peers = peers;
        this.intervalMillis = intervalMillis;
        this.replica = replica;
        this.alarm = new Alarm(context, Timer.of(Timer.Kind.AGREEMENT_REQUEST, topic));
    }

    /** Sets the listener that runs when the local subscription changes, or the interest of another member arrives. */
    void setInterestListener(Runnable listener) {
        interestListener = listener;
    }

    /**
     * Sets whether this node has a subscriber of the agreement. The next result is reported even if it is unchanged.
     */
    public void setSubscribed(boolean subscribed) {
        isSubscribed = subscribed;
        lastReported = null;
        interestListener.run();
    }

    /** Whether this node has a subscriber of the agreement. */
    public boolean hasLocalSubscriber() {
        return isSubscribed;
    }

    /** Returns the timer for the next request to a member. */
    public Alarm alarm() {
        return alarm;
    }

    /** Resets the holders to this node alone, if the state or the members have changed since the last call. */
    private void resetIfChanged() {
        long currentHash = currentStateHash();
        boolean isFirstUse = holders.isEmpty();
        boolean hasStateChanged = currentHash != stateHash;
        if (isFirstUse || hasStateChanged || membersHash != peers.hash()) {
            if (isFirstUse || hasStateChanged) {
                sinceMillis = context.nowMillis();
            }
            if (hasStateChanged) {
                lastReported = null;
            }
            stateHash = currentHash;
            membersHash = peers.hash();
            queryCount = 0;
            holders.clear();
            holders.set(ownIndex());
        }
    }

    /** Returns the hash by which members compare their states. It covers the watermarks and all writes, deletes too. */
    public long currentStateHash() {
        return Hashing.hash(
                replica.fingerprint().digest(), replica.fingerprint().state());
    }

    /** Returns the index of this node among all members, which is its insertion point in the sorted peers. */
    private int ownIndex() {
        return -Collections.binarySearch(peers.all(), context.self()) - 1;
    }

    private int memberCount() {
        return peers.size() + 1;
    }

    private int indexOf(NodeId peer) {
        int index = Collections.binarySearch(peers.all(), peer);
        return index < ownIndex() ? index : index + 1;
    }

    private NodeId peerAt(int index) {
        int ownIndex = ownIndex();
        return index < ownIndex ? peers.get(index) : peers.get(index - 1);
    }

    /** Whether all members are known to hold this node's state. */
    public boolean isAgreed() {
        resetIfChanged();
        return holders.cardinality() == memberCount();
    }

    /** Whether this node or another member has a subscriber of the agreement. */
    public boolean hasAnySubscriber() {
        return isSubscribed || (interestHops > 0 && context.nowMillis() <= interestUntilMillis);
    }

    /** Returns the holders and the interest for a message to a peer; {@code NONE} if no member has a subscriber. */
    public AgreementView viewToSend() {
        if (!hasAnySubscriber()) {
            return AgreementView.NONE;
        }
        int hops = isSubscribed ? AgreementView.MAX_INTEREST : interestHops;
        return isAgreed() ? AgreementView.all(membersHash, hops) : AgreementView.some(membersHash, hops, holders);
    }

    /**
     * Processes the state that a peer has reported: adopts its interest, and adds holders if the state equals this
     * node's. No holders are added while no member has a subscriber.
     *
     * @param peerView the members that hold the peer's state, as far as the peer knows
     */
    public void onPeerState(NodeId peer, long peerStateHash, AgreementView peerView) {
        adoptInterest(peerView.interest() - 1);
        if (!hasAnySubscriber()) {
            return;
        }
        resetIfChanged();
        if (peerStateHash != stateHash) {
            return;
        }
        if (peers.contains(peer)) {
            holders.set(indexOf(peer));
        }
        if (peerView.view() == membersHash && peerView.all()) {
            holders.set(0, memberCount());
        } else if (peerView.view() == membersHash) {
            holders.or(peerView.bits().get(0, memberCount()));
        }
    }

    /** Removes a peer that has closed the topic from the holders. */
    void onClosedAtPeer(NodeId peer) {
        resetIfChanged();
        if (peers.contains(peer)) {
            holders.clear(indexOf(peer));
        }
    }

    /** Starts or renews the forwarding of another member's interest, unless a higher hop count is still valid. */
    private void adoptInterest(int hops) {
        boolean hasInterestExpired = context.nowMillis() > interestUntilMillis;
        if (hops > 0 && (hops >= interestHops || hasInterestExpired)) {
            interestHops = hops;
            interestUntilMillis = context.nowMillis() + INTEREST_INTERVALS * intervalMillis.getAsLong();
            interestListener.run();
        }
    }

    /** Returns the agreement if it has changed since the last call; null otherwise. */
    public Effect.@Nullable Agreed pollChange(String topic) {
        resetIfChanged();
        Effect.Agreed current = new Effect.Agreed(topic, memberCount(), holders.cardinality(), sinceMillis);
        if (current.equals(lastReported)) {
            return null;
        }
        lastReported = current;
        return current;
    }

    /** Returns the time since the state last changed. */
    public long quietMillis() {
        resetIfChanged();
        return context.nowMillis() - sinceMillis;
    }

    /** Whether there have been as many queries since the last change as there are peers. */
    public boolean hasQueriedAllPeers() {
        return queryCount >= peers.size();
    }

    /** Returns the peers that are not known to hold the state, beginning after the one that was queried last. */
    public List<NodeId> unconfirmedPeers() {
        resetIfChanged();
        List<NodeId> unconfirmed = new ArrayList<>();
        for (int i = 0; i < memberCount(); i++) {
            int index = (nextQueryIndex + i) % memberCount();
            if (!holders.get(index)) {
                unconfirmed.add(peerAt(index));
            }
        }
        return unconfirmed;
    }

    /** Records that this node has sent a peer a request to compare their states. */
    public void recordQuery(NodeId peer) {
        nextQueryIndex = indexOf(peer) + 1;
        queryCount++;
    }
}
