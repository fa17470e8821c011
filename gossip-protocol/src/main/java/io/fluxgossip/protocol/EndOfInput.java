package io.fluxgossip.protocol;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.FollowUp;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Does the work that the parts of a core have deferred to the end of an input with {@link CoreContext#deferred}. So
 * each step runs once however often it was requested, and no part is called while it is in the middle of a change.
 */
final class EndOfInput {

    private static final List<FollowUp> STEPS = List.of(FollowUp.values());

    private final CoreParts parts;

    EndOfInput(CoreParts parts) {
        this.parts = parts;
    }

    /** Processes an input, and returns its effects. */
    List<Effect> process(long now, Runnable input) {
        parts.context.begin(now);
        input.run();
        return finish();
    }

    /**
     * Runs the deferred steps in their order, and returns all effects of the input. A step that is requested after its
     * turn runs at the end of the next input.
     */
    List<Effect> finish() {
        Set<FollowUp> due = parts.context.deferred();
        if (!due.isEmpty()) {
            for (FollowUp step : STEPS) {
                if (due.remove(step)) {
                    run(step);
                }
            }
        }
        parts.membership.quorumMembers().discovery().onInputEnded();
        return parts.context.takeEffects();
    }

    private void run(FollowUp step) {
        switch (step) {
            case CLOCK -> checkClock();
            case MODES -> parts.modes.adoptReceived();
            case CONTACTS -> parts.outbox.takeContacts().forEach(parts.syncs::probe);
            case MEMBERS -> {
                if (parts.membership.updatePeers()) {
                    onMembersChanged();
                }
            }
            case NEEDS -> {
                parts.syncs.forgetDeparted();
                List<List<NodeId>> needs = new ArrayList<>(parts.pushScheduler.requiredPeers());
                needs.add(parts.selection.neighbours());
                parts.links.keep(
                        parts.selection.nearestNeighbours(),
                        needs,
                        parts.pushScheduler.requiredPeersInZone(),
                        parts.pushScheduler.sourcesOfReader());
            }
            case CONNECTIONS -> {
                parts.links.settle();
                parts.links.takeRemoved().forEach(this::onLinkRemoved);
            }
            case GARBAGE_COLLECTION -> parts.context.garbageCollection().run();
            case CONFIRMATIONS -> {
                parts.confirmations.advance();
                if (parts.context.deferred().remove(FollowUp.CONNECTIONS)) {
                    run(FollowUp.CONNECTIONS); // A question may need a connection.
                }
            }
            case FETCHES -> parts.syncs.resumeFetches();
            case AGREEMENT -> parts.agreement.report();
            case RECEIPTS -> parts.confirmations.checkPendingRequests();
            case PUSHES -> parts.pushScheduler.flush();
        }
    }

    /** Timers do not run while the machine is suspended, so values that expired meanwhile are removed here. */
    private void checkClock() {
        long sleptMillis = parts.context.physicalClock().takeSlept();
        if (!parts.context.physicalClock().isStepUndecided()) {
            parts.topics.all().forEach(topic -> topic.onClockStepDecided(sleptMillis));
        }
        parts.topics.all().forEach(topic -> topic.onClockChecked(/* hasSlept= */ sleptMillis > 0));
        if (sleptMillis > 0) {
            parts.topics.all().forEach(topic -> topic.expireDue(0));
        }

        parts.histories.beginNewIfNeeded();
    }

    private void onLinkRemoved(PeerLink link) {
        parts.pushScheduler.onLinkRemoved(link);
        parts.syncs.onLinkClosed(link);
        parts.membership.onLinkRemoved(link.peer());
        parts.confirmations.onDisconnected(link.peer());
    }

    void onMembersChanged() {
        parts.peers.departed().stream()
                .filter(parts.membership.quorumMembers()::hasFailed)
                .forEach(parts.links::onFailed);
        parts.topics.all().forEach(OpenTopic::onMembersChanged);
        parts.holderReports.onMembersChanged();
        parts.pushScheduler.onMembersChanged();
        parts.confirmations.onMembersChanged();
    }
}
