package io.fluxgossip.node.topic;

import io.fluxgossip.Ack;
import io.fluxgossip.Agreement;
import io.fluxgossip.model.NodeClosedException;
import io.fluxgossip.node.join.Joining;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.pipeline.Pipeline;
import io.fluxgossip.node.stream.Latest;
import io.fluxgossip.node.stream.Subscribers;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.Inquiry;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Emits how many members hold the same as this node, and by how much the others can be behind. While there are
 * subscribers, the core compares hashes for the first figure, and members confirm states for the second.
 */
public final class AgreementFeed {

    /** Time between two elements while only the lag grows. */
    private static final long TICK_MILLIS = 1_000;

    private final Loop loop;
    private final GossipCore core;
    private final Pipeline.Inlet inlet;
    private final String topic;
    private final Joining joining;
    private final Quorums quorums;
    private final Subscribers subscribers;
    private final AtomicInteger watching = new AtomicInteger();
    private final Lag lag;
    private volatile @Nullable Report latest;

    // Within the loop:
    private Disposable confirming = Disposables.disposed();
    private boolean ticking;

    /** @param atMillis makes a report differ from an earlier one with the same counts */
    private record Report(Effect.Agreed counts, long atMillis) {}

    public AgreementFeed(
            Loop loop, GossipCore core, Pipeline.Inlet inlet, String topic, Joining joining, Quorums quorums) {
        this.loop = loop;
        this.core = core;
        this.inlet = inlet;
        this.topic = topic;
        this.joining = joining;
        this.quorums = quorums;
        this.subscribers = new Subscribers(loop.timers(), loop.delivery());
        this.lag = new Lag(loop::now);
    }

    /** Emits what is known, and each change of it, once this node knows who the other members are. */
    Flux<Agreement> flux() {
        Flux<Report> watched = Flux.defer(() -> {
            if (watching.getAndIncrement() == 0) {
                informCore();
            }
            return reports().doFinally(end -> {
                if (watching.decrementAndGet() == 0) {
                    informCore();
                }
            });
        });
        return joining.whenAllAreKnown().onErrorComplete().thenMany(watched).map(report -> agreement(report.counts()));
    }

    /** The first subscriber has come, or the last one has left. */
    private void informCore() {
        inlet.input(now -> core.watch(now, topic, isWatched()));
    }

    private Flux<Report> reports() {
        return subscribers.flux(subscriber -> new Latest<>(subscriber, subscribers, () -> latest));
    }

    /** Members that have failed count while this node is isolated: they may only be cut off, with other states. */
    private Agreement agreement(Effect.Agreed told) {
        int all = told.members() + joining.cutOff();
        long behind = told.holding() == all ? 0 : Math.max(lag.millis(), loop.now() - told.sinceMillis());
        return new Agreement(all, told.holding(), Duration.ofMillis(behind));
    }

    /** Returns {@link Agreement#behind}; 0 without subscribers. */
    long lagMillis() {
        Report now = latest;
        return now == null ? 0 : agreement(now.counts()).behind().toMillis();
    }

    /** Called within the loop. New subscribers do not begin with an earlier result. */
    private boolean isWatched() {
        latest = null;
        confirming.dispose();
        boolean isWatched = watching.get() > 0;
        if (isWatched) {
            confirming = reports()
                    .concatMap(changed -> confirm(), 0)
                    .onErrorComplete(NodeClosedException.class)
                    .subscribe();
        }
        return isWatched;
    }

    private Mono<Void> confirm() {
        lag.pin();
        return Mono.when(
                quorums.reach(Inquiry.MEMBER_HOLDS_OURS, Ack.all(), null).doOnSuccess(held -> lag.confirmed()),
                quorums.pause());
    }

    /** Within the loop: the topic has changed. */
    void topicChanged() {
        lag.changed();
    }

    /** Within the loop: the core has a new result. */
    void changed(Effect.Agreed now) {
        latest = new Report(now, loop.now());
        subscribers.changed();
        if (!ticking) {
            ticking = true;
            loop.later(() -> loop.submit(this::tick), TICK_MILLIS);
        }
    }

    private void tick() {
        ticking = false;
        Report now = latest;
        if (now != null && !inlet.isClosed() && !agreement(now.counts()).isComplete()) {
            changed(now.counts());
        }
    }

    void end() {
        subscribers.end();
        loop.run(() -> confirming.dispose());
    }
}
