package io.fluxgossip.node.view;

import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.stream.ConflatedSubscription;
import io.fluxgossip.node.stream.Rows;
import io.fluxgossip.node.stream.Subscribers;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;

/**
 * Passes the results of a view from the {@link ViewEngine} to one subscriber. It keeps only the newest result and
 * the last emitted one, so a slow subscriber skips intermediate results and never delays the engine. It can also
 * enforce a pause between two elements.
 *
 * <p>The emitted rows become a copy of their own as the view changes. So they are given up if the subscriber has
 * <i>stalled</i>, and its next element is a first one again.
 *
 * @param <T> the type of a result
 */
final class ResultEmitter<T> {

    /** Time for which a subscriber may leave a newer result untaken before it counts as stalled. */
    private static final long STALL_MILLIS = 60_000;

    /** Upper limit of that time for a subscriber that has returned from a stall. */
    private static final long MAX_STALL_MILLIS = 3_600_000;

    private static final long NOT_DUE = -1;

    private final Loop loop;

    /** Contains the one subscription. */
    private final Subscribers subscribers;

    /** Null until the first result is offered. */
    private volatile @Nullable T newest;

    /** The result that was emitted last; null before the first, and after a stall. */
    private final AtomicReference<@Nullable T> emitted = new AtomicReference<>();

    /** The time since which the subscriber could have taken a result, or {@link #NOT_DUE}. */
    private volatile long dueMillis = NOT_DUE;

    /** After a stall it is twice as long as that was, or a client that needs long for a reset would get only resets. */
    private volatile long patienceMillis = STALL_MILLIS;

    private final AtomicBoolean isStallTimerSet = new AtomicBoolean();
    private final Disposable.Swap stallTimer = Disposables.swap();

    private volatile @Nullable Throwable failure;
    private volatile boolean hasEnded;
    private volatile boolean isPaused;

    /** The timer that ends the current pause. */
    private final Disposable.Swap pauseTimer = Disposables.swap();

    /** Creates the element that the subscriber receives for a new result: the result itself, or a difference. */
    @FunctionalInterface
    interface ElementFactory<T, E> {

        /** Returns null if nothing is to be emitted; {@code before} is null for the first element. */
        @Nullable
        E between(@Nullable T before, T after);
    }

    ResultEmitter(Loop loop) {
        this.loop = loop;
        this.subscribers = new Subscribers(loop.delivery());
    }

    /**
     * Returns the stream for the subscriber.
     *
     * @param pauseMillis shortest time between two elements, except before the last one; 0 for no pause
     */
    @SuppressWarnings("ReferenceEquality") // an unchanged result is the same object
    <E> Flux<E> flux(ElementFactory<T, E> elementFactory, long pauseMillis) {
        return subscribers.<E>flux(actual -> new ConflatedSubscription<E>(actual, subscribers) {

            @Override
            public @Nullable E next() {
                Throwable cause = failure;
                if (cause != null) {
                    throw Exceptions.propagate(cause);
                }
                T result = newest;
                if (result == null || result == emitted.get() || isHeldBack()) {
                    return null;
                }
                long sinceMillis = dueMillis;
                boolean hasStalled = sinceMillis != NOT_DUE && emitted.get() == null;
                patienceMillis = hasStalled ? Math.min(2 * (loop.now() - sinceMillis), MAX_STALL_MILLIS) : STALL_MILLIS;
                dueMillis = NOT_DUE;
                E element = elementFactory.between(emitted.getAndSet(result), result);
                if (element != null && pauseMillis > 0) {
                    pause(pauseMillis);
                }
                return element;
            }

            @Override
            protected void release() {
                pauseTimer.dispose();
                stallTimer.dispose();
            }
        });
    }

    /** Returns whether a pause delays the next element. The last element is never delayed. */
    private boolean isHeldBack() {
        return isPaused && !hasEnded;
    }

    private void pause(long millis) {
        isPaused = true;
        pauseTimer.replace(loop.schedule(
                () -> {
                    isPaused = false;
                    onDue();
                },
                millis));
    }

    /** Replaces the newest result, and wakes the subscriber unless a pause is in progress. */
    void offer(T result) {
        newest = result;
        if (!isPaused) {
            onDue();
        }
    }

    /** Wakes the subscriber, and watches whether it takes the newest result. */
    private void onDue() {
        if (dueMillis == NOT_DUE && isBehindWithRows()) {
            dueMillis = loop.now();
            checkForStallIn(STALL_MILLIS);
        }
        subscribers.notifyChanged();
    }

    /** Other results are small. They are kept, so that no element repeats the one before it. */
    @SuppressWarnings("ReferenceEquality") // an unchanged result is the same object
    private boolean isBehindWithRows() {
        Object last = emitted.get();
        return last != newest && (last instanceof Optional<?> row ? row.orElse(null) : last) instanceof Rows;
    }

    private void checkForStallIn(long millis) {
        if (!isStallTimerSet.get() && isStallTimerSet.compareAndSet(false, true)) {
            stallTimer.replace(loop.schedule(this::checkForStall, millis));
        }
    }

    private void checkForStall() {
        isStallTimerSet.set(false);
        T last = emitted.get();
        long sinceMillis = dueMillis;
        if (sinceMillis == NOT_DUE || isPaused || !isBehindWithRows()) {
            dueMillis = NOT_DUE;
        } else if (loop.now() - sinceMillis >= patienceMillis) {
            emitted.compareAndSet(last, null);
        } else {
            checkForStallIn(Math.min(STALL_MILLIS, sinceMillis + patienceMillis - loop.now()));
        }
    }

    /** Ends the stream: with this error, or after the newest result if the cause is null. */
    void end(@Nullable Throwable cause) {
        failure = cause;
        hasEnded = true;
        subscribers.completeStreams();
    }
}
