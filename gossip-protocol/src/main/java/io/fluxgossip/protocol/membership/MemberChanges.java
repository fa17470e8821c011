package io.fluxgossip.protocol.membership;

import io.fluxgossip.model.Detection;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.protocol.context.Alarm;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.FollowUp;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.membership.MemberTable.Change;
import io.fluxgossip.protocol.membership.MemberTable.Row;
import io.fluxgossip.protocol.message.MemberState;

/**
 * Applies changes of other members' states to the {@link MemberTable}, whether a peer has reported them or this
 * node's failure detection has decided them. It also triggers their consequences: the change is queued for gossip
 * and reported as an effect, heartbeat tracking starts or stops, and a suspicion schedules the check of suspected
 * members.
 */
final class MemberChanges {

    private final CoreContext context;
    private final Detection detection;
    private final MemberTable table;
    private final MemberUpdates updates;
    private final HeartbeatDetector heartbeats;

    private final Alarm suspicionAlarm;
    /** Whether the set of present (alive or suspected) members may have changed. */
    private boolean presenceChanged;

    MemberChanges(CoreContext context, MemberTable table, MemberUpdates updates, HeartbeatDetector heartbeats) {
        this.context = context;
        this.detection = context.config().detection();
        this.table = table;
        this.updates = updates;
        this.heartbeats = heartbeats;
        this.suspicionAlarm = new Alarm(context, Timer.of(Timer.Kind.SUSPICION_CHECK));
    }

    /** Applies a member state if it supersedes the stored one, or if the member is new. */
    void apply(MemberState claim) {
        Change change = table.merge(claim, context.nowMillis());
        if (change != null) {
            updates.enqueue(claim.member().name());
            onChanged(change);
        }
    }

    /** Makes a member alive again if this node has accused it only privately. */
    void withdrawPrivateAccusation(Row row) {
        if (row.isPrivate()) {
            onChanged(table.withdrawAccusation(row, context.nowMillis()));
        }
    }

    private void onChanged(Change change) {
        MemberState before = change.before();
        MemberState after = change.row().memberState();
        boolean hasRestarted = before != null && !before.member().equals(after.member());
        if (before != null && hasRestarted) {
            heartbeats.forget(before.member());
        }
        if (after.isPresent() && detection.byHeartbeats()) {
            heartbeats.startTracking(after.member());
        } else {
            heartbeats.forget(after.member());
        }
        if (after.state() == MemberStatus.SUSPECTED) {
            suspicionAlarm.arm(1);
        }
        if (before != null && before.state() != after.state()) {
            context.defer(FollowUp.NEEDS); // Suspected members are no neighbours.
        }
        if (before == null || before.isPresent() != after.isPresent() || hasRestarted) {
            presenceChanged = true;
            context.defer(FollowUp.MEMBERS);
        }
        context.add(new Effect.MemberChanged(after, before));
    }

    /** Counts a claim that repeats the current suspicion of a member, and gossips it if its accuser is new. */
    void confirmSuspicion(Row row, MemberState claim) {
        if (table.confirmSuspicion(row, claim, detection.confirmations())) {
            publish(row);
        }
    }

    /** Gossips the suspicion of a member, also if it was private so far. */
    void publish(Row row) {
        row.setPrivate(false);
        updates.enqueue(row.memberState().member().name());
        armReview();
    }

    /** Schedules the next check of the suspected members in a quarter of an interval, unless one is scheduled. */
    void armReview() {
        suspicionAlarm.arm(Math.max(1, detection.interval().toMillis() / 4));
    }

    void noteReviewFired() {
        suspicionAlarm.onFired();
    }

    /** Returns whether the set of present members may have changed since the last call. */
    boolean takePresenceChanged() {
        boolean changed = presenceChanged;
        presenceChanged = false;
        return changed;
    }
}
