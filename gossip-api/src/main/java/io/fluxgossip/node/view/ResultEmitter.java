package io.fluxgossip.node.view;

import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.stream.ConflatedSubscription;
import io.fluxgossip.node.stream.Subscribers;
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
 * @param <T> the type of a result
 */
final class ResultEmitter<T> {

    private final Loop loop;

    /** Contains the one subscription. */
    private final Subscribers subscribers;

    /** Null until the first result is offered. */
    private volatile @Nullable T newest;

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
            private @Nullable T emitted;

            @Override
            public @Nullable E next() {
                Throwable cause = failure;
                if (cause != null) {
                    throw Exceptions.propagate(cause);
                }
                T result = newest;
                if (result == null || result == emitted || isHeldBack()) {
                    return null;
                }
                E element = elementFactory.between(emitted, result);
                emitted = result;
                if (element != null && pauseMillis > 0) {
                    pause(pauseMillis);
                }
                return element;
            }

            @Override
            protected void release() {
                pauseTimer.dispose();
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
                    subscribers.notifyChanged();
                },
                millis));
    }

    /** Replaces the newest result, and wakes the subscriber unless a pause is in progress. */
    void offer(T result) {
        newest = result;
        if (!isPaused) {
            subscribers.notifyChanged();
        }
    }

    /** Ends the stream: with this error, or after the newest result if the cause is null. */
    void end(@Nullable Throwable cause) {
        failure = cause;
        hasEnded = true;
        subscribers.completeStreams();
    }
}
