package io.fluxgossip.protocol;

import io.fluxgossip.protocol.broadcast.PushScheduler;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.FollowUp;
import io.fluxgossip.protocol.exchange.AgreementTracker;
import io.fluxgossip.protocol.exchange.ExchangeSender;
import io.fluxgossip.protocol.exchange.StateFetcher;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.membership.Membership;
import io.fluxgossip.protocol.receipt.ReceiptExchange;
import io.fluxgossip.protocol.topic.OpenTopic;
import io.fluxgossip.protocol.topic.Topics;
import java.util.List;
import java.util.Set;

/** Does the work that the parts of a core have left to the end of an input. */
final class EndOfInput {

    private static final List<FollowUp> STEPS = List.of(FollowUp.values());

    private final CoreContext context;
    private final Timers timers;
    private final WriterHistories histories;
    private final Modes modes;
    private final ExchangeSender exchanges;
    private final Membership membership;
    private final Topics topics;
    private final ConnectionPool links;
    private final StateFetcher stateFetcher;
    private final AgreementTracker agreement;
    private final ReceiptExchange receiptExchange;
    private final PushScheduler pushScheduler;

    EndOfInput(CoreParts parts) {
        context = parts.context();
        timers = parts.timers();
        histories = parts.histories();
        modes = parts.modes();
        exchanges = parts.exchanges();
        membership = parts.membership();
        topics = parts.topics();
        links = parts.links();
        stateFetcher = parts.stateFetcher();
        agreement = parts.agreement();
        receiptExchange = parts.receiptExchange();
        pushScheduler = parts.pushScheduler();
    }

    /** Processes an input; returns its effects. */
    List<Effect> process(long now, Runnable input) {
        context.begin(now);
        input.run();
        return finish();
    }

    /** An input has been processed; returns its effects. */
    List<Effect> finish() {
        settle();
        return context.takeEffects();
    }

    /** What a step leaves to one before it, or to itself, is done after the next input. */
    private void settle() {
        Set<FollowUp> due = context.due();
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
            case MODES -> modes.adoptReceived();
            case CONTACTS -> exchanges.contactWaiting();
            case MEMBERS -> reviewMembers();
            case NEEDS -> links.keep(pushScheduler.needs());
            case CONNECTIONS -> reviewConnections();
            case FETCHES -> stateFetcher.resume();
            case AGREEMENT -> agreement.report();
            case RECEIPTS -> receiptExchange.review();
            case PUSHES -> pushScheduler.flush();
        }
    }

    private void reviewClock() {
        long sleptMillis = context.physicalClock().takeSlept();
        if (!context.physicalClock().isStepUndecided()) {
            topics.all().forEach(topic -> topic.stepDecided(sleptMillis));
        }
        if (sleptMillis > 0) {
            timers.expireAll();
        }
        histories.review();
    }

    private void reviewMembers() {
        if (membership.settle()) {
            membersChanged();
        }
    }

    private void reviewConnections() {
        links.settle();
        links.takeGone().forEach(this::noteGone);
    }

    private void noteGone(PeerLink link) {
        pushScheduler.linkGone(link);
        stateFetcher.noteGone(link);
        membership.gone(link.peer());
        receiptExchange.gone(link.peer());
    }

    /** Others are taken to be there than before. */
    void membersChanged() {
        topics.all().forEach(OpenTopic::membersChanged);
        pushScheduler.membersChanged();
        receiptExchange.inquiries().membersChanged();
    }
}
