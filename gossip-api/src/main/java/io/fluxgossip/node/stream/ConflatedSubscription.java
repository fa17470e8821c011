package io.fluxgossip.node.stream;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.Exceptions;
import reactor.core.publisher.Operators;

/**
 * A subscription that queues nothing. When the subscriber requests more, it gets what is current then. Sources only
 * call {@link #wake}; everything else runs on the delivery scheduler, one thread at a time.
 */
public abstract class ConflatedSubscription<T> implements Subscription {

    /** Largest number of elements that are emitted before the thread is given to other subscribers. */
    private static final int TURN = 256;

    private final CoreSubscriber<? super T> subscriber;
    private final Subscribers source;
    private final ConflatedTask delivery;
    private final AtomicLong requested = new AtomicLong();

    private boolean done;

    /** Read ahead of demand, but only when nothing changes any more: whether something is left decides the end. */
    private @Nullable T head;

    private volatile boolean started;
    private volatile boolean cancelled;
    private volatile boolean ended;
    private volatile long invalidRequest;

    @SuppressWarnings("this-escape") // the task does not run before start()
    public ConflatedSubscription(CoreSubscriber<? super T> subscriber, Subscribers source) {
        this.subscriber = subscriber;
        this.source = source;
        this.delivery = new ConflatedTask(source.delivery(), this::deliver, this::leave);
    }

    /** The next event for this subscriber; null for none. Called by the delivering thread alone. */
    public abstract @Nullable T next();

    /** Whether {@link #next} knows of everything that has changed until now. */
    boolean isUpToDate() {
        return true;
    }

    /** Releases what was stored for the subscriber. Called by the delivering thread only. */
    void release() {}

    /** Nothing is emitted before the subscriber has its subscription. */
    final void start() {
        subscriber.onSubscribe(this);
        started = true;
        wake();
    }

    /** Schedules a delivery, since the source may have changed. */
    final void wake() {
        if (started) {
            delivery.request();
        }
    }

    /** Ends this subscription, after a cancellation or when its scheduler refuses tasks. */
    private void leave() {
        cancelled = true;
        source.remove(this);
    }

    /** Nothing will change any more; the subscriber still gets what it has not taken. */
    final void end() {
        ended = true;
        wake();
    }

    @Override
    public final void request(long n) {
        if (n <= 0) {
            invalidRequest = n == 0 ? -1 : n;
        } else {
            requested.accumulateAndGet(n, Operators::addCap);
        }
        wake();
    }

    @Override
    public final void cancel() {
        if (!cancelled) {
            leave();
            wake();
        }
    }

    /** Returns whether there may be more to emit. */
    private boolean deliver() {
        try {
            return emit();
        } catch (Throwable fromSubscriber) {
            abandon(fromSubscriber);
            return false;
        }
    }

    private boolean emit() {
        long demand = Math.min(requested.get(), TURN);
        long emitted = 0;
        while (!isOver() && emitted < demand) {
            T next = head != null ? head : nextOrFailure();
            head = null;
            if (next == null) {
                break;
            }
            emitted++;
            subscriber.onNext(next);
        }
        consumed(emitted);
        if (!isOver() && ended && head == null) {
            completeIfNothingIsLeft();
        }
        return !done && emitted == TURN;
    }

    private void consumed(long emitted) {
        requested.updateAndGet(demand -> demand == Long.MAX_VALUE ? demand : demand - emitted);
    }

    private void completeIfNothingIsLeft() {
        boolean last = isUpToDate();
        head = nextOrFailure();
        if (head == null && last && !isOver()) {
            finish();
            subscriber.onComplete();
        }
    }

    /** Whether nothing may be emitted any more. */
    private boolean isOver() {
        if (cancelled) {
            finish();
        } else if (!done && invalidRequest != 0) {
            finish();
            subscriber.onError(
                    new IllegalArgumentException("demand must be positive, was " + invalidRequest + " (rule 3.9)"));
        }
        return done;
    }

    private @Nullable T nextOrFailure() {
        try {
            return next();
        } catch (Throwable unreadable) {
            finish();
            subscriber.onError(unreadable);
            return null;
        }
    }

    private void finish() {
        if (!done) {
            done = true;
            cancelled = true;
            head = null;
            release();
            source.remove(this);
        }
    }

    /** The subscriber threw: it is not called again. What is fatal to the JVM is for the thread, too. */
    private void abandon(Throwable thrown) {
        finish();
        Exceptions.throwIfJvmFatal(thrown);
        Operators.onErrorDropped(thrown, subscriber.currentContext());
    }
}
