package io.fluxgossip.protocol.membership;

import io.fluxgossip.model.Detection;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.RecentMap;
import io.fluxgossip.protocol.membership.MemberTable.Row;
import io.fluxgossip.protocol.message.Beat;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.PiggybackedUpdates;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Selects the member states that each exchange and answer carries to a peer, and merges those that peers send. It
 * is a part of {@link Membership}.
 *
 * <p>A message carries recent changes, and a fingerprint of the sender's present (alive or suspected) members.
 * While the fingerprints of two nodes differ, their messages also carry slices of the whole table, so no change
 * is lost.
 *
 * <p>A report alone never makes a node a member, since an old report could bring back a node that is gone. The reported
 * node becomes <i>pending</i> and is dialled, and its state is applied when a message of its own arrives, or another
 * member has just reached it. A wrong claim about this node is refuted with a higher incarnation.
 *
 * <p>When a partition heals, each side holds the other for failed. These accusations are ignored, since all nodes would
 * probe all accused members. Instead, a node contacts the failed members that a returning peer reports as alive.
 *
 * <p>A <i>stranger</i> is a member that no peer had reported, and that has sent nothing but its hello, the first
 * message on a connection. A <i>namesake</i> is another run of a node with this node's name.
 */
final class MemberGossip {

    /** Number of probe intervals for which a peer's differing fingerprint causes slices to be sent to it. */
    private static final int MISMATCH_INTERVALS = 4;

    /** Number of probe intervals after the return of a failed member during which its accusations are ignored. */
    private static final int RETURN_INTERVALS = 30;

    /** Number of probe intervals after a refutation during which the accusations of that member are ignored. */
    private static final int REFUTED_INTERVALS = 5;

    /** Largest number of strangers. Further nodes stay pending after their hello, until they send another message. */
    static final int MAX_STRANGERS = 1_024;

    private final CoreContext context;
    private final Detection detection;
    private final LocalMember local;
    private final Discovery discovery;
    private final MemberTable table;
    private final MemberUpdates updates;
    private final MemberChanges changes;
    private final HeartbeatDetector heartbeats;
    private final LocalHealth health;
    private final MemberMessenger messenger;
    private final Namesake namesake = new Namesake();

    private final KnownNodes nodes;
    private final Absences absences;

    /** The reported states that could not be verified, because dialling their nodes has failed. */
    private final Map<NodeId, MemberState> awaitingIndirectAck = new RecentMap<>(MAX_STRANGERS);

    /** The peer that has last reported each pending node. */
    private final Map<NodeId, NodeId> reporters = new RecentMap<>(MAX_STRANGERS);

    MemberGossip(
            CoreContext context,
            Absences absences,
            LocalMember local,
            Discovery discovery,
            KnownNodes nodes,
            MemberUpdates updates,
            MemberChanges changes,
            HeartbeatDetector heartbeats,
            LocalHealth health,
            MemberMessenger messenger) {
        this.context = context;
        this.detection = context.config().detection();
        this.local = local;
        this.discovery = discovery;
        this.absences = absences;
        this.nodes = nodes;
        this.table = nodes.table();
        this.updates = updates;
        this.changes = changes;
        this.heartbeats = heartbeats;
        this.health = health;
        this.messenger = messenger;
    }

    // Sending

    /** Returns the membership data for the next exchange or answer to a peer; none before this node has joined. */
    PiggybackedUpdates updatesFor(NodeId peer) {
        MemberState self = local.memberState();
        if (self == null) {
            return PiggybackedUpdates.NONE;
        }
        MemberStateBatch batch = new MemberStateBatch(context.config().deltaBytes());
        Row row = table.get(peer);
        boolean mayTablesDiffer = row == null || hasRecentMismatch(row);
        boolean mayLackOwnState = row == null || !row.hasReceived(self);
        boolean isCounting = !self.isObserver() && discovery.isStillCounting();
        MemberState ownState = isCounting ? self.announcing(MemberState.STILL_COUNTING) : self;
        if (mayLackOwnState || mayTablesDiffer || isCounting || self.state() == MemberStatus.LEFT) {
            batch.put(ownState);
        }
        // The peer is sent the claims that it may have to refute: another run under its name, or that it is not alive.
        // A private suspicion is withheld, since any message of the suspect ends it.
        Row named = table.getByName(peer.name());
        boolean isRefutable =
                named != null && (row == null || named.memberState().state() != MemberStatus.ALIVE);
        if (named != null && isRefutable && !(named.isPrivate() && named.isPresent())) {
            named.setPrivate(false); // from now on only a refutation ends the accusation
            batch.put(named.memberState());
        }
        updates.addRecentChanges(batch, ownState);
        if (mayTablesDiffer) {
            boolean isNewPeer = row == null || row.hasReceivedNoState();
            updates.addSlice(batch, isNewPeer ? MemberStateBatch.MAX_STATES : MemberUpdates.SLICE_SIZE);
        }
        List<Beat> beats = detection.byHeartbeats() ? heartbeats.beatsToSend() : List.of();
        return new PiggybackedUpdates(
                fingerprint(self, row),
                Math.max(1, table.clusterSize(self)),
                batch.all(),
                beats,
                absences.takeAbsencesFor(peer, context.nowMillis()));
    }

