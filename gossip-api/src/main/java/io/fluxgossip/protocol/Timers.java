package io.fluxgossip.protocol;

import io.fluxgossip.protocol.broadcast.PushScheduler;
import io.fluxgossip.protocol.broadcast.PushTargets;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.Timer;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.exchange.AgreementTracker;
import io.fluxgossip.protocol.exchange.Rounds;
import io.fluxgossip.protocol.exchange.UrgentPulls;
import io.fluxgossip.protocol.link.ConnectionPool;
import io.fluxgossip.protocol.link.PeerLink;
import io.fluxgossip.protocol.membership.Membership;
import io.fluxgossip.protocol.receipt.ReceiptExchange;
import io.fluxgossip.protocol.topic.OpenTopic;
import io.fluxgossip.protocol.topic.Topics;
import java.util.List;
import java.util.function.Consumer;

/** Processes timers that have expired. */
record Timers(
        CoreContext context,
        Topics topics,
        Membership membership,
        ConnectionPool links,
        PushScheduler pushScheduler,
        PushTargets targets,
        UrgentPulls urgent,
        Rounds rounds,
        AgreementTracker agreement,
        ReceiptExchange receipts)
        implements Timer.Handler {

    /** Nothing if the topic was closed meanwhile. */
    private void ifOpen(String name, Consumer<OpenTopic> action) {
        OpenTopic topic = topics.find(name);
        if (topic != null) {
            action.accept(topic);
        }
    }

    @Override
    public void round(Timer.Round timer) {
        rounds.begin(timer.intervalMillis());
    }

    @Override
    public void window(Timer.Window timer) {
        ifOpen(timer.topic(), targets::endWindow);
    }

    @Override
    public void windowReview(Timer.WindowReview timer) {
        ifOpen(timer.topic(), targets::adaptWindow);
    }

    @Override
    public void trailingAnnouncement(Timer.TrailingAnnouncement timer) {
        ifOpen(timer.topic(), pushScheduler::announceTrailing);
    }

    @Override
    public void rumorRound(Timer.RumorRound timer) {
        ifOpen(timer.topic(), pushScheduler::rumorsDue);
    }

    @Override
    public void missingReview(Timer.MissingReview timer) {
        ifOpen(timer.topic(), pushScheduler::lookForOverdue);
    }

    @Override
    public void agreementRequest(Timer.AgreementRequest timer) {
        ifOpen(timer.topic(), agreement::seek);
    }

    @Override
    public void garbageCollection(Timer.GarbageCollection timer) {
        ifOpen(timer.topic(), OpenTopic::collectGarbage);
    }

    @Override
    public void expiry(Timer.Expiry timer) {
        ifOpen(timer.topic(), topic -> expire(topic, timer.atMillis()));
    }

    private void expire(OpenTopic topic, long atMillis) {
        List<Update> over = topic.expire(atMillis);
        if (!over.isEmpty()) {
            context.add(new Effect.Changed(topic.name(), over));
        }
    }

    /** The machine has slept, and timers with it: what is over by now ends. */
    void expireAll() {
        topics.all().forEach(topic -> expire(topic, 0));
    }

    @Override
    public void roomReview(Timer.RoomReview timer) {
        ifOpen(timer.topic(), OpenTopic::reviewRoom);
    }

    @Override
    public void memberRound(Timer.MemberRound timer) {
        membership.tick();
    }

    @Override
    public void probeTimeout(Timer.ProbeTimeout timer) {
        membership.late(timer.peer(), timer.probe());
    }

    @Override
    public void suspicionReview(Timer.SuspicionReview timer) {
        membership.suspicion();
    }

    @Override
    public void openExpected(Timer.OpenExpected timer) {
        links.openExpected();
    }

    @Override
    public void initialSync(Timer.InitialSync timer) {
        PeerLink next = links.nextToSync();
        if (next != null) {
            urgent.syncAll(next);
        }
    }

    @Override
    public void peersFirst(Timer.PeersFirst timer) {
        links.initialSync().endPeersFirst();
    }

    @Override
    public void reconnect(Timer.Reconnect timer) {
        links.reconnect();
    }

    @Override
    public void idleReview(Timer.IdleReview timer) {
        links.closeIdle();
    }

    @Override
    public void receiptReview(Timer.ReceiptReview timer) {
        receipts.questions().review();
    }

    @Override
    public void inquiryReview(Timer.InquiryReview timer) {
        receipts.inquiries().repeatOverdue(timer.dueMillis());
    }

    @Override
    public void retry(Timer.Retry timer) {
        PeerLink link = links.up(timer.peer());
        if (link != null && link.number() == timer.link()) {
            urgent.retry(link);
        }
    }
}
