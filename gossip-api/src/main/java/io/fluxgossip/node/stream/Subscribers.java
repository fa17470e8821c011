package io.fluxgossip.node.stream;

import io.fluxgossip.node.loop.Delivery;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;

/**
 * The subscriptions of one source of changes. The source creates its {@link Flux} here, and reports each change,
 * which wakes all subscriptions; each {@link ConflatedSubscription} then reads the current state itself. Safe for
 * any thread.
 *
 * <p>If there are many subscribers, another thread wakes them, so that the cost of a change for the thread that makes
 * it does not depend on their number.
 */
public final class Subscribers {

    /** Up to this number of subscribers, the thread that makes a change wakes them itself. */
    private static final int MAX_INLINE = 8;

    private final Delivery delivery;
    private final Runnable onRemoved;
    private final Delivery.Task wakeTask;

    /** The subscriptions in their order, so that a simulation wakes them alike in every run; guarded by this object. */
    private final Set<ConflatedSubscription<?>> subscriptions = new LinkedHashSet<>();

    /** A copy of them; null after a change of many, until it is needed. */
    private volatile @Nullable List<ConflatedSubscription<?>> copy = List.of();

    private volatile int size;

    private volatile boolean ended;

    public Subscribers(Delivery delivery) {
        this(delivery, () -> {});
    }

    /**
     * Creates an empty set.
     *
     * @param onRemoved runs each time a subscription has been removed
     */
    public Subscribers(Delivery delivery, Runnable onRemoved) {
        this.delivery = delivery;
        this.onRemoved = onRemoved;
        this.wakeTask = delivery.internalTask(this::wakeAll);
    }

    /** Returns a flux that creates, registers and starts a subscription for each subscriber. */
    public <T> Flux<T> flux(Function<CoreSubscriber<? super T>, ConflatedSubscription<T>> factory) {
        return new Flux<>() {
            @Override
            public void subscribe(CoreSubscriber<? super T> subscriber) {
                start(register(factory.apply(subscriber)));
            }
        };
    }

    /** Returns a stream of the latest value; see {@link LatestValueSubscription}. */
    public <T> Flux<T> latest(Supplier<? extends @Nullable T> current) {
        return flux(subscriber -> new LatestValueSubscription<>(subscriber, this, current));
    }

    /** Adds a subscription, which changes wake from here on. */
    synchronized <S extends ConflatedSubscription<?>> S register(S subscription) {
        subscriptions.add(subscription);
        onSetChanged();
        return subscription;
    }

    private void onSetChanged() {
        copy = subscriptions.size() > MAX_INLINE ? null : List.copyOf(subscriptions);
        size = subscriptions.size();
    }

    private List<ConflatedSubscription<?>> all() {
        List<ConflatedSubscription<?>> current = copy;
        return current == null ? copyAll() : current;
    }

    private synchronized List<ConflatedSubscription<?>> copyAll() {
        List<ConflatedSubscription<?>> current = List.copyOf(subscriptions);
        copy = current;
        return current;
    }

    /** Starts a subscription. It has to be registered first, so that it misses no change after its first read. */
    void start(ConflatedSubscription<?> subscription) {
        subscription.start();
        if (ended) {
            subscription.onSourceComplete();
        }
    }

    void remove(ConflatedSubscription<?> subscription) {
        synchronized (this) {
            if (!subscriptions.remove(subscription)) {
                return;
            }
            onSetChanged();
        }
        onRemoved.run();
    }

    Delivery delivery() {
        return delivery;
    }

    boolean isEmpty() {
        return size == 0;
    }

    public int size() {
        return size;
    }

    /** Wakes all subscriptions, because the source has changed. */
    public void notifyChanged() {
        List<ConflatedSubscription<?>> inline = copy;
        if (inline == null || inline.size() > MAX_INLINE) {
            wakeTask.request();
            return;
        }
        for (int i = 0; i < inline.size(); i++) {
            inline.get(i).wakeIfWaiting();
        }
    }

    /** Wakes all subscriptions on this thread. Returns false, so that it can be the work of a task. */
    boolean wakeAll() {
        all().forEach(ConflatedSubscription::wakeIfWaiting);
        return false;
    }

    /**
     * Completes all streams, also those that start later, after their subscribers have received the remaining elements.
     */
    public void completeStreams() {
        ended = true;
        all().forEach(ConflatedSubscription::onSourceComplete);
    }
}
