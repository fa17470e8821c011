package io.fluxgossip.protocol.membership;

import io.fluxgossip.model.Detection;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.internal.LiveView;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Role;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.message.PiggybackedUpdates;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The entry point of the core to membership and failure detection. The core passes it messages, connection
 * failures and timers, and it keeps {@link Peers} equal to the <i>present</i> members: those that are alive or
 * suspected. Exchanges and their answers distribute member states, and every message shows that its sender is up.
 *
 * <p>It follows SWIM with Lifeguard, with two differences. A node that is only known from reports becomes a
 * member when a message of its own arrives. And peers whose tables differ send each other parts of the whole
 * table, so that no change is lost.
 *
 * <p>The work is done by its parts: {@link LocalMember} holds this node's state and {@link MemberTable} those of
 * the others, {@link MemberGossip} sends and merges them, {@link ProbeDetector} or {@link HeartbeatDetector}
 * notices silence, {@link Suspicions} declares members suspected and failed, and {@link MemberRounds} does the
 * periodic work.
 */
public final class Membership {

    private final CoreContext context;
    private final Peers peers;
    private final Detection detection;
    private final MemberMessenger messenger;
    private final MemberTable table;
    private final LocalHealth health;
    private final LocalMember local;
    private final MemberChanges changes;
    private final HeartbeatDetector heartbeats;
    private final Suspicions suspicions;
    private final ProbeDetector probes;
    private final MemberGossip gossip;
    private final MemberRounds rounds;
    private final QuorumMembers quorumMembers;

    public Membership(
            CoreContext context, Peers peers, KnownNodes nodes, PeerSelection selection, MemberMessenger messenger) {
        this.context = context;
        this.peers = peers;
        this.detection = context.config().detection();
        this.messenger = messenger;
        table = nodes.table();
        health = new LocalHealth(context);
        MemberUpdates updates = new MemberUpdates(context, table);
        local = new LocalMember(updates);
        quorumMembers = new QuorumMembers(context, nodes, local, peers, selection);
        heartbeats = new HeartbeatDetector(context, detection.interval().toMillis());
        changes = new MemberChanges(context, table, updates, heartbeats);
        suspicions = new Suspicions(context, table, changes);
        peers.setLeaveLookup(this::leaveOf);
        probes = new ProbeDetector(
                context,
                new IndirectProbers(context, peers.withoutObservers(), nodes.table(), selection, messenger),
                table,
                suspicions,
                health,
                messenger);
        gossip = new MemberGossip(
                context,
                peers.absences(),
                local,
                quorumMembers.discovery(),
                nodes,
                updates,
                changes,
                heartbeats,
                health,
                messenger);
        rounds = new MemberRounds(context, table, selection, probes, heartbeats, suspicions, health, messenger);
    }

    // This node

    /** Returns this node's own state; null before {@link #join}. May be called from any thread. */
    @Nullable
    public MemberState memberState() {
        return local.memberState();
    }

    /** Publishes the first state of this node, and starts the periodic rounds. */
    public void join(MemberState self) {
        local.join(self);
        quorumMembers.discovery().setFirst(!self.isJoining());
        quorumMembers.discovery().recordDiscovery();
        rounds.start();
    }

    /** Publishes a new address of this node. */
    public void setAddress(String address) {
        local.setAddress(address);
    }

    /** Publishes new tags of this node. */
    public void setTags(Map<String, String> tags) {
        local.setTags(tags);
    }

    /** Whether a node is an observer, also if it is not present. */
    public boolean isObserver(NodeId node) {
        return table.isObserver(node);
    }

    public Role roleOf(NodeId node) {
        return isObserver(node) ? Role.OBSERVER : Role.MEMBER;
    }

    /** Publishes that this node has found a cluster, or else that it is the first of its own. */
    public void markJoined(boolean isFirst) {
        local.markJoined();
        quorumMembers.discovery().recordDiscovery();
        table.markChanged();
        if (isFirst) {
            quorumMembers.discovery().setFirst(true);
        }
    }

    /** Returns the state of another node that is up and has this node's name; null if none is known. */
    public @Nullable MemberState namesake() {
        return gossip.namesake();
    }

    public QuorumMembers quorumMembers() {
        return quorumMembers;
    }

    /** Marks this node as leaving, and publishes that if it belongs to a cluster. */
    public void beginToLeave() {
        local.beginToLeave();
    }

    /** Publishes that this node has left, and contacts a few random peers so that they spread the news. */
    public void leave(boolean isHandedOver) {
        if (local.leave(isHandedOver)) {
            for (int i = 0; i < detection.indirect() && !peers.isEmpty(); i++) {
                messenger.contact(peers.get(context.random().nextInt(peers.size())));
            }
        }
    }

    /**
     * Whether this node has begun to leave. Peers are then sent all that they lack, since they cannot fetch it later.
     */
    public boolean isLeaving() {
        return local.isLeaving();
    }

    /**
     * Returns the {@linkplain LocalHealth local health multiplier}: 0 for a healthy node, up to 8 for a slow one.
     */
    public int localHealth() {
        return health.multiplier();
    }

    // Other members

    /** Returns a copy of all member states by node name, including this node's own and those of absent members. */
    public NavigableMap<String, MemberState> memberStates() {
        NavigableMap<String, MemberState> all = new TreeMap<>();
        table.byName().forEach((name, row) -> all.put(name, row.memberState()));
        MemberState self = local.memberState();
        if (self != null) {
            all.put(self.member().name(), self);
        }
        return all;
    }

