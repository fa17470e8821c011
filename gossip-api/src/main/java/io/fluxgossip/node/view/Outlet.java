package io.fluxgossip.node.view;

import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.stream.ConflatedSubscription;
import io.fluxgossip.node.stream.Subscribers;
import org.jspecify.annotations.Nullable;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;

/** Hands the newest result of a query to one subscriber. It keeps that result and the last one that was emitted. */
final class Outlet<T> {

    private final Loop loop;
    private final Subscribers subscriber;
    private volatile @Nullable T newest;
    private volatile @Nullable Throwable failure;
    private volatile boolean isComplete;
    private volatile boolean isPausing;

    /** Creates the element that leads from one result to another. */
    @FunctionalInterface
    interface Elements<T, E> {

        /** Returns null if nothing has changed; {@code before} is null for the first element. */
        @Nullable
        E between(@Nullable T before, T now);
    }

    Outlet(Loop loop) {
        this.loop = loop;
        this.subscriber = new Subscribers(loop.timers(), loop.delivery());
    }

    /** @param pauseMillis shortest time between two elements, except before the last one */
    <E> Flux<E> flux(Elements<T, E> elements, long pauseMillis) {
        return subscriber.<E>flux(actual -> new ConflatedSubscription<E>(actual, subscriber) {
            private @Nullable T emitted;

            @Override
            public @Nullable E next() {
                Throwable cause = failure;
                if (cause != null) {
                    throw Exceptions.propagate(cause);
                }
                T now = newest;
                if (now == null || now == emitted || (isPausing && !isComplete)) {
                    return null;
                }
                E element = elements.between(emitted, now);
                emitted = now;
                if (element != null && pauseMillis > 0) {
                    pause(pauseMillis);
                }
                return element;
            }
        });
    }

    private void pause(long millis) {
        isPausing = true;
        loop.later(
                () -> {
                    isPausing = false;
                    subscriber.changed();
                },
                millis);
    }

    void offer(T result) {
        newest = result;
        if (!isPausing) {
            subscriber.changed();
        }
    }

    /** @param cause null if the stream completes */
    void end(@Nullable Throwable cause) {
        failure = cause;
        isComplete = true;
        subscriber.end();
    }
}
