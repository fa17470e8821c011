package io.fluxgossip.protocol.membership;

import io.fluxgossip.model.Detection;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.RecentMap;
import io.fluxgossip.protocol.membership.MemberTable.Known;
import io.fluxgossip.protocol.message.Beat;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.message.PiggybackedUpdates;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Selects the member states that messages to a peer carry, and merges those that the peer sends. */
final class MemberGossip {

    /** For how long it is remembered that a member's table differs. */
    private static final int DIFFERENCE_INTERVALS = 4;

    /**
     * Largest number of members that are known only from their own introduction. Further ones become members when they
     * send another message.
     */
    static final int MAX_STRANGERS = 1_024;

    private final CoreContext context;
    private final Detection detection;
    private final LocalMember local;
    private final MemberTable table;
    private final MemberUpdates updates;
    private final MemberChanges changes;
    private final HeartbeatDetector heartbeats;
    private final LocalHealth health;
    private final MemberMessenger messenger;
    private final Namesake namesake = new Namesake();

    private final KnownNodes nodes;
    private final Absences absences;

    /** Reports that failed members are alive, which this node could not check by dialling. */
    private final Map<NodeId, MemberState> unwitnessed = new RecentMap<>(MAX_STRANGERS);

    MemberGossip(
            CoreContext context,
            Absences absences,
            LocalMember local,
            KnownNodes nodes,
            MemberUpdates updates,
            MemberChanges changes,
            HeartbeatDetector heartbeats,
            LocalHealth health,
            MemberMessenger messenger) {
        this.context = context;
        this.detection = context.config().detection();
        this.local = local;
        this.absences = absences;
        this.nodes = nodes;
        this.table = nodes.table();
        this.updates = updates;
        this.changes = changes;
        this.heartbeats = heartbeats;
        this.health = health;
        this.messenger = messenger;
    }

    // What is sent

    /** Updates that travel to a peer with an exchange, or with the answer to one. */
    PiggybackedUpdates updatesFor(NodeId peer) {
        MemberState self = local.memberState();
        if (self == null) {
            return PiggybackedUpdates.NONE;
        }
        MemberStateBatch told = new MemberStateBatch(context.config().deltaBytes());
        Known known = table.get(peer);
        if (known == null || !known.isTold(self) || isSaidToDiffer(known) || self.state() == MemberStatus.LEFT) {
            told.put(self);
        }
        Known sameName = known == null ? table.named(peer.name()) : null;
        if (sameName != null) {
            told.put(sameName.memberState());
        }
        if (known != null && known.memberState().state() != MemberStatus.ALIVE) {
            told.put(known.memberState());
        }
        updates.addNews(told, self);
        if (known == null || isSaidToDiffer(known)) {
            updates.addSlice(told, known == null || known.isNew() ? MemberStateBatch.MAX_STATES : MemberUpdates.SLICE);
        }
        List<Beat> beats = detection.byHeartbeats() ? heartbeats.beatsToSend() : List.of();
        return new PiggybackedUpdates(
                fingerprint(self), table.present() + 1, told.all(), beats, absences.toSend(peer, context.nowMillis()));
    }

    /** An old hash says nothing: tables change. */
    private boolean isSaidToDiffer(Known known) {
        long memory = DIFFERENCE_INTERVALS * detection.interval().toMillis();
        return known.differsMillis() > 0 && context.nowMillis() - known.differsMillis() <= memory;
    }

    private long fingerprint(MemberState self) {
        return table.fingerprint() + (self.state() == MemberStatus.LEFT ? 0 : MemberTable.hash(self));
    }

    /** The peer has answered, and so it has read what this node said of itself. */
    void noteRead(NodeId peer) {
        Known known = table.get(peer);
        MemberState self = local.memberState();
        if (known != null && self != null) {
            known.noteTold(self);
        }
    }

    // What is received

    /** Takes in what a peer says of members. */
    void receive(NodeId peer, PiggybackedUpdates memberUpdates) {
        if (!local.hasJoined() || memberUpdates.size() == 0) {
            return;
        }
        for (MemberState said : memberUpdates.news()) {
            receive(peer, said);
        }
        heartbeats.noteBeats(memberUpdates.beats());
        absences.receive(peer, memberUpdates.absences(), context.nowMillis());
        Known known = table.get(peer);
        MemberState self = local.memberState();
        if (known != null && self != null) {
            known.noteCount(memberUpdates.size());
            known.noteDiffers(memberUpdates.fingerprint() == fingerprint(self) ? 0 : context.nowMillis());
        }
    }

    /** A peer has introduced itself, and becomes a member if it is none; returns whether it was unknown. */
    boolean greet(MemberState said) {
        if (!local.hasJoined()) {
            return false;
        }
        NodeId peer = said.member();
        Known known = table.get(peer);
        boolean absent = known == null || !known.isPresent();
        boolean unheardOf = absent && !nodes.pending().containsKey(peer);
        if (unheardOf && table.strangers() >= MAX_STRANGERS) {
            nodes.pending().put(peer, said);
            context.add(new Effect.Refused(
                    peer, peer + " is no member yet: " + MAX_STRANGERS + " others have said nothing but hello"));
            return true;
        }
        noteReached(peer);
        receive(peer, said);
        if (unheardOf) {
            table.noteStranger(peer);
        }
        return unheardOf;
    }

