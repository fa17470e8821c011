package io.fluxgossip.node.topic;

import io.fluxgossip.Ack;
import io.fluxgossip.Agreement;
import io.fluxgossip.model.NodeClosedException;
import io.fluxgossip.node.join.Joining;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.pipeline.TopicWriter;
import io.fluxgossip.node.stream.Subscribers;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.InquiryDirection;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Implements {@code Topic.agreement()} for one topic: emits how many members hold the same state as this node, and by
 * how much time the other members can be behind.
 *
 * <p>Both figures cost messages, so they are determined only while the stream has subscribers:
 *
 * <ul>
 *   <li>The core counts the members by comparing hashes in its exchanges, and reports them as {@link Effect.Agreed}.
 *   <li>After a report, this class has all members confirm that they hold the current state of this node. The age of
 *       the oldest change without a confirmation ({@link ConfirmationLag}) bounds the time. Counting alone cannot
 *       do that, since hashes are rarely equal while writes continue.
 * </ul>
 */
public final class AgreementFeed {

    /** Interval at which an incomplete agreement is emitted again, since its lag grows without a new report. */
    private static final long REFRESH_MILLIS = 1_000;

    private final Loop loop;
    private final GossipCore core;
    private final TopicWriter topicWriter;
    private final String topic;
    private final Joining joining;
    private final StateConfirmations stateConfirmations;
    private final Subscribers subscribers;

    /** Number of subscribers of the application. It excludes {@link #confirmations}, which also reads the reports. */
    private final AtomicInteger subscriberCount = new AtomicInteger();

    private final ConfirmationLag lag;

    /** The latest report of the core; null without subscribers, and until the core has first reported. */
    private volatile @Nullable Report latestReport;

    /** The subscription that requests confirmations, one at a time. */
    private Disposable confirmations = Disposables.disposed();

    /** Whether {@link #refresh} is scheduled. */
    private boolean isRefreshScheduled;

    /**
     * The counts of the core at one time.
     *
     * @param atMillis makes a report differ from an earlier one with the same counts, so that it is emitted again
     */
    private record Report(Effect.Agreed counts, long atMillis) {}

    public AgreementFeed(
            Loop loop,
            GossipCore core,
            TopicWriter topicWriter,
            String topic,
            Joining joining,
            StateConfirmations stateConfirmations) {
        this.loop = loop;
        this.core = core;
        this.topicWriter = topicWriter;
        this.topic = topic;
        this.joining = joining;
        this.stateConfirmations = stateConfirmations;
        this.subscribers = new Subscribers(loop.delivery());
        this.lag = new ConfirmationLag(loop::now);
    }

    /** Emits the current agreement and each change of it, from the time when this node knows all members. */
    Flux<Agreement> flux() {
        Flux<Report> countedReports = Flux.defer(() -> {
            if (subscriberCount.getAndIncrement() == 0) {
                updateWatching();
            }
            return reports().doFinally(signal -> {
                if (subscriberCount.decrementAndGet() == 0) {
                    updateWatching();
                }
            });
        });
        return joining.whenAllMembersKnown()
                .onErrorComplete()
                .thenMany(countedReports)
                .map(report -> toAgreement(report.counts()));
    }

    /** Starts counting and confirming when the first subscriber arrives, and stops both when the last leaves. */
    private void updateWatching() {
        topicWriter.submitInput(now -> {
            latestReport = null; // New subscribers must not begin with an outdated report.
            confirmations.dispose();
            boolean hasSubscribers = subscriberCount.get() > 0;
            if (hasSubscribers) {
                confirmations = reports()
                        .concatMap(report -> confirmCurrentState(), 0)
                        .onErrorComplete(NodeClosedException.class)
                        .subscribe();
            }
            return core.watchAgreement(now, topic, hasSubscribers);
        });
    }

    private Flux<Report> reports() {
        return subscribers.latest(() -> latestReport);
    }

    /** Includes failed members while this node is isolated: they may be up behind a partition, with other states. */
    private Agreement toAgreement(Effect.Agreed counts) {
        int memberCount = counts.members() + joining.cutOffMemberCount();
        boolean isComplete = counts.holding() == memberCount;
        long behindMillis = isComplete ? 0 : Math.max(lag.millis(), loop.now() - counts.sinceMillis());
        return new Agreement(memberCount, counts.holding(), Duration.ofMillis(behindMillis));
    }

    /** Returns {@link Agreement#behind} in milliseconds; 0 without subscribers. */
    long lagMillis() {
        Report report = latestReport;
        return report == null ? 0 : toAgreement(report.counts()).behind().toMillis();
    }

    /** Completes when all members hold the current state, and the minimum time between two inquiries has passed. */
    private Mono<Void> confirmCurrentState() {
        lag.onConfirmationRequested();
        return Mono.when(
                stateConfirmations
                        .awaitQuorum(InquiryDirection.MEMBER_HOLDS_OURS, Ack.all(), null)
                        .doOnSuccess(held -> lag.onConfirmed()),
                stateConfirmations.pauseBetweenInquiries());
    }

    /** Records a change of the topic, which the members have yet to confirm. */
    void onTopicChanged() {
        assert loop.isWithin();
        lag.onChange();
    }

    /** Passes counts of the core to the subscribers. */
    void publish(Effect.Agreed counts) {
        assert loop.isWithin();
        latestReport = new Report(counts, loop.now());
        subscribers.notifyChanged();
        if (!isRefreshScheduled) {
            isRefreshScheduled = true;
            loop.schedule(() -> loop.submit(this::refresh), REFRESH_MILLIS);
        }
    }

    /** Emits the latest counts again with the current lag, unless all members agree. */
    private void refresh() {
        assert loop.isWithin();
        isRefreshScheduled = false;
        Report report = latestReport;
        if (report == null || topicWriter.isClosed()) {
            return;
        }
        if (!toAgreement(report.counts()).isComplete()) {
            publish(report.counts());
        }
    }

    /** Completes the subscribers, and stops requesting confirmations. */
    void completeStreams() {
        subscribers.completeStreams();
        loop.run(() -> confirmations.dispose());
    }
}
