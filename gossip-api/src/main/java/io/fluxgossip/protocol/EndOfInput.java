package io.fluxgossip.protocol;

import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.FollowUp;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.List;
import java.util.Set;

/** Does the work that the parts of a core have left to the end of an input. */
final class EndOfInput {

    private static final List<FollowUp> STEPS = List.of(FollowUp.values());

    private final CoreParts parts;

    EndOfInput(CoreParts parts) {
        this.parts = parts;
    }

    /** Processes an input; returns its effects. */
    List<Effect> process(long now, Runnable input) {
        parts.context.begin(now);
        input.run();
        return finish();
    }

    /** Does the work that an input has left, and returns all its effects. */
    List<Effect> finish() {
        settle();
        return parts.context.takeEffects();
    }

    /** Runs the due steps in their order. A step that becomes due after its turn runs after the next input. */
    private void settle() {
        Set<FollowUp> due = parts.context.due();
        if (due.isEmpty()) {
            return;
        }
        for (FollowUp step : STEPS) {
            if (due.remove(step)) {
                run(step);
            }
        }
    }

    private void run(FollowUp step) {
        switch (step) {
            case CLOCK -> reviewClock();
            case MODES -> parts.modes.adoptReceived();
            case CONTACTS -> parts.exchanges.contactWaiting();
            case MEMBERS -> reviewMembers();
            case NEEDS -> parts.links.keep(parts.pushScheduler.needs());
            case CONNECTIONS -> reviewConnections();
            case FETCHES -> parts.stateFetcher.resume();
            case AGREEMENT -> parts.agreement.report();
            case RECEIPTS -> parts.receiptExchange.review();
            case PUSHES -> parts.pushScheduler.flush();
        }
    }

    private void reviewClock() {
        long sleptMillis = parts.context.physicalClock().takeSlept();
        if (!parts.context.physicalClock().isStepUndecided()) {
            parts.topics.all().forEach(topic -> topic.stepDecided(sleptMillis));
        }
        if (sleptMillis > 0) {
            parts.timers.expireAll();
        }
        parts.histories.review();
    }

    private void reviewMembers() {
        if (parts.membership.settle()) {
            membersChanged();
        }
    }

    private void reviewConnections() {
        parts.links.settle();
        parts.links.takeGone().forEach(this::noteGone);
    }

    private void noteGone(PeerLink link) {
        parts.pushScheduler.linkGone(link);
        parts.stateFetcher.noteGone(link);
        parts.membership.gone(link.peer());
        parts.receiptExchange.gone(link.peer());
    }

    /** Informs the parts that members have joined or departed. */
    void membersChanged() {
        parts.topics.all().forEach(OpenTopic::membersChanged);
        parts.pushScheduler.membersChanged();
        parts.receiptExchange.inquiries().membersChanged();
    }
}
