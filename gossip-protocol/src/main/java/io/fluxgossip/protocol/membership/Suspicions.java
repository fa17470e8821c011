package io.fluxgossip.protocol.membership;

import io.fluxgossip.model.Detection;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.membership.MemberTable.Row;
import java.util.List;
import java.util.function.Consumer;

/**
 * Declares members suspected or failed on behalf of this node's failure detectors, and computes how long a
 * suspicion lasts. As in SWIM with Lifeguard, it is the shorter the more nodes (<i>accusers</i>) suspect the
 * member. A timed-out suspicion alone fails no member: {@link ProbeDetector} must also have probed it without an
 * answer, in a <i>final</i> probe.
 */
final class Suspicions {

    private final CoreContext context;
    private final Detection detection;
    private final MemberTable table;
    private final MemberChanges changes;

    Suspicions(CoreContext context, MemberTable table, MemberChanges changes) {
        this.context = context;
        this.detection = context.config().detection();
        this.table = table;
        this.changes = changes;
    }

    /**
     * Handles a present member that has not answered. It has failed if it was suspected already and {@code isFinal} is
     * set; otherwise this node suspects it.
     *
     * @param isFinal whether a final probe has used up its attempts
     * @param isReceiving whether messages of other nodes have arrived meanwhile. If not, this node may be the one that
     *     is cut off, and its accusation stays private unless the suspicion is public already. That of an observer does
     *     too
     */
    void suspectOrFail(NodeId member, boolean isFinal, boolean isReceiving) {
        Row row = table.get(member);
        if (row == null || !row.isPresent()) {
            return;
        }
        boolean isSuspected = row.memberState().state() == MemberStatus.SUSPECTED;
        boolean mayAccuse = isReceiving && !context.isObserver();
        boolean isPrivate = !mayAccuse && (!isSuspected || row.isPrivate());
        if (!isSuspected || isFinal) {
            changes.apply(
                    row.memberState().as(isSuspected ? MemberStatus.FAILED : MemberStatus.SUSPECTED, context.self()));
            row.setPrivate(isPrivate);
        } else if (!row.isPrivate()) {
            changes.confirmSuspicion(row, row.memberState().as(MemberStatus.SUSPECTED, context.self()));
        } else if (mayAccuse) {
            changes.publish(row);
        }
    }

    /** Ends a private suspicion of a member that has sent a message, or has answered a prober. */
    void onSignOfLife(NodeId member) {
        Row row = table.get(member);
        if (row != null) {
            row.recordSignOfLife(context.nowMillis());
            if (row.isPresent()) {
                changes.withdrawPrivateAccusation(row);
            }
        }
    }

    /** Suspects all members privately, once this node is isolated and one of them has not answered its probe. */
    void suspectAllIfAnyIsSuspected() {
        if (table.all().stream().anyMatch(row -> row.isPresent() && row.isPrivate())) {
            table.presentIds().stream()
                    .filter(member -> !table.isSuspected(member))
                    .forEach(member -> suspectOrFail(member, /* isFinal= */ false, /* isReceiving= */ false));
        }
    }

    /** Suspects the present members whose phi has reached the limit, because their heartbeats have stopped. */
    void suspectSilent(HeartbeatDetector heartbeats, LocalHealth health) {
        for (Row row : List.copyOf(table.all())) {
            boolean isSilent = heartbeats.phi(row.memberState().member()) >= health.scaled(detection.phi());
            if (isSilent) {
                suspectOrFail(row.memberState().member(), /* isFinal= */ false, !health.isIsolated());
            }
        }
    }

    /**
     * Makes sure that this node probes each suspected member itself, since reports of other members are not enough for
     * a failure. Schedules the next check while any member is suspected.
     *
     * @param startFinalProbe starts the final probe of a member, unless it is running
     */
    void probeSuspected(Consumer<NodeId> startFinalProbe) {
        changes.noteReviewFired();
        List<Row> suspected = table.all().stream()
                .filter(row -> row.memberState().state() == MemberStatus.SUSPECTED)
                .toList();
        suspected.forEach(row -> startFinalProbe.accept(row.memberState().member()));
        if (!suspected.isEmpty()) {
            changes.armReview();
        }
    }

    /**
     * Whether at least {@link Detection#confirmations} other nodes suspect a member, so that its silence does not
     * indicate that this node is slow.
     */
    boolean isConfirmedByOthers(NodeId member) {
        return otherAccusers(member) >= detection.confirmations();
    }

    /** Returns the number of other nodes that are known to suspect a member. */
    int otherAccusers(NodeId member) {
        Row row = table.get(member);
        return row == null ? 0 : row.accusers().size() - (row.accusers().contains(context.self()) ? 1 : 0);
    }

    /**
     * Whether the suspicion of a member has lasted its full time, counted from its start or from a later sign of life.
     * True if the member is not suspected.
     */
    boolean hasTimedOut(NodeId member) {
        Row row = table.get(member);
        if (row == null || row.memberState().state() != MemberStatus.SUSPECTED) {
            return true;
        }
        row.advanceSinceToLastSignOfLife();
        return context.nowMillis() - row.sinceMillis() >= timeoutMillis(row);
    }

    private long timeoutMillis(Row suspected) {
        long shortestMillis = detection.shortestSuspicionMillis(table.presentCount() + 1);
        int neededConfirmations = Math.clamp(table.presentCount() - 1, 0, detection.confirmations());
        int confirmations = suspected.accusers().size() - 1;
        return Detection.suspicionMillis(
                shortestMillis,
                shortestMillis * detection.longestSuspicion(),
                Math.max(0, confirmations),
                neededConfirmations);
    }
}