    /** Whether the member's last fingerprint differed from this node's, recently enough to be still meaningful. */
    private boolean hasRecentMismatch(Row row) {
        long maxAgeMillis = MISMATCH_INTERVALS * detection.interval().toMillis();
        return row.mismatchMillis() > 0 && context.nowMillis() - row.mismatchMillis() <= maxAgeMillis;
    }

    /** Returns the fingerprint of all present members, including this node unless it has left. */
    private long fingerprint(MemberState self, @Nullable Row peer) {
        return table.fingerprintFor(peer) + (self.state() == MemberStatus.LEFT ? 0 : MemberTable.hash(self));
    }

    /** Records that a peer has answered an exchange, so this node's current state need not be sent to it again. */
    void onOwnStateDelivered(NodeId peer) {
        Row row = table.get(peer);
        MemberState self = local.memberState();
        if (row != null && self != null) {
            row.markOwnStateDelivered(self);
            health.onAnsweredBy(peer);
        }
    }

    // Receiving

    /**
     * Merges the membership data of a peer's exchange or answer, and records whether the fingerprints then match. Does
     * nothing unless both nodes have joined; a peer that has not reports a size of 0.
     */
    void receive(NodeId peer, PiggybackedUpdates memberUpdates) {
        if (!local.hasStarted() || memberUpdates.size() == 0) {
            return;
        }
        noteAccusation(peer, memberUpdates.news());
        boolean isPeerCounting = false;
        for (MemberState claim : memberUpdates.news()) {
            boolean isMarked = claim.announces(MemberState.STILL_COUNTING);
            isPeerCounting |= isMarked && claim.member().equals(peer);
            receive(peer, isMarked ? withoutMark(claim) : claim);
            if (claim.state() != MemberStatus.ALIVE) {
                nodes.doubt(claim.member());
            }
        }
        heartbeats.receiveBeats(memberUpdates.beats());
        if (!table.isObserver(peer)) {
            absences.receive(peer, memberUpdates.absences(), context.nowMillis());
        }
        Row row = table.get(peer);
        MemberState self = local.memberState();
        if (row != null && self != null) {
            boolean areTablesEqual = memberUpdates.fingerprint() == fingerprint(self, row);
            table.setReportedClusterSize(row, memberUpdates.size());
            row.setMismatchMillis(areTablesEqual ? 0 : context.nowMillis());
            updates.onTablesCompared(areTablesEqual);
            // Equal sizes can hide different members. A peer names its members once it has seen this node's
            // fingerprint.
            boolean hasNamedMembers = areTablesEqual || !row.hasReceivedNoState();
            if (hasNamedMembers && !isPeerCounting && row.belongsToCluster()) {
                discovery.onEstablishedReport(peer);
            }
        }
    }

    /**
     * An accusation that this node has refuted before goes round for a while. It matters again only with that of
     * another member, whose answer may have been taken for the sign that the refutation has arrived.
     */
    private void noteAccusation(NodeId peer, List<MemberState> claims) {
        if (claims.isEmpty()) {
            return;
        }
        MemberState own = claims.stream()
                .filter(claim -> isAccusation(claim) && claim.member().equals(context.self()))
                .findAny()
                .orElse(null);
        MemberState self = local.memberState();
        if (own == null || self == null || table.isObserver(own.by())) {
            return;
        }
        Set<NodeId> accusedToo = claims.stream()
                .filter(MemberGossip::isAccusation)
                .map(MemberState::member)
                .filter(member -> !member.equals(peer)
                        && Optional.ofNullable(table.get(member))
                                .filter(Row::isPresent)
                                .isPresent())
                .collect(Collectors.toSet());
        if (own.incarnation() >= self.incarnation() || !accusedToo.isEmpty()) {
            health.onAccusedBy(peer, accusedToo);
        }
    }

    private static boolean isAccusation(MemberState claim) {
        return claim.state() == MemberStatus.SUSPECTED || claim.state() == MemberStatus.FAILED;
    }