    private void receive(NodeId peer, MemberState rumor) {
        if (!rumor.canBeRefuted()) {
            context.add(new Effect.Refused(peer, "what is said of " + rumor.member() + " could not be refuted"));
            return;
        }
        if (rumor.member().name().equals(context.self().name())) {
            receiveOfSelf(peer, rumor);
            return;
        }
        MemberState said = table.tempered(rumor);
        Known known = table.named(said.member().name());
        boolean bySelf = said.member().equals(peer) && said.by().equals(peer);
        boolean absent = known == null
                || !known.isPresent()
                || !known.memberState().member().equals(said.member());
        if (absent && rumor.state() == MemberStatus.FAILED) {
            return; // a failed member is not dialled because of a report
        }
        boolean newer = known == null || said.supersedes(known.memberState());
        if (absent && newer && !bySelf && said.state() != MemberStatus.LEFT) {
            addPending(said);
        } else if (newer && !(known == null && said.state() == MemberStatus.LEFT)) {
            accept(said);
        } else if (known != null) {
            changes.confirm(known, said);
        }
    }

    private void accept(MemberState said) {
        Known known = table.named(said.member().name());
        if (known == null && table.isFull()) {
            return;
        }
        if (known == null || said.supersedes(known.memberState())) {
            changes.apply(said);
        }
    }

    private void receiveOfSelf(NodeId peer, MemberState said) {
        MemberState self = local.memberState();
        if (self == null) {
            return;
        }
        if (!said.member().equals(self.member())) {
            receiveOfSameName(peer, said, self);
            return;
        }
        boolean isSuspected = said.state() != MemberStatus.ALIVE;
        boolean isWrong =
                self.state() != MemberStatus.LEFT && said.incarnation() >= self.incarnation() && !said.saysSameAs(self);
        if (isWrong) {
            local.refute(said);
            if (isSuspected) {
                health.worsen();
            }
        }
        Known known = table.get(peer);
        if (known != null && isSuspected) {
            known.noteUntold(); // what it read was older than what this node says now
        }
    }

    /**
     * Others know another life of this node's name, and take it for the later one. If it is gone this node takes its
     * place, whatever their clocks said when they were started.
     */
    private void receiveOfSameName(NodeId peer, MemberState said, MemberState self) {
        if (self.state() == MemberStatus.LEFT) {
            return;
        }
        noteNamesake(peer, said, self);
        if (!said.supersedes(self)) {
            return;
        }
        if (!said.isPresent()) {
            local.refute(said);
            return;
        }
        String others = "node name '" + self.member().name() + "' is already used by " + said.member();
        context.add(new Effect.Refused(
                peer, others + "; this node becomes a member when that node has left. Node names must be unique"));
    }

    /** Connects to another node that is up with this name, unless it has called itself: so both know of each other. */
    private void noteNamesake(NodeId peer, MemberState said, MemberState self) {
        boolean isSaidByItself = peer.equals(said.member()) && said.by().equals(peer);
        if (!said.isPresent()) {
            namesake.ended(said.member());
        } else if ((isSaidByItself || said.supersedes(self))
                && namesake.heard(said, context.nowMillis())
                && !isSaidByItself) {
            context.add(new Effect.Connect(said.member(), said.address()));
        }
    }

    /** Another node that is up with this node's name; null if there is none. */
    @Nullable
    MemberState namesake() {
        return namesake.at(context.nowMillis());
    }

    // Pending members

    /** A node that others report becomes a member when it introduces itself. */
    private void addPending(MemberState said) {
        boolean gone = said.state() == MemberStatus.FAILED;
        if (!gone && nodes.hasRoom()) {
            nodes.pending().put(said.member(), said);
            messenger.reach(said.member());
        }
    }

    /** A message of this node itself has arrived: if others have reported it, it is a member from here on. */
    void noteReached(NodeId peer) {
        table.noteAcquainted(peer);
        MemberState waiting = nodes.pending().remove(peer);
        if (waiting != null) {
            accept(waiting);
        }
    }

    void forgetPending(NodeId peer) {
        nodes.pending().remove(peer);
    }

    /**
     * A node that others report as alive could not be dialled. Returns whether it was a member before: then it is one
     * again if another member reaches it.
     */
    boolean awaitWitness(NodeId peer) {
        MemberState reported = nodes.pending().remove(peer);
        if (reported == null || table.get(peer) == null) {
            return false;
        }
        unwitnessed.put(peer, reported);
        return true;
    }

    /** Another member has just got an answer from this node. */
    void noteWitnessed(NodeId member) {
        MemberState reported = unwitnessed.remove(member);
        if (reported != null) {
            accept(reported);
        }
    }
}
