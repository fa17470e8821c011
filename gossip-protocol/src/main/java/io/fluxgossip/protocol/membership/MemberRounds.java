package io.fluxgossip.protocol.membership;

import io.fluxgossip.model.Detection;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.membership.MemberTable.Row;
import io.fluxgossip.protocol.message.MemberState;
import java.util.List;

/**
 * The periodic work of {@link Membership}. Once per probe interval it probes one peer (unless a request was sent since
 * the last round), forgets members that failed or left long ago, and sometimes contacts a failed member. With detection
 * by heartbeats, it also increases this node's counter and suspects silent members. {@link LocalHealth} lengthens the
 * interval on a slow node.
 */
final class MemberRounds {

    /** Time after which an absent observer is forgotten. It is short, since a script may start one every second. */
    private static final long FORGET_OBSERVERS_MILLIS = 10_000;

    /** If a round is late by more than this, this node was paused, for example by a garbage collection. */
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

    private long lastRoundMillis;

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

    /** Schedules the first round at a random moment within one interval. */
    void start() {
        lastRoundMillis = context.nowMillis();
        context.arm(
                Timer.of(Timer.Kind.MEMBER_ROUND),
                1 + context.random().nextLong(detection.interval().toMillis()));
    }

    /**
     * Runs one round and schedules the next. Every request is a probe, so the round contacts a peer of its own only if
     * no request was sent since the previous round.
     */
    void runRound() {
        if (wasPaused()) {
            resetAfterPause();
        }
        boolean needsProbe = probes.lastRequestMillis() <= lastRoundMillis;
        lastRoundMillis = context.nowMillis();
        forgetLongAbsent();
        if (detection.byHeartbeats()) {
            heartbeats.incrementOwnCounter();
            suspicions.suspectSilent(heartbeats, health);
        }
        if (health.isIsolated()) {
            suspicions.suspectAllIfAnyIsSuspected();
        }
        NodeId target = needsProbe ? selection.next() : null;
        if (target != null) {
            messenger.contact(target);
        }
        maybeContactFailedMember();
        maybeProbeObserver();
        context.arm(
                Timer.of(Timer.Kind.MEMBER_ROUND),
                context.untilNextRound(health.scaled(detection.interval().toMillis())));
    }

    /** Whether this node was paused since the last round, so that missing answers say nothing about other members. */
    boolean wasPaused() {
        return context.nowMillis() - lastRoundMillis
                > PAUSE_MILLIS + health.scaled(detection.interval().toMillis());
    }

    /** Restarts all measurements of failure detection, since members may have answered during the pause. */
    private void resetAfterPause() {
        heartbeats.restart();
        probes.clear();
        table.all().forEach(row -> row.resetSince(context.nowMillis()));
    }

    /** Restarts failure detection after an isolation, and contacts the members that this node has accused during it. */
    void onIsolationEnded() {
        heartbeats.restart();
        for (Row row : table.all()) {
            if (row.isPrivate()) {
                probes.cancel(row.memberState().member());
                row.resetSince(context.nowMillis());
                messenger.contact(row.memberState().member());
            }
        }
    }

    /** Removes the members that failed or left at least {@link Detection#forgetAfter} ago, and observers sooner. */
    private void forgetLongAbsent() {
        for (Row row : table.absent()) {
            long absentMillis = context.nowMillis() - row.sinceMillis();
            boolean isOldObserver = row.memberState().isObserver() && absentMillis >= FORGET_OBSERVERS_MILLIS;
            if (isOldObserver || absentMillis >= detection.forgetAfter().toMillis()) {
                forget(row);
            }
        }
    }

    private void forget(Row row) {
        table.forget(row);
        context.add(new Effect.Forgotten(row.memberState().member()));
    }

    /** Removes a member if its status is {@code FAILED}, and returns whether it was removed. */
    boolean forgetIfFailed(NodeId member) {
        Row row = table.get(member);
        if (row == null || !table.hasFailed(member)) {
            return false;
        }
        forget(row);
        return true;
    }

    /**
     * Sometimes contacts a random failed member, so that the sides of a partition find each other again. All members
     * together contact each failed one in about every second round, whatever their number. A node of a large cluster
     * does it in at most a tenth of its rounds, and a node that is alone in each.
     */
    private void maybeContactFailedMember() {
        List<NodeId> failed = table.absent().stream()
                .map(Row::memberState)
                .filter(state -> state.state() == MemberStatus.FAILED)
                .map(MemberState::member)
                .toList();
        int present = table.presentCount();
        double probability = Math.min(0.1 + 2.0 / (1 + present), failed.size() / Math.max(1.0, 2 * present));
        if (!failed.isEmpty() && context.random().nextDouble() < probability) {
            messenger.contact(failed.get(context.random().nextInt(failed.size())));
        }
    }

    /** No round selects an observer, so all members together probe each of them about once per interval. */
    private void maybeProbeObserver() {
        List<NodeId> observers = table.presentObservers();
        int index = observers.isEmpty() ? 0 : context.random().nextInt(1 + table.presentCount());
        if (index < observers.size()) {
            messenger.contact(observers.get(index));
        }
    }
}