    private static MemberState withoutMark(MemberState claim) {
        long bits = claim.capabilities() & ~MemberState.STILL_COUNTING;
        return new MemberState(
                claim.member(),
                claim.incarnation(),
                claim.state(),
                claim.by(),
                claim.address(),
                claim.tags(),
                claim.phase(),
                bits);
    }

    /**
     * Processes the state in a peer's hello, which makes the peer a member unless there are too many strangers. Returns
     * whether the peer was unexpected: neither a present member nor pending.
     *
     * @param isSignOfLife whether the hello ends a private accusation of the peer
     */
    boolean onHello(MemberState claim, boolean isSignOfLife) {
        if (!local.hasStarted()) {
            return false;
        }
        NodeId peer = claim.member();
        Row row = table.get(peer);
        boolean isAbsent = row == null || !row.isPresent();
        boolean isUnexpected = isAbsent && !nodes.pending().containsKey(peer);
        if (isUnexpected && table.strangerCount() >= MAX_STRANGERS) {
            nodes.pending().put(peer, claim);
            context.add(new Effect.Refused(
                    peer + " is no member yet: " + MAX_STRANGERS + " others have said nothing but hello"));
            return true;
        }
        onMessageFrom(peer);
        receive(peer, claim);
        if (row != null && claim.state() == MemberStatus.ALIVE && isSignOfLife) {
            changes.withdrawPrivateAccusation(row);
        }
        if (isUnexpected) {
            table.markStranger(peer);
        }
        return isUnexpected;
    }

    /**
     * Merges one member state that a peer has sent. A state whose numbers leave no room for a higher one is refused.
     */
    private void receive(NodeId peer, MemberState received) {
        if (!received.canBeRefuted()) {
            context.add(new Effect.Refused("what is said of " + received.member() + " could not be refuted"));
            return;
        }
        if (received.member().name().equals(context.self().name())) {
            receiveAboutSelf(peer, received);
            return;
        }
        MemberState claim = table.downgradeHearsay(received);
        Row row = table.getByName(claim.member().name());
        boolean isFirstHand = claim.member().equals(peer) && claim.by().equals(peer);
        boolean isAbsent =
                row == null || !row.isPresent() || !row.memberState().member().equals(claim.member());
        if (isAbsent && received.state() == MemberStatus.FAILED) {
            return; // a node that is reported as failed is not worth dialling
        }
        if (claim.state() == MemberStatus.SUSPECTED && isDoubtfulAccuser(claim.by())) {
            return;
        }
        boolean isNewer = row == null || claim.supersedes(row.memberState());
        boolean hasLeft = claim.state() == MemberStatus.LEFT;
        boolean needsVerification = isAbsent && !isFirstHand && !hasLeft;
        boolean isUnknownAndLeft = row == null && hasLeft;
        if (isNewer && needsVerification) {
            addPending(claim, peer);
        } else if (isNewer && !isUnknownAndLeft) {
            accept(claim);
        } else if (claim.state() == MemberStatus.ALIVE && table.hasFailed(claim.member())) {
            if (wasCutOff(peer)) {
                // The member is on the peer's side of a partition that has healed. It refutes its failure when it is
                // sent it.
                messenger.connectOrContact(claim.member());
            } else if (row != null && row.isPrivate()) {
                // The member does not know the accusation, and cannot be sent it if the two cannot connect.
                messenger.send(peer, new Message.PingReq(claim.member()));
            }
        } else if (row != null) {
            changes.confirmSuspicion(row, claim);
        }
    }

    /** Whether a member has failed or has just returned, so that its view is from the other side of a partition. */
    private boolean wasCutOff(NodeId member) {
        Row row = table.get(member);
        return row != null
                && row.wasFailedSince(context.nowMillis()
                        - RETURN_INTERVALS * detection.interval().toMillis());
    }

    /**
     * Whether a node is an observer, or may have been cut off. A short cut ends before any member has failed, but
     * leaves accusations on both sides.
     */
    private boolean isDoubtfulAccuser(NodeId node) {
        Row row = table.get(node);
        long sinceMillis =
                context.nowMillis() - REFUTED_INTERVALS * detection.interval().toMillis();
        return table.isObserver(node) || wasCutOff(node) || (row != null && row.wasSuspectedSince(sinceMillis));
    }

    /** Applies a state that needs no further verification, unless it is outdated or the table is full. */
    private void accept(MemberState claim) {
        Row row = table.getByName(claim.member().name());
        if (row == null && table.isFull()) {
            return;
        }
        if (row == null || claim.supersedes(row.memberState())) {
            changes.apply(claim);
        }
    }

