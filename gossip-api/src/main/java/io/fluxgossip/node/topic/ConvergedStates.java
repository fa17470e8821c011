package io.fluxgossip.node.topic;

import io.fluxgossip.Ack;
import io.fluxgossip.ReadableTopic;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeClosedException;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.loop.OneTimeSignal;
import io.fluxgossip.node.stream.ConflatedSubscription;
import io.fluxgossip.node.stream.EncodedSnapshot;
import io.fluxgossip.node.stream.Preparation;
import io.fluxgossip.node.stream.SnapshotFeed;
import io.fluxgossip.node.stream.Subscribers;
import io.fluxgossip.protocol.context.InquiryDirection;
import io.fluxgossip.protocol.store.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
 * Implements {@link ReadableTopic#converged(Ack)} for one topic: emits only those states that the members required by
 * an {@link Ack} have confirmed to hold. A state is an {@link EncodedSnapshot} of this node's entries.
 *
 * <p>Subscribers with an equal {@code Ack} share a {@link Feed}, which repeats three steps: it takes the newest state
 * as a candidate, waits until the members hold it, and publishes it. States that arise meanwhile are skipped.
 *
 * <p>The first element of a subscriber must also contain what the members held when it subscribed, which a shared state
 * need not. So a new subscriber waits until this node has caught up with the members, and then has a state confirmed
 * for itself alone. After that it receives the shared states that are newer. The feed begins with the first of those
 * confirmations, so a caller of {@code next()} pays for its own state only.
 *
 * <p>A stream never completes without an element, since {@code next()} would then pass for a confirmation. It waits
 * for its first state also after {@link #completeStreams}, and fails if the topic or the node is closed before.
 */
final class ConvergedStates {

    /** Longest wait in sync mode after which a state is emitted although some of its values have been replaced. */
    private static final long SHORT_WAIT_MILLIS = 1_000;

    private final Loop loop;
    private final SnapshotFeed snapshots;
    private final Store store;
    private final StateConfirmations stateConfirmations;
    private final Supplier<Mode> mode;

    /** The feeds that have subscribers. */
    private final Map<Ack, Feed> feeds = new ConcurrentHashMap<>();

    /** Whether the streams of the topic have been completed, so that subscribers complete after their first state. */
    private volatile boolean isCompleted;

    /** The error for subscribers that have no state yet; null until the topic or the node is closed. */
    private volatile @Nullable Throwable closedError;

    ConvergedStates(
            Loop loop,
            SnapshotFeed snapshots,
            Store store,
            StateConfirmations stateConfirmations,
            Supplier<Mode> mode) {
        this.loop = loop;
        this.snapshots = snapshots;
        this.store = store;
        this.stateConfirmations = stateConfirmations;
        this.mode = mode;
    }

    /** Emits confirmed states with increasing numbers. Consecutive states may have equal entries. */
    Flux<EncodedSnapshot> flux(Ack ack) {
        return flux(ack, Preparation.NONE);
    }

    /** @param preparation applies to each state but the first, and to that when the subscriber demands another one */
    Flux<EncodedSnapshot> flux(Ack ack, Preparation preparation) {
        return Flux.using(() -> acquireFeed(ack), feed -> feed.flux(preparation), this::releaseFeed);
    }

    private Feed acquireFeed(Ack ack) {
        return feeds.compute(ack, (key, existing) -> {
            Feed feed = existing == null ? new Feed(ack) : existing;
            feed.referenceCount++;
            return feed;
        });
    }

    /** Removes and stops a feed when its last subscriber has left. */
    private void releaseFeed(Feed feed) {
        Feed stillUsed =
                feeds.computeIfPresent(feed.ack, (key, existing) -> --existing.referenceCount == 0 ? null : existing);
        if (stillUsed == null) {
            feed.confirmations.dispose();
        }
    }

    /** Records a change of the topic, which the members have yet to confirm. */
    void onTopicChanged() {
        assert loop.isWithin();
        if (!feeds.isEmpty()) {
            feeds.values().forEach(feed -> feed.lag.onChange());
        }
    }

    /** Returns the age of the oldest change whose confirmation a subscriber is waiting for; 0 if there is none. */
    long lagMillis() {
        return feeds.values().stream()
                .mapToLong(feed -> feed.lag.millis())
                .max()
                .orElse(0);
    }

    /** Completes the subscribers after they have received the last confirmed state. */
    void completeStreams() {
        isCompleted = true;
        feeds.values().forEach(feed -> feed.subscribers.completeStreams());
    }

    /** Fails the subscribers that wait for their first state, because the topic or the node is closed. */
    void failWaiting(Throwable reason) {
        closedError = reason;
        feeds.values().forEach(feed -> feed.subscribers.notifyChanged());
    }

    /**
     * Without pushes, each interval about doubles the members that hold a write. Among few members, the write and its
     * confirmation may each wait for an exchange.
     */
    private long usualWaitMillis() {
        Mode current = mode.get();
        int doublings = Integer.SIZE - Integer.numberOfLeadingZeros(stateConfirmations.otherMembers());
        int intervals = current.pushes() ? 0 : Math.max(2, doublings);
        return SHORT_WAIT_MILLIS + intervals * current.interval().toMillis();
    }

    /**
     * Removes the values from a candidate that have expired or lost their owner while the members were asked. A value
     * that a newer write has deleted stays, since that delete is not confirmed yet.
     */
    private EncodedSnapshot withoutExpired(EncodedSnapshot candidate, EncodedSnapshot newest) {
        List<Bytes> expiredKeys = new ArrayList<>();
        newest.forEachChangeSince(candidate, (key, entry, newer) -> {
            if (entry != null && entry.expires() && newer == null) {
                Entry stored = store.get(key);
                boolean isSuperseded = stored != null && !stored.isSameWriteAs(entry);
                if (!isSuperseded) {
                    expiredKeys.add(key);
                }
            }
        });
        return candidate.without(expiredKeys);
    }

    /**
     * A shared state.
     *
     * @param consumed completes when a subscriber has received this state or a newer one, and is ready for the next
     */
    private record Published(EncodedSnapshot state, OneTimeSignal consumed) {}

    /** The state that is confirmed for one new subscriber. It wakes no other, or n arrivals would cost n² wake-ups. */
    private static final class FirstState {
        private final AtomicReference<@Nullable EncodedSnapshot> state = new AtomicReference<>();

        /** Null until the subscription is created. It then finds an earlier state by itself. */
        private volatile @Nullable ConflatedSubscription<?> subscription;

        <T> ConflatedSubscription<T> awaitedBy(ConflatedSubscription<T> created) {
            subscription = created;
            return created;
        }

        void wakeSubscriber() {
            Optional.ofNullable(subscription).ifPresent(ConflatedSubscription::wakeIfWaiting);
        }
    }

    /** Has one state after the other confirmed, for all subscribers with an equal {@link Ack}. */
    private final class Feed {
        private final Ack ack;
        private final Subscribers subscribers = new Subscribers(loop.delivery());
        private final ConfirmationLag lag = new ConfirmationLag(loop::now);
        private final InquiryPace pace = new InquiryPace();
        private final AtomicBoolean isStarted = new AtomicBoolean();

        /** The subscription that confirms the shared states. */
        private final Disposable.Swap confirmations = Disposables.swap();

        /** The newest shared state; null until one is confirmed. */
        private volatile @Nullable Published lastConfirmed;

        /** The error for all subscribers, thrown by the application's predicate in the {@link Ack}; null if none. */
        private volatile @Nullable Throwable failure;

        /** Number of subscribers. Changed only within a {@code compute} call of {@link #feeds}, which is atomic. */
        private int referenceCount;

        /** The wait for the last state, if it was long and values were replaced during it; otherwise 0. */
        private volatile long outdatedWaitMillis;

        Feed(Ack ack) {
            this.ack = ack;
            lag.onConfirmationRequested();
        }

        Flux<EncodedSnapshot> flux(Preparation preparation) {
            if (isCompleted) {
                subscribers.completeStreams();
            }
            FirstState first = new FirstState();
            return Flux.using(
                    () -> firstState()
                            .doOnNext(state -> onFirstState(first, state))
                            .onErrorResume(this::fail)
                            .subscribe(),
                    firstStateRequest -> subscribers.flux(
                            subscriber -> first.awaitedBy(new StateSubscription(subscriber, first.state, preparation))),
                    Disposable::dispose);
        }

        /** Starts to confirm the states after this one, for as long as the feed has subscribers. */
        private void onFirstState(FirstState first, EncodedSnapshot state) {
            first.state.set(state);
            if (!isStarted.compareAndSet(false, true)) {
                first.wakeSubscriber();
                return;
            }
            publish(state);
            long firstNumber = state.number(); // The filter must not retain the state.
            confirmations.update(snapshots
                    .flux()
                    .contextWrite(ConflatedSubscription.LASTING)
                    .filter(newest -> newest.number() > firstNumber)
                    .concatMap(this::confirmAndPublish, 0)
                    .onErrorResume(this::fail)
                    .subscribe());
        }

        /**
         * Emits the first state for a new subscriber: catches up with the members, and has the result confirmed. If a
         * failed member returns before the confirmation, this node may lack its writes, so both steps are repeated.
         */
        private Mono<EncodedSnapshot> firstState() {
            return stateConfirmations
                    .awaitQuorum(
                            InquiryDirection.WE_HOLD_MEMBERS, ack, mode.get().interval())
                    .then(snapshots.flux().next())
                    .flatMap(candidate -> {
                        if (!isStarted.get()) {
                            lag.onConfirmationRequested();
                        }
                        BooleanSupplier hasMemberReturned = stateConfirmations.watchForReturningMembers();
                        return confirm(
                                        candidate,
                                        stateConfirmations.awaitQuorum(
                                                InquiryDirection.MEMBER_HOLDS_OURS,
                                                ack,
                                                mode.get().interval()))
                                .flatMap(state -> hasMemberReturned.getAsBoolean() ? firstState() : Mono.just(state));
                    });
        }

        /**
         * Emits a candidate state when the members have confirmed it. The newest state is confirmed instead if the
         * candidate is outdated, or if this node has withdrawn writes of it, by dating them again after a clock fault
         * or by purging a later delete. The confirmation then proves nothing about those writes.
         */
        private Mono<EncodedSnapshot> confirm(EncodedSnapshot candidate, Mono<Void> inquiry) {
            long startMillis = loop.now();
            Mono<EncodedSnapshot> newestState = Mono.defer(() -> snapshots.currentNumber() == candidate.number()
                    ? Mono.just(candidate)
                    : snapshots.flux().next());
            return inquiry.then(newestState).flatMap(newest -> {
                EncodedSnapshot state = withoutExpired(candidate, newest);
                long waitedMillis = loop.now() - startMillis;
                long previousMillis = outdatedWaitMillis;
                boolean isOutdated = waitedMillis > usualWaitMillis() && newest.replacesValueOf(state);
                outdatedWaitMillis = isOutdated ? waitedMillis : 0;
                // If the last state took as long, the topic is busy, and a newer state would be outdated too.
                boolean isSkipped = isOutdated && waitedMillis > 2 * previousMillis;
                return isSkipped || newest.mayHaveWithdrawnWritesOf(candidate)
                        ? confirm(newest, inquiry)
                        : Mono.just(state);
            });
        }

        /** Completes when a state is published, and the next inquiry may begin. */
        private Mono<Void> confirmAndPublish(EncodedSnapshot candidate) {
            lag.onConfirmationRequested();
            stateConfirmations.onInquiry(pace);
            Mono<Void> inquiry = stateConfirmations.awaitQuorum(
                    InquiryDirection.MEMBER_HOLDS_OURS, ack, mode.get().interval());
            return confirm(candidate, inquiry).map(this::publish).flatMap(this::pauseAfter);
        }

        /**
         * A subscriber that is still busy with a state would skip the next one, so only a waiting one shortens the
         * pause.
         */
        private Mono<Void> pauseAfter(Published published) {
            return stateConfirmations
                    .pauseUntil(pace.earliestMillis())
                    .then(published.consumed().asMono().or(stateConfirmations.pauseUntil(pace.usualMillis())));
        }

        private Published publish(EncodedSnapshot state) {
            Published published = new Published(state, new OneTimeSignal());
            lastConfirmed = published;
            lag.onConfirmed();
            subscribers.notifyChanged();
            return published;
        }

        /**
         * Passes an error to the subscribers, unless the node is closed: {@link #failWaiting} handles that. The error
         * ends here, since Reactor would log it as dropped if the last subscriber has just been cancelled.
         */
        private <T> Mono<T> fail(Throwable cause) {
            if (!(cause instanceof NodeClosedException) && !loop.isClosed()) {
                failure = cause;
                subscribers.notifyChanged();
            }
            return Mono.empty();
        }

        /** Emits nothing until the subscriber's own first state is confirmed, and then always the newest state. */
        private final class StateSubscription extends ConflatedSubscription<EncodedSnapshot> {

            /** Contains the subscriber's own first state from its confirmation until the first element is emitted. */
            private final AtomicReference<@Nullable EncodedSnapshot> first;

            private final Preparation preparation;
            private final Runnable retry = this::wakeIfWaiting;
            private @Nullable EncodedSnapshot lastEmitted;

            /** The next element while it is not prepared. */
            private @Nullable EncodedSnapshot unprepared;

            StateSubscription(
                    CoreSubscriber<? super EncodedSnapshot> subscriber,
                    AtomicReference<@Nullable EncodedSnapshot> first,
                    Preparation preparation) {
                super(subscriber, subscribers);
                this.first = first;
                this.preparation = preparation;
            }

            @Override
            public @Nullable EncodedSnapshot next() {
                Throwable cause = failure;
                if (cause != null) {
                    throw Exceptions.propagate(cause);
                }
                EncodedSnapshot element = lastEmitted == null ? firstElement() : laterElement(lastEmitted);
                if (element != null) {
                    lastEmitted = element;
                }
                return element;
            }

            private @Nullable EncodedSnapshot firstElement() {
                EncodedSnapshot own = first.getAndSet(null);
                Throwable closed = closedError;
                if (own == null && closed != null) {
                    throw Exceptions.propagate(closed);
                }
                Published shared = lastConfirmed;
                return own != null && shared != null && shared.state().number() > own.number() ? shared.state() : own;
            }

            private @Nullable EncodedSnapshot laterElement(EncodedSnapshot last) {
                Published shared = lastConfirmed;
                if (unprepared == null && shared != null && shared.state().number() > last.number()) {
                    unprepared = shared.state();
                }
                EncodedSnapshot element = unprepared;
                if (!preparation.tryFor(element == null ? last : element, retry)) {
                    return null;
                }
                unprepared = null;
                if (element == null && shared != null) {
                    shared.consumed().complete();
                }
                return element;
            }

            @Override
            protected boolean hasReachedEnd(@Nullable EncodedSnapshot element) {
                return lastEmitted != null && unprepared == null;
            }
        }
    }
}
