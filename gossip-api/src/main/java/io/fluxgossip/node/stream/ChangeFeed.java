package io.fluxgossip.node.stream;

import io.fluxgossip.protocol.table.HashTrie;
import java.lang.invoke.VarHandle;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;
import reactor.util.concurrent.Queues;

/**
 * Distributes changes by key to subscribers. All subscribers share an immutable map of the newest values, and a log of
 * the keys that changed last. A {@link KeyedSubscription} remembers the map and the place in the log up to which it has
 * emitted.
 *
 * <p>A change only adds its key to the log. One thread at a time then reads the current values from the store and
 * creates the next map. Without subscribers nothing is created.
 *
 * <p>Invariant: each change of the store is followed by a map with that value or a newer one, and no map has an older
 * value than the map before it.
 */
public final class ChangeFeed<K extends Comparable<K>, V> {

    /** Up to this number of subscribers and of changed keys, the thread that changes the topic creates the next map. */
    private static final int MAX_INLINE = 8;

    /** Number of keys that are read before the thread is given to other tasks. */
    private static final int SLICE = 4_096;

    /** Number of changes in the log. A subscriber that is further behind compares maps instead. */
    private static final int LOGGED = 1_024;

    /**
     * The feed at one moment.
     *
     * @param changes how many the log has seen
     * @param read how many of the keys that were named have been read
     */
    record State<K extends Comparable<K>, V>(HashTrie<K, V> newest, ChangeLog<K> log, long changes, long read) {}

    /** Reads the store: the newest value of a key; null if there is none. */
    @FunctionalInterface
    public interface Newest<K, V> {
        @Nullable
        V of(K key);
    }

    private final boolean isCostly;
    private final Supplier<Iterator<K>> keys;
    private final Newest<K, V> store;
    private final Subscribers subscribers;
    private final ConflatedTask reading;

    /** Changed keys that have not been read from the store yet, oldest first, each once. */
    private final Queue<K> named = Queues.<K>unboundedMultiproducer().get();

    /** The keys of {@link #named} as a set, which bounds that queue by the number of keys. */
    private final Set<K> unread = ConcurrentHashMap.newKeySet();

    private final AtomicLong namedCount = new AtomicLong();
    private final LongAdder conflated = new LongAdder();

    /** Subscribers of updates only whose starting state is not settled yet. */
    private final Set<StartingState<K, V>> beginners = ConcurrentHashMap.newKeySet();

    private final AtomicInteger allBeginners;

    /** Whether the feed has subscribers, and collects changed keys. */
    private volatile boolean open;

    private volatile @Nullable State<K, V> state;

    // Used only by the thread that reads the store:

    private Iterator<K> initial = Collections.emptyIterator();
    private HashTrie<K, V> newest = HashTrie.empty();
    private ChangeLog<K> log = new ChangeLog<>(1);
    private long changes;
    private long read;

    /** A feed that shares nothing with others. */
    public ChangeFeed(
            boolean isCostly, Scheduler timers, Scheduler delivery, Supplier<Iterator<K>> keys, Newest<K, V> store) {
        this(isCostly, timers, delivery, keys, store, new AtomicInteger());
    }

    /**
     * A feed that is open while it has subscribers.
     *
     * @param isCostly whether the thread that changes a key must not read the store
     * @param keys all that are in the store
     * @param allBeginners number of subscribers, of several feeds, that need previous values
     */
    public ChangeFeed(
            boolean isCostly,
            Scheduler timers,
            Scheduler delivery,
            Supplier<Iterator<K>> keys,
            Newest<K, V> store,
            AtomicInteger allBeginners) {
        this.allBeginners = allBeginners;
        this.isCostly = isCostly;
        this.keys = keys;
        this.store = store;
        this.subscribers = new Subscribers(timers, delivery, this::someLeft);
        this.reading = new ConflatedTask(timers, this::read, () -> {});
    }

    /** Makes the subscription of one subscriber. */
    @FunctionalInterface
    public interface View<K extends Comparable<K>, V, T> {
        KeyedSubscription<K, V, T> of(CoreSubscriber<? super T> subscriber, ChangeFeed<K, V> feed);
    }

    public <T> Flux<T> flux(View<K, V, T> view) {
        return subscribers.flux(subscriber -> view.of(subscriber, this));
    }

    public Subscribers subscribers() {
        return subscribers;
    }