    /** Processes a claim about a node with this node's name, and refutes it if it is wrong and not outdated. */
    private void receiveAboutSelf(NodeId peer, MemberState claim) {
        MemberState self = local.memberState();
        if (self == null) {
            return;
        }
        if (!claim.member().equals(self.member())) {
            receiveAboutNamesake(peer, claim, self);
            return;
        }
        boolean isClaimedNotAlive = claim.state() != MemberStatus.ALIVE;
        boolean isOutdated = claim.incarnation() < self.incarnation();
        boolean needsRefutation = self.state() != MemberStatus.LEFT && !isOutdated && !claim.equals(self);
        if (needsRefutation) {
            local.refute(claim);
            if (isClaimedNotAlive && !table.isObserver(claim.by())) {
                health.worsen();
            }
        }
        Row row = table.get(peer);
        if (row != null && isClaimedNotAlive) {
            row.markOwnStateUndelivered(); // the next message to the peer carries this node's state again
        }
    }

    /**
     * Processes a claim about a namesake. If the claim supersedes this node's state, other members consider the
     * namesake the later run and ignore this node. This node then takes over the name if the namesake has failed or
     * left, whatever their clocks showed at their starts, and reports the conflict otherwise.
     */
    private void receiveAboutNamesake(NodeId peer, MemberState claim, MemberState self) {
        if (self.state() == MemberStatus.LEFT) {
            return;
        }
        trackNamesake(peer, claim, self);
        if (!claim.supersedes(self)) {
            return;
        }
        if (!claim.isPresent()) {
            local.refute(claim);
            return;
        }
        String conflict = "node name '" + self.member().name() + "' is already used by " + claim.member();
        context.add(new Effect.Refused(
                conflict + "; this node becomes a member when that node has left. Node names must be unique"));
    }

    /**
     * Records whether a namesake is up. If another member has reported it, connects to it, so that both nodes learn of
     * the conflict.
     */
    private void trackNamesake(NodeId peer, MemberState claim, MemberState self) {
        boolean isFirstHand = peer.equals(claim.member()) && claim.by().equals(peer);
        if (!claim.isPresent()) {
            namesake.forget(claim.member());
        } else if (isFirstHand || claim.supersedes(self)) {
            boolean isConnectDue = namesake.recordReport(claim, context.nowMillis());
            if (isConnectDue && !isFirstHand) {
                context.add(new Effect.Connect(claim.member(), claim.address()));
            }
        }
    }

    /** Returns the state of a namesake that is up; null if none is known. */
    @Nullable
    MemberState namesake() {
        return namesake.current(context.nowMillis());
    }

    // Pending nodes

    /**
     * Remembers a reported node and dials it, unless too many are pending or the table is full. Observers do not meet,
     * so that each holds only what members have accepted.
     */
    private void addPending(MemberState claim, NodeId reporter) {
        boolean hasFailed = claim.state() == MemberStatus.FAILED;
        MemberState self = local.memberState();
        boolean areBothObservers = claim.isObserver() && self != null && self.isObserver();
        if (!hasFailed && !areBothObservers && nodes.hasRoomForPending()) {
            nodes.pending().put(claim.member(), claim);
            reporters.put(claim.member(), reporter);
            messenger.connectOrContact(claim.member());
        }
    }

    /** Records a message of a peer: a stranger becomes a regular member, and a pending node becomes a member. */
    void onMessageFrom(NodeId peer) {
        table.unmarkStranger(peer);
        MemberState reported = nodes.pending().remove(peer);
        if (reported != null) {
            reporters.remove(peer);
            accept(reported);
        }
    }

    void forgetPending(NodeId peer) {
        nodes.doubt(peer);
        nodes.pending().remove(peer);
    }

    /**
     * Removes a pending node that could not be dialled, and keeps its reported state until another member reaches it.
     * Returns true if it was a member before: the caller then requests an indirect probe. Otherwise the reporter is
     * asked to check it, which also finds a node that has crashed during its join and is known to few members.
     */
    boolean awaitIndirectAck(NodeId peer) {
        nodes.doubt(peer);
        MemberState reported = nodes.pending().remove(peer);
        NodeId reporter = reporters.remove(peer);
        if (reported == null) {
            return false;
        }
        boolean wasMember = table.get(peer) != null;
        if (wasMember || context.config().admits(peer)) {
            awaitingIndirectAck.put(peer, reported);
        }
        if (!wasMember && reporter != null) {
            messenger.send(reporter, new Message.PingReq(peer));
        }
        return wasMember;
    }

    /**
     * Another member has reached a node: applies what {@link #awaitIndirectAck} has kept, or ends a private accusation.
     */
    void onIndirectAck(NodeId member) {
        MemberState reported = awaitingIndirectAck.remove(member);
        if (reported != null) {
            accept(reported);
        }
        Optional.ofNullable(table.get(member)).ifPresent(changes::withdrawPrivateAccusation);
    }
}