    private Optional<MemberState> leaveOf(NodeId node) {
        return Optional.ofNullable(table.get(node))
                .map(MemberTable.Row::memberState)
                .filter(state -> state.state() == MemberStatus.LEFT);
    }

    /** Sets {@link Peers} to the present members, at the end of an input. Returns whether they have changed. */
    public boolean updatePeers() {
        if (!changes.takePresenceChanged()) {
            return false;
        }
        List<NodeId> all = table.presentIds();
        int ownIndex = -1 - Collections.binarySearch(all, context.self());
        all.add(ownIndex, context.self());
        LiveView view = new LiveView(all);
        if (view.peersOf(context.self()).equals(peers.all())) {
            return false;
        }
        peers.set(view, context.nowMillis());
        peers.setObservers(Set.copyOf(table.presentObservers()));
        quorumMembers.discovery().onPeersChanged();
        return true;
    }

    // Gossip of member states

    /** Returns the membership data for the next exchange or answer to a peer. */
    public PiggybackedUpdates updatesFor(NodeId peer) {
        return gossip.updatesFor(peer);
    }

    /** Merges the membership data of a peer's exchange or answer. */
    public void merge(NodeId peer, PiggybackedUpdates memberUpdates) {
        gossip.receive(peer, memberUpdates);
    }

    /**
     * Processes the member state in a peer's hello, the first message on a connection, which normally makes the peer a
     * member. Returns whether the peer was unexpected: neither a present member nor reported by one.
     */
    public boolean onHello(MemberState peerState) {
        probes.onHello(peerState.member());
        boolean isSignOfLife = !probes.mayHang(peerState.member());
        boolean isUnexpected = gossip.onHello(peerState, isSignOfLife);
        if (isSignOfLife) {
            recordMessage();
        }
        return isUnexpected;
    }

    private void recordMessage() {
        if (health.onMessage()) {
            rounds.onIsolationEnded();
        }
    }

    /** Sets how long the address of a member must refuse connections before the member has failed. */
    public void setRefusalTimeout(Duration time) {
        probes.setRefusalTimeout(time.toMillis());
    }

    /** Whether a member suspects this node, whose messages do not reach it. Safe from any thread. */
    public boolean isDoubtedBy(NodeId member, long nowMillis) {
        return health.isDoubtedBy(member, nowMillis);
    }

    // Failure detection

    /** Records a message of a peer, which shows that the peer is up. */
    public void onMessageFrom(NodeId peer) {
        probes.onMessageFrom(peer);
        recordMessage();
        heartbeats.recordSignOfLife(peer);
        gossip.onMessageFrom(peer);
    }

    /** Records a request to a peer. With detection by probes, the peer must then send a message within the timeout. */
    public void onRequestSent(NodeId peer) {
        probes.onRequestSent(peer, local.hasStarted());
    }

    /** Records that a peer has answered an exchange, and has therefore received this node's state. */
    public void onOwnStateDelivered(NodeId peer) {
        gossip.onOwnStateDelivered(peer);
    }

    /** Improves the local health, since a peer has answered an exchange. */
    public void onAnswerReceived() {
        health.improve();
    }

    /** Probes a peer through other members, after dialling it has failed for another reason than a refusal. */
    public void onUnreachable(NodeId peer) {
        verifyThroughOthers(peer);
        if (local.hasStarted()) {
            probes.onUnreachable(peer);
        }
    }

    /** Requests an indirect probe if a former member is reported to be back, but this node cannot dial it. */
    private void verifyThroughOthers(NodeId peer) {
        if (gossip.awaitIndirectAck(peer)) {
            probes.probeThroughOthers(peer);
        }
    }

    /** Starts the faster detection of an ended process, after the address of a peer has refused a connection. */
    public void onConnectionRefused(NodeId peer) {
        table.onPortClosed(peer, context.nowMillis());
        verifyThroughOthers(peer);
        if (local.hasStarted()) {
            probes.onConnectionRefused(peer);
        }
    }

    /**
     * Called when another node answers at the address of a peer. A peer that has failed is forgotten and not dialled
     * again; any other is treated as unreachable.
     */
    public void onAddressTaken(NodeId peer) {
        if (rounds.forgetIfFailed(peer)) {
            gossip.forgetPending(peer);
        } else {
            onUnreachable(peer);
        }
    }

    /** Drops what was waiting for a message of a peer, after its connection has closed or dialling was given up. */
    public void onLinkRemoved(NodeId peer) {
        gossip.forgetPending(peer);
        probes.forgetRequesters(peer);
    }

    /** Probes {@code target} on behalf of a peer, or acknowledges at once if the target is this node. */
    public void onPingReq(NodeId requester, NodeId target) {
        if (local.hasStarted()) {
            probes.onPingReq(requester, target);
        }
    }

    /** Records that {@code peer} has just received a message of {@code target}, which shows that the target is up. */
    public void onIndirectAck(NodeId peer, NodeId target) {
        gossip.onIndirectAck(target);
        probes.onIndirectAck(target, peer);
    }

    // Timers

    /** Does the work of one probe interval. */
    public void runRound() {
        if (local.hasStarted()) {
            rounds.runRound();
        }
    }

    /** Handles the timeout of the probe attempt with this number; ignores it if the peer has answered meanwhile. */
    public void onProbeTimeout(NodeId peer, long number) {
        probes.onTimeout(peer, number, rounds.wasPaused());
    }

    /** Starts a final probe of each suspected member that has none yet. */
    public void checkSuspicions() {
        suspicions.probeSuspected(probes::startFinalProbe);
    }
}
