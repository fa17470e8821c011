package io.fluxgossip.node.topic;

import io.fluxgossip.Ack;
import io.fluxgossip.ReadableTopic;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeClosedException;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.stream.ConflatedSubscription;
import io.fluxgossip.node.stream.Moment;
import io.fluxgossip.node.stream.Moments;
import io.fluxgossip.node.stream.Subscribers;
import io.fluxgossip.protocol.context.Inquiry;
import io.fluxgossip.protocol.store.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.CoreSubscriber;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The states of one topic that members have confirmed: pins a {@link Moment}, waits until the members hold it, emits
 * it, and pins the newest one. Subscribers with an equal {@link Ack} share that work.
 *
 * <p>A new subscriber first waits until this node holds what the members hold, and has a state of its own confirmed.
 * After that it receives the shared states that are newer.
 */
final class ConvergedStates {

    private final Loop loop;
    private final Moments moments;
    private final Store store;
    private final Quorums quorums;
    private final Supplier<Mode> mode;
    private final Map<Ack, Feed> feeds = new ConcurrentHashMap<>();
    private volatile boolean ended;

    ConvergedStates(Loop loop, Moments moments, Store store, Quorums quorums, Supplier<Mode> mode) {
        this.loop = loop;
        this.moments = moments;
        this.store = store;
        this.quorums = quorums;
        this.mode = mode;
    }

    /** See {@link ReadableTopic#converged(Ack)}. The numbers of the moments rise; their entries may be equal. */
    Flux<Moment> flux(Ack who) {
        return Flux.using(() -> join(who), Feed::flux, this::leave);
    }

    private Feed join(Ack who) {
        return feeds.compute(who, (same, known) -> {
            Feed feed = known == null ? new Feed(who) : known;
            feed.users++;
            return feed;
        });
    }

    private void leave(Feed feed) {
        if (feeds.computeIfPresent(feed.who, (same, known) -> --known.users == 0 ? null : known) == null) {
            feed.running.dispose();
        }
    }

    /** Within the loop: readers see a change. */
    void changed() {
        if (!feeds.isEmpty()) {
            feeds.values().forEach(feed -> feed.lag.changed());
        }
    }

    /** Returns the longest time for which a subscriber has been waiting for a change to be confirmed. */
    long lagMillis() {
        return feeds.values().stream()
                .mapToLong(feed -> feed.lag.millis())
                .max()
                .orElse(0);
    }

    /** Subscribers receive the last confirmed state, and complete. */
    void end() {
        ended = true;
        feeds.values().forEach(feed -> feed.subscribers.end());
    }

    /** Emits a pinned state when members have confirmed it, or a later one if the confirmation proves nothing. */
    private Mono<Moment> confirm(Moment pinned, Ack who) {
        return quorums.reach(Inquiry.MEMBER_HOLDS_OURS, who, mode.get().interval())
                .then(moments.flux().next())
                .flatMap(now ->
                        now.hasWithdrawnWritesOf(pinned) ? confirm(now, who) : Mono.just(withoutEnded(pinned, now)));
    }

    /** Values that have expired or lost their owner while the members were asked are not emitted. */
    private Moment withoutEnded(Moment pinned, Moment now) {
        List<Bytes> endedKeys = new ArrayList<>();
        pinned.entries().forEachDifference(now.entries(), key -> {
            Entry entry = pinned.entries().get(key);
            if (entry != null && entry.expires() && now.entries().get(key) == null) {
                Entry last = store.get(key);
                if (last == null || last.isSameWriteAs(entry)) {
                    endedKeys.add(key);
                }
            }
        });
        return pinned.without(endedKeys);
    }

    /** The states for one {@link Ack}. */
    private final class Feed {
        private final Ack who;
        private final Subscribers subscribers = new Subscribers(loop.timers(), loop.delivery());
        private final Lag lag = new Lag(loop::now);
        private final AtomicBoolean started = new AtomicBoolean();
        private final Disposable.Swap running = Disposables.swap();
        private volatile @Nullable Moment confirmed;

        /** What a predicate of the application has thrown. */
        private volatile @Nullable Throwable failure;

        /** Changed only while the map of feeds computes its entry. */
        private int users;

        Feed(Ack who) {
            this.who = who;
        }

        Flux<Moment> flux() {
            if (ended) {
                return Flux.empty();
            }
            if (started.compareAndSet(false, true)) {
                running.update(moments.flux().concatMap(this::advanceTo, 0).subscribe(null, this::fail));
            }
            AtomicReference<@Nullable Moment> first = new AtomicReference<>();
            return Flux.using(
                    () -> firstState().doOnNext(first::set).subscribe(state -> subscribers.changed(), this::fail),
                    asking -> subscribers.flux(subscriber -> new Reader(subscriber, first)),
                    Disposable::dispose);
        }

        /** A failed member that returns before the state is confirmed counts, so this node catches up once more. */
        private Mono<Moment> firstState() {
            return quorums.reach(Inquiry.WE_HOLD_MEMBERS, who, mode.get().interval())
                    .then(moments.flux().next())
                    .flatMap(pinned -> {
                        BooleanSupplier hasReturned = quorums.watchFailed();
                        return confirm(pinned, who)
                                .flatMap(state -> hasReturned.getAsBoolean() ? firstState() : Mono.just(state));
                    });
        }

        private Mono<Void> advanceTo(Moment pinned) {
            lag.pin();
            return Mono.when(confirm(pinned, who).doOnNext(this::publish), quorums.pause());
        }

        private void publish(Moment state) {
            confirmed = state;
            lag.confirmed();
            subscribers.changed();
        }

        private void fail(Throwable cause) {
            if (!(cause instanceof NodeClosedException) && !loop.isClosed()) {
                failure = cause;
                subscribers.changed();
            }
        }

        /** One subscriber. */
        private final class Reader extends ConflatedSubscription<Moment> {
            private final AtomicReference<@Nullable Moment> first;
            private @Nullable Moment emitted;

            Reader(CoreSubscriber<? super Moment> subscriber, AtomicReference<@Nullable Moment> first) {
                super(subscriber, subscribers);
                this.first = first;
            }

            @Override
            public @Nullable Moment next() {
                Throwable cause = failure;
                if (cause != null) {
                    throw Exceptions.propagate(cause);
                }
                Moment before = emitted;
                Moment own = before == null ? first.getAndSet(null) : before;
                if (own == null) {
                    return null;
                }
                Moment shared = confirmed;
                boolean isNewer = shared != null && shared.number() > own.number();
                emitted = isNewer ? shared : own;
                return isNewer || before == null ? emitted : null;
            }
        }
    }
}
