package io.fluxgossip.protocol.membership;

import io.fluxgossip.model.Detection;
import io.fluxgossip.model.LiveView;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.message.PiggybackedUpdates;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The members of the cluster. Exchanges and their answers distribute changes, and every message shows that its sender
 * is up.
 *
 * <p>It follows SWIM with Lifeguard, with two differences. A node that is only known from reports becomes a member when
 * it says hello itself. And peers whose tables differ send each other parts of the whole table, so that no change is
 * lost.
 */
public final class Membership {

    private final CoreContext context;
    private final Peers peers;
    private final Detection detection;
    private final MemberMessenger messenger;
    private final MemberTable table;
    private final LocalHealth health = new LocalHealth();
    private final LocalMember local;
    private final MemberChanges changes;
    private final HeartbeatDetector heartbeats;
    private final Suspicions suspicions;
    private final ProbeDetector probes;
    private final MemberGossip gossip;
    private final MemberRounds rounds;

    public Membership(
            CoreContext context, Peers peers, KnownNodes nodes, PeerSelection selection, MemberMessenger messenger) {
        this.context = context;
        this.peers = peers;
        this.detection = context.config().detection();
        this.messenger = messenger;
        table = nodes.table();
        MemberUpdates updates = new MemberUpdates(context, table);
        local = new LocalMember(updates);
        heartbeats = new HeartbeatDetector(context, detection.interval().toMillis());
        changes = new MemberChanges(context, table, updates, heartbeats);
        suspicions = new Suspicions(context, table, changes);
        probes = new ProbeDetector(context, peers, table, suspicions, health, messenger);
        gossip = new MemberGossip(
                context, peers.absences(), local, nodes, updates, changes, heartbeats, health, messenger);
        rounds = new MemberRounds(context, table, selection, probes, heartbeats, suspicions, health, messenger);
    }

    // This node

    /** This node's own state, null before it joins; safe from any thread. */
    @Nullable
    public MemberState memberState() {
        return local.memberState();
    }

    public void join(MemberState self) {
        local.join(self);
        rounds.start();
    }

    /** This node can be reached at another address from here on. */
    public void move(String address) {
        local.move(address);
    }

    /** This node's own state has changed. */
    public void tag(Map<String, String> tags) {
        local.tag(tags);
    }

    /** This node has found a cluster, or begun one. */
    public void joined() {
        local.joined();
    }

    /** Another node that is up with this node's name; null if there is none. */
    public @Nullable MemberState namesake() {
        return gossip.namesake();
    }

    /** How many members others know and this node does not; 1 or more before any has counted them. */
    public int unknownMembers() {
        return table.unknown();
    }

    /** From here on peers are sent all that they lack. */
    public void beginToLeave() {
        local.beginToLeave();
    }

    /** From here on this node is gone for the others. */
    public void leave() {
        if (local.leave()) {
            for (int i = 0; i < detection.indirect() && !peers.isEmpty(); i++) {
                messenger.contact(peers.get(context.chance().nextInt(peers.size())));
            }
        }
    }

    /** Whether this node leaves: nobody can fetch from it later. */
    public boolean isLeaving() {
        return local.isLeaving();
    }

    /** Lifeguard's local health multiplier, 0 to 8. */
    public int localHealth() {
        return health.multiplier();
    }

    // Others

    /** All member states, this node's own among them. */
    public NavigableMap<String, MemberState> memberStates() {
        NavigableMap<String, MemberState> all = new TreeMap<>();
        table.byName().forEach((name, known) -> all.put(name, known.memberState()));
        MemberState self = local.memberState();
        if (self != null) {
            all.put(self.member().name(), self);
        }
        return all;
    }

    /**
     * At the end of an input: those who are there are the peers from here on; returns whether others are than before.
     */
    public boolean settle() {
        if (!changes.takeViewChanged()) {
            return false;
        }
        List<NodeId> all = table.presentIds();
        all.add(-1 - Collections.binarySearch(all, context.self()), context.self());
        LiveView view = new LiveView(all);
        if (view.peersOf(context.self()).equals(peers.all())) {
            return false;
        }
        peers.set(view, context.nowMillis());
        return true;
    }

    // What is said of members

    /** Updates that travel to a peer with an exchange, or with the answer to one. */
    public PiggybackedUpdates memberUpdates(NodeId peer) {
        return gossip.updatesFor(peer);
    }

    /** Takes in what a peer says of members. */
    public void merge(NodeId peer, PiggybackedUpdates memberUpdates) {
        gossip.receive(peer, memberUpdates);
    }

    /** A peer has introduced itself, and becomes a member if it is none; returns whether it was unknown. */
    public boolean greeted(MemberState said) {
        return gossip.greet(said);
    }

    /** Sets how long the address of a member must refuse connections before the member has failed. */
    public void failAfterRefusing(Duration time) {
        probes.failAfterRefusing(time.toMillis());
    }

    // Signs of life

    /** Something came from this member itself. */
    public void heardFrom(NodeId peer) {
        probes.alive(peer);
        heartbeats.sign(peer);
        gossip.noteReached(peer);
    }

    /** A peer is asked something. */
    public void asked(NodeId peer) {
        probes.asked(peer, local.hasJoined());
    }

    /** A peer has answered an exchange: it has read what this node says of itself. */
    public void toldOurselves(NodeId peer) {
        gossip.noteRead(peer);
    }

    /** A peer has answered an exchange: this node is not slow. */
    public void answered() {
        health.improve();
    }

    /** A peer could not be connected. */
    public void unreachable(NodeId peer) {
        notReached(peer);
        if (local.hasJoined()) {
            probes.unreachable(peer);
        }
    }

    private void notReached(NodeId peer) {
        if (gossip.awaitWitness(peer)) {
            probes.probeThroughOthers(peer);
        }
    }

    /** Nothing listens at the address of a peer. */
    public void refused(NodeId peer) {
        notReached(peer);
        if (local.hasJoined()) {
            probes.refused(peer);
        }
    }

    /**
     * Another node answers at the address of this peer. If the peer had failed it is gone for good, and is not tried
     * any more.
     */
    public void addressTaken(NodeId peer) {
        if (rounds.forget(peer)) {
            gossip.forgetPending(peer);
        } else {
            unreachable(peer);
        }
    }

    /** Messages to a peer will not be sent, since it was not reached. */
    public void gone(NodeId peer) {
        gossip.forgetPending(peer);
        probes.forget(peer);
    }

    /** Somebody wants to know whether a member answers. */
    public void probe(NodeId asking, NodeId target) {
        if (local.hasJoined()) {
            probes.probeFor(asking, target);
        }
    }

    /** A peer has just got an answer from a member. */
    public void noteIndirectAck(NodeId peer, NodeId target) {
        gossip.noteWitnessed(target);
        probes.acknowledged(target, peer);
    }

    // Timers

    /** Once an interval. */
    public void tick() {
        if (local.hasJoined()) {
            rounds.begin();
        }
    }

    /** A peer was to answer by now. */
    public void late(NodeId peer, long number) {
        probes.timeout(peer, number, rounds.isAfterPause());
    }

    /** Time to look at those who are suspected. */
    public void suspicion() {
        suspicions.review(probes::probeLast);
    }
}