    /**
     * Number of changes that were not emitted because a later one of the same key came first; counted for each
     * subscriber.
     */
    public long conflated() {
        return conflated.sum();
    }

    void skipped() {
        conflated.increment();
    }

    /**
     * Notifies subscribers of changed keys. Called by one thread at a time.
     *
     * <p>The feed sets {@link #open} before it reads the store, and the fence orders the change of the store before the
     * test of that flag. So the key is collected, or the feed reads its new value.
     */
    public <U> void changed(List<U> updates, Function<U, K> key) {
        changed(updates, key, update -> null);
    }

    /**
     * Notifies subscribers of changed keys.
     *
     * @param previous returns the value that a key had before; null if it had none
     */
    public <U> void changed(List<U> updates, Function<U, K> key, Previous<U, V> previous) {
        VarHandle.fullFence();
        if (allBeginners.get() > 0) {
            for (StartingState<K, V> beginner : beginners) {
                updates.forEach(update -> beginner.replaced(key.apply(update), previous.of(update)));
            }
        }
        if (open) {
            for (int i = 0; i < updates.size(); i++) {
                name(key.apply(updates.get(i)));
            }
            if (!isCostly && subscribers.size() <= MAX_INLINE && updates.size() <= MAX_INLINE) {
                reading.requestHere();
            } else {
                reading.request();
            }
        }
    }

    /** The value before an update. */
    @FunctionalInterface
    public interface Previous<U, V> {
        @Nullable
        V of(U update);
    }

    /** From here on this subscriber receives the value that each key had before it changed. */
    void begins(StartingState<K, V> subscriber) {
        beginners.add(subscriber);
        allBeginners.incrementAndGet();
        VarHandle.fullFence();
    }

    void hasBegun(StartingState<K, V> subscriber) {
        if (beginners.remove(subscriber)) {
            allBeginners.decrementAndGet();
        }
    }

    private void name(K key) {
        if (unread.add(key)) {
            named.offer(key);
            namedCount.incrementAndGet();
        } else {
            conflated.add(subscribers.size());
        }
    }

    public boolean isOpen() {
        return open;
    }

    /** Returns the number of changed keys that have been collected so far. */
    public long named() {
        return namedCount.get();
    }

    /** Returns the newest state; null while the first one is being created. Subscribers are woken when it is ready. */
    @Nullable
    State<K, V> state() {
        if (state == null) {
            reading.requestHere();
        }
        return state;
    }

    private void someLeft() {
        if (subscribers.isEmpty()) {
            reading.request();
        }
    }

    public void end() {
        subscribers.end();
    }

    /** Returns whether there is more to read. */
    private boolean read() {
        if (subscribers.isEmpty()) {
            return close();
        }
        if (!open) {
            open();
        }
        int left = SLICE;
        while (left > 0 && initial.hasNext()) {
            read(initial.next());
            left--;
        }
        for (K key = next(left); key != null; key = next(left)) {
            read++;
            left--;
            if (!read(key)) {
                conflated.add(subscribers.size());
            }
        }
        if (!initial.hasNext()) {
            publish();
        }
        return left == 0;
    }

    /**
     * Removes the oldest collected key. The fence orders that before the read of the store, so a concurrent change is
     * read, or collects the key again.
     */
    private @Nullable K next(int left) {
        K next = left == 0 ? null : named.poll();
        if (next != null) {
            unread.remove(next);
            VarHandle.fullFence();
        }
        return next;
    }

    /** Returns whether the map has changed. */
    private boolean read(K key) {
        V now = store.of(key);
        if (Objects.equals(now, newest.get(key))) {
            return false;
        }
        newest = newest.with(key, now);
        log.add(changes++, key);
        return true;
    }

    private void publish() {
        State<K, V> before = state;
        if (before == null || before.read() < read) {
            state = new State<>(newest, log, changes, read);
            subscribers.wakeAll();
        }
    }

    /** Skips a number, so that no subscriber of an earlier log takes the new one for its continuation. */
    private void open() {
        open = true;
        changes++;
        log = new ChangeLog<>(LOGGED);
        initial = keys.get();
    }

    /** Releases the map. A concurrent subscriber finds no state and requests one, or is noticed here. */
    private boolean close() {
        state = null;
        open = false;
        initial = Collections.emptyIterator();
        newest = HashTrie.empty();
        log = new ChangeLog<>(1);
        return !subscribers.isEmpty();
    }
}
