package io.fluxgossip.protocol.membership;

import io.fluxgossip.model.Detection;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.membership.MemberTable.Known;
import io.fluxgossip.protocol.message.MemberState;
import java.util.List;

/** The work of each probe interval: probes, timeouts of suspicions, and members to forget. */
final class MemberRounds {

    /** A clock that has jumped so far says that this node was paused: it judges nobody by what it has missed. */
    private static final long PAUSE_MILLIS = 5_000;

    private final CoreContext context;
    private final Detection detection;
    private final MemberTable table;
    private final PeerSelection selection;
    private final ProbeDetector probes;
    private final HeartbeatDetector heartbeats;
    private final Suspicions suspicions;
    private final LocalHealth health;
    private final MemberMessenger messenger;

    private long lastMillis;

    MemberRounds(
            CoreContext context,
            MemberTable table,
            PeerSelection selection,
            ProbeDetector probes,
            HeartbeatDetector heartbeats,
            Suspicions suspicions,
            LocalHealth health,
            MemberMessenger messenger) {
        this.context = context;
        this.detection = context.config().detection();
        this.table = table;
        this.selection = selection;
        this.probes = probes;
        this.heartbeats = heartbeats;
        this.suspicions = suspicions;
        this.health = health;
        this.messenger = messenger;
    }

    void start() {
        lastMillis = context.nowMillis();
        context.arm(
                new Timer.MemberRound(),
                1 + context.chance().nextLong(detection.interval().toMillis()));
    }

    /** Somebody is asked, unless a topic's round has done that; and somebody who has failed, now and then. */
    void begin() {
        if (isAfterPause()) {
            forgetPause();
        }
        boolean idle = probes.askedMillis() <= lastMillis;
        lastMillis = context.nowMillis();
        forgetDeparted();
        if (detection.byHeartbeats()) {
            heartbeats.beat();
            suspicions.suspectSilent(heartbeats, health);
        }
        NodeId target = idle ? selection.next() : null;
        if (target != null) {
            messenger.contact(target);
        }
        contactOneThatFailed();
        context.arm(
                new Timer.MemberRound(),
                context.untilNextRound(health.scaled(detection.interval().toMillis())));
    }

    /** Whether time has stood still here, so that the silence of others says nothing. */
    boolean isAfterPause() {
        return context.nowMillis() - lastMillis
                > PAUSE_MILLIS + health.scaled(detection.interval().toMillis());
    }

    /** The member may have answered meanwhile. */
    private void forgetPause() {
        heartbeats.afterPause();
        probes.clear();
        table.all().forEach(known -> known.restartAt(context.nowMillis()));
    }

    private void forgetDeparted() {
        long oldest = context.nowMillis() - detection.forgetAfter().toMillis();
        table.absent().stream().filter(known -> known.sinceMillis() <= oldest).forEach(this::forget);
    }

    private void forget(Known known) {
        table.forget(known);
        context.add(new Effect.Forgotten(known.memberState().member()));
    }

    /** Forgets a member that has failed; returns whether it had. */
    boolean forget(NodeId member) {
        Known known = table.get(member);
        if (known == null || known.memberState().state() != MemberStatus.FAILED) {
            return false;
        }
        forget(known);
        return true;
    }

    /** So that two halves of a cluster find each other again; often when few are left to try, seldom when many are. */
    private void contactOneThatFailed() {
        List<NodeId> failed = table.absent().stream()
                .map(Known::memberState)
                .filter(state -> state.state() == MemberStatus.FAILED)
                .map(MemberState::member)
                .toList();
        double chance = Math.min(1, 0.1 + 2.0 / (1 + table.present()));
        if (!failed.isEmpty() && context.chance().nextDouble() < chance) {
            messenger.contact(failed.get(context.chance().nextInt(failed.size())));
        }
    }
}
