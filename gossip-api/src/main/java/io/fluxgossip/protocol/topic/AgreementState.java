package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.Hashing;
import io.fluxgossip.model.NodeId;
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
 * The members that are known to hold exactly the state that this node holds of a topic. Starts again with each change
 * of the state or of the members.
 *
 * <p>Invariant: each of these members held the state with the hash {@code state}, and since then holds that or newer
 * values, or has closed the topic.
 */
public final class AgreementState {

    /** Number of intervals for which the interest of another node is remembered. */
    private static final int INTEREST_INTERVALS = 8;

    private final CoreContext context;
    private final Peers peers;
    private final Replica replica;
    private final LongSupplier intervalMillis;

    /** The hash of the state on which members are compared. */
    private long state;

    /** The hash of the members, whose order gives {@link #places} its meaning. */
    private long view;

    /** When this node reached that state. */
    private long sinceMillis;

    /** Places in the ascending order of all members, this node among them. */
    private final BitSet places = new BitSet();

    /** The number of further hops for which the interest of another node's subscriber is passed on. */
    private int interest;

    private long interestUntilMillis;

    /** The place after that of the member that was asked last. */
    private int next;

    /** Peers that were asked since the state changed. */
    private int asked;

    private boolean watched;
    private boolean armed;

    /** The last result that was reported, so that an equal one is not reported again. */
    private Effect.@Nullable Agreed told;

    private Runnable interestListener = () -> {};

    AgreementState(CoreContext context, Peers peers, Replica replica, LongSupplier intervalMillis) {
        this.context = context;
        this.peers = peers;
        this.intervalMillis = intervalMillis;
        this.replica = replica;
    }

    /** From here on the listener runs when a node begins to ask for agreement. */
    void tellInterest(Runnable listener) {
        interestListener = listener;
    }

    /**
     * Sets whether this node has a subscriber of the agreement. The next result is reported even if it is unchanged.
     */
    public void watch(boolean wanted) {
        watched = wanted;
        told = null;
        interestListener.run();
    }

    /** Whether this node has a subscriber of the agreement. */
    public boolean isWatched() {
        return watched;
    }

    /** Whether a {@link Timer.AgreementRequest} is under way. */
    public boolean isArmed() {
        return armed;
    }

    public void noteArmed() {
        armed = true;
    }

    public void noteFired() {
        armed = false;
    }

    private void refresh() {
        long now = held();
        boolean begun = !places.isEmpty();
        if (!begun || now != state || view != peers.hash()) {
            sinceMillis = !begun || now != state ? context.nowMillis() : sinceMillis;
            told = now != state ? null : told;
            state = now;
            view = peers.hash();
            asked = 0;
            places.clear();
            places.set(ownPlace());
        }
    }

    /** The hash of what is held: deletes count as soon as they are known. */
    public long held() {
        return Hashing.hash(
                replica.fingerprint().digest(), replica.fingerprint().state());
    }

    private int ownPlace() {
        return -Collections.binarySearch(peers.all(), context.self()) - 1;
    }

    private int members() {
        return peers.size() + 1;
    }

    private int placeOf(NodeId peer) {
        int place = Collections.binarySearch(peers.all(), peer);
        return place < ownPlace() ? place : place + 1;
    }

    private NodeId at(int place) {
        int own = ownPlace();
        return place < own ? peers.get(place) : peers.get(place - 1);
    }

    public boolean isAgreed() {
        refresh();
        return places.cardinality() == members();
    }

    /** Whether this node or another member has a subscriber of the agreement. */
    public boolean isAskedFor() {
        return watched || (interest > 0 && context.nowMillis() <= interestUntilMillis);
    }

    /** Returns the members that hold this state, for a message to a peer; empty if no member has a subscriber. */
    public AgreementView toSend() {
        if (!isAskedFor()) {
            return AgreementView.NONE;
        }
        int passedOn = watched ? AgreementView.MAX_INTEREST : interest;
        return isAgreed() ? AgreementView.all(view, passedOn) : AgreementView.some(view, passedOn, places);
    }

    /**
     * Notes the state that a peer has reported. It is ignored while no member has a subscriber.
     *
     * @param theirs the members that hold that state, as far as the peer knows
     */
    public void noteHolders(NodeId peer, long theirState, AgreementView theirs) {
        passOn(theirs.interest() - 1);
        if (!isAskedFor()) {
            return;
        }
        refresh();
        if (theirState != state) {
            return;
        }
        if (peers.contains(peer)) {
            places.set(placeOf(peer));
        }
        if (theirs.view() == view && theirs.all()) {
            places.set(0, members());
        } else if (theirs.view() == view) {
            places.or(theirs.bits().get(0, members()));
        }
    }

    /** A peer has closed the topic, and holds nothing any more. */
    void closedAt(NodeId peer) {
        refresh();
        if (peers.contains(peer)) {
            places.clear(placeOf(peer));
        }
    }

    /** A node asks for agreement: this is passed on for a while, so that it reaches all members. */
    private void passOn(int times) {
        if (times > 0 && (times >= interest || context.nowMillis() > interestUntilMillis)) {
            interest = times;
            interestUntilMillis = context.nowMillis() + INTEREST_INTERVALS * intervalMillis.getAsLong();
            interestListener.run();
        }
    }

    /** Returns the agreement if it has changed since the last call; null otherwise. */
    public Effect.@Nullable Agreed news(String topic) {
        refresh();
        Effect.Agreed now = new Effect.Agreed(topic, members(), places.cardinality(), sinceMillis);
        if (now.equals(told)) {
            return null;
        }
        told = now;
        return now;
    }

    /** Returns the time since the state last changed. */
    public long quietMillis() {
        refresh();
        return context.nowMillis() - sinceMillis;
    }

    /** Whether there have been as many requests since the last change as there are peers. */
    public boolean isAllAsked() {
        return asked >= peers.size();
    }

    /** Returns the members that are not known to hold the state, beginning after the one that was asked last. */
    public List<NodeId> missing() {
        refresh();
        List<NodeId> missing = new ArrayList<>();
        for (int i = 0; i < members(); i++) {
            int place = (next + i) % members();
            if (!places.get(place)) {
                missing.add(at(place));
            }
        }
        return missing;
    }

    /** Notes that this peer is asked for its state. */
    public void asks(NodeId peer) {
        next = placeOf(peer) + 1;
        asked++;
    }
}
