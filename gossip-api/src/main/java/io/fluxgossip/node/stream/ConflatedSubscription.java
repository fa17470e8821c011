package io.fluxgossip.node.stream;

import io.fluxgossip.node.loop.Delivery;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.Exceptions;
import reactor.core.publisher.Operators;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/**
 * The base of all subscriptions of a node: it implements demand, cancellation and completion without a queue. A
 * subclass implements {@link #next}, which computes the next element from the current state of the source when the
 * subscriber has demand. A slow subscriber thus skips intermediate states, which is called <i>conflation</i>.
 *
 * <p>The source, through its {@link Subscribers}, only calls {@link #wake} and {@link #onSourceComplete}.
 * Elements are computed and emitted by the delivery task, which runs on one thread at a time; see {@link Delivery}.
 */
public abstract class ConflatedSubscription<T> implements Subscription {

    /** The context of a subscriber whose stream never completes, and follows its source for as long as that changes. */
    public static final ContextView LASTING = Context.of(ConflatedSubscription.class, true);

    /** Largest number of elements that are emitted before the thread is yielded to other subscribers. */
    private static final int MAX_ELEMENTS_PER_RUN = 64;

    private final CoreSubscriber<? super T> subscriber;
    private final Subscribers source;
    private final Delivery.Task deliveryTask;
    private final AtomicLong requested = new AtomicLong();

    /** Whether the subscriber must not be called any more. Used by the delivery task only. */
    private boolean isTerminated;

    /** Whether the last element has been read. Used by the delivery task only. */
    private boolean isExhausted;

    /**
     * An element that was read without demand and is emitted next; null if there is none. That happens only after the
     * source has completed, to find out whether the stream can complete too.
     */
    private @Nullable T lookahead;

    private volatile boolean isStarted;
    private volatile boolean isCancelled;
    private volatile boolean isSourceComplete;

    /**
     * An illegal demand that has to be answered with an error, with -1 standing for a demand of 0; 0 if there is none.
     */
    private volatile long invalidRequest;

    @SuppressWarnings("this-escape") // the task does not run before start()
    public ConflatedSubscription(CoreSubscriber<? super T> subscriber, Subscribers source) {
        this.subscriber = subscriber;
        this.source = source;
        this.deliveryTask = source.delivery().task(subscriber.currentContext(), this::deliver);
    }

    /**
     * Returns the next element; null if there is none at the moment. An exception fails the stream. Called by the
     * delivery task only.
     */
    public abstract @Nullable T next();

    /**
     * Records what the source contains at its completion, since it may go on changing. Called on the thread that
     * completes it.
     */
    protected void markEnd() {}

    /**
     * Returns whether {@link #next} has returned all that had changed until the source completed. It is called after
     * each later read. For a source of one value, the first such read is enough.
     *
     * @param element the result of that read
     */
    protected boolean hasReachedEnd(@Nullable T element) {
        return true;
    }

    protected final boolean isCancelled() {
        return isCancelled;
    }

    /** Releases the state that was kept for the subscriber. Called once, by the delivery task. */
    protected void release() {}

    /** Calls {@code onSubscribe}, and starts to deliver only after that has returned. */
    final void start() {
        subscriber.onSubscribe(this);
        isStarted = true;
        wake();
    }

    /** Schedules a delivery, since the source may have changed. */
    final void wake() {
        if (isStarted) {
            deliveryTask.request();
        }
    }

    /** Works like {@link #wake}, but leaves a subscriber without demand to be woken by its next request. */
    public final void wakeIfWaiting() {
        if (requested.get() > 0 || isSourceComplete) {
            wake();
        }
    }

    /** Returns whether a context contains {@link #LASTING}. */
    public static boolean isLasting(ContextView context) {
        return context.hasKey(ConflatedSubscription.class);
    }

    /** Completes the stream after the elements for what has changed until the first call of this method. */
    final void onSourceComplete() {
        if (!isSourceComplete && !isLasting(subscriber.currentContext())) {
            markEnd();
            isSourceComplete = true;
        }
        wake();
    }

    @Override
    public final void request(long n) {
        if (n <= 0) {
            invalidRequest = n == 0 ? -1 : n;
        } else {
            boolean hadDemand = requested.getAndAccumulate(n, Operators::addCap) > 0;
            if (hadDemand) {
                return; // The delivery task is running, or has nothing to emit.
            }
        }
        wake();
    }

    @Override
    public final void cancel() {
        if (!isCancelled) {
            isCancelled = true;
            source.remove(this);
            wake();
        }
    }

    /** Runs the delivery task once, and returns whether there may be more to emit. */
    private boolean deliver() {
        try {
            return emit();
        } catch (Throwable fromSubscriber) {
            onSubscriberFailed(fromSubscriber);
            return false;
        }
    }

    private boolean emit() {
        long demand = Math.min(requested.get(), MAX_ELEMENTS_PER_RUN);
        long emitted = 0;
        while (!checkTerminated() && emitted < demand) {
            T next = lookahead != null ? lookahead : nextOrFailure();
            lookahead = null;
            if (next == null) {
                break;
            }
            emitted++;
            subscriber.onNext(next);
        }
        boolean hasDemandLeft = subtractDemand(emitted) > 0;
        boolean mayComplete = !checkTerminated() && isSourceComplete && lookahead == null;
        if (mayComplete) {
            completeIfNothingIsLeft();
        }
        return !isTerminated && hasDemandLeft && (emitted == demand || lookahead != null);
    }

    private long subtractDemand(long emitted) {
        return requested.accumulateAndGet(emitted, (demand, used) -> demand == Long.MAX_VALUE ? demand : demand - used);
    }

    private void completeIfNothingIsLeft() {
        lookahead = nextOrFailure();
        if (lookahead == null && isExhausted && !checkTerminated()) {
            terminate();
            subscriber.onComplete();
        }
    }

    /**
     * Terminates the subscription if it was cancelled or has received an illegal demand, which is signalled as an
     * error. Returns whether it is terminated.
     */
    private boolean checkTerminated() {
        if (isCancelled) {
            terminate();
        } else if (!isTerminated && invalidRequest != 0) {
            terminate();
            subscriber.onError(
                    new IllegalArgumentException("demand must be positive, was " + invalidRequest + " (rule 3.9)"));
        }
        return isTerminated;
    }

    /** Returns the result of {@link #next}. If that throws, fails the stream and returns null. */
    private @Nullable T nextOrFailure() {
        if (isExhausted) {
            return null;
        }
        try {
            boolean wasSourceComplete = isSourceComplete;
            T element = next();
            isExhausted = wasSourceComplete && hasReachedEnd(element);
            return element;
        } catch (Throwable failure) {
            terminate();
            subscriber.onError(failure);
            return null;
        }
    }

    private void terminate() {
        if (!isTerminated) {
            isTerminated = true;
            isCancelled = true;
            lookahead = null;
            release();
            source.remove(this);
        }
    }

    /**
     * Terminates the subscription after the subscriber has thrown. Operators rethrow errors such as a stack overflow
     * instead of signalling them, so that is done here before the error reaches the thread: the stream must not end in
     * silence.
     */
    private void onSubscriberFailed(Throwable thrown) {
        boolean mustSignal = !isTerminated && Exceptions.isJvmFatal(thrown);
        terminate();
        if (mustSignal) {
            subscriber.onError(new IllegalStateException("a subscriber or a codec has thrown " + thrown, thrown));
        }
        Exceptions.throwIfJvmFatal(thrown);
        Operators.onErrorDropped(thrown, subscriber.currentContext());
    }
}
