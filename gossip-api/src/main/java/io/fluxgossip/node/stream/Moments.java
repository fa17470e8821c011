package io.fluxgossip.node.stream;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.store.Store;
import io.fluxgossip.protocol.table.HashTrie;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;

/**
 * The stream of the whole states of a topic, each at the cost of what has changed since the one before.
 *
 * <p>The loop only collects the last update of each key. When a subscriber has demand, the loop hands these over in one
 * step, so that they describe one moment, and a thread for subscribers applies them to the previous {@link Moment}.
 * Without subscribers nothing is collected or kept.
 */
public final class Moments {

    /** If this many more keys have changed than the topic has, reading the topic again is cheaper than collecting. */
    private static final int SPARE_KEYS = 1_024;

    private final Loop loop;
    private final Store store;
    private final Replica replica;
    private final Subscribers subscribers;
    private final ConflatedTask building;

    /** Counts the changes of the topic. */
    private final AtomicLong changes = new AtomicLong(1);

    /** Whether the next moment is being taken. Only one is at a time. */
    private final AtomicBoolean taking = new AtomicBoolean();

    /** The work that the loop has handed over: creates the next moment, or null if no subscriber is left. */
    private final AtomicReference<@Nullable Supplier<@Nullable Moment>> taken = new AtomicReference<>();

    private volatile @Nullable Moment latest;

    /** Within the loop: the updates since the last moment; null if the next one reads the whole topic. */
    private @Nullable Map<Bytes, Update> updates;

    /** @param store the entries that readers see: the replica, or what is merged from it */
    public Moments(Loop loop, Store store, Replica replica) {
        this.loop = loop;
        this.store = store;
        this.replica = replica;
        this.subscribers = new Subscribers(loop.timers(), loop.delivery(), this::releaseIfUnused);
        this.building = new ConflatedTask(loop.delivery(), this::build, () -> {});
    }

    /** Emits the topic as it is when the subscriber has demand, if it has changed since the last element. */
    public Flux<Moment> flux() {
        return subscribers.<Moment>flux(Reader::new);
    }

    /** Returns the number that a moment would have if it were taken now. */
    public long number() {
        return changes.get();
    }

    /** Within the loop: the store shows these updates already. If there are none, the digest has advanced. */
    public void changed(List<Update> some) {
        Map<Bytes, Update> collected = updates;
        if (collected != null) {
            some.forEach(update -> collected.put(update.key(), update));
            updates = collected.size() > store.size() + SPARE_KEYS ? null : collected;
        }
        changes.incrementAndGet();
        subscribers.changed();
    }

    /** Within the loop: the store may have been filled from a journal, without updates. */
    public void opened() {
        if (store.size() > 0) {
            updates = null;
            changed(List.of());
        }
    }

    /** Subscribers receive the last state, and complete. */
    public void end() {
        subscribers.end();
    }

    private void releaseIfUnused() {
        if (subscribers.isEmpty() && latest != null) {
            takeNext();
        }
    }

    private void takeNext() {
        if (taking.compareAndSet(false, true)) {
            loop.run(() -> {
                taken.set(take());
                building.request();
            });
        }
    }

    /** Within the loop. */
    private Supplier<@Nullable Moment> take() {
        Map<Bytes, Update> collected = updates;
        if (subscribers.isEmpty()) {
            updates = null;
            return () -> null;
        }
        updates = new HashMap<>();
        Moment previous = latest;
        HashTrie<Bytes, Entry> before = previous == null ? HashTrie.empty() : previous.entries();
        long number = changes.get();
        Digest digest = replica.digest();
        NodeId writer = replica.writer();
        long gcWatermark = replica.gcWatermark();
        if (collected == null) {
            Iterable<Entry> all = store.liveEntries();
            return () -> new Moment(number, replaced(before, all), digest, writer, gcWatermark);
        }
        Store.Results results = store.results();
        return () -> new Moment(number, updated(before, collected.values(), results), digest, writer, gcWatermark);
    }

    private static HashTrie<Bytes, Entry> replaced(HashTrie<Bytes, Entry> before, Iterable<Entry> all) {
        HashTrie<Bytes, Entry> now = HashTrie.empty();
        for (Entry entry : all) {
            now = entry.equals(before.get(entry.key()))
                    ? now.withThatOf(before, entry.key())
                    : now.with(entry.key(), entry);
        }
        return now;
    }

    private static HashTrie<Bytes, Entry> updated(
            HashTrie<Bytes, Entry> before, Collection<Update> updates, Store.Results results) {
        HashTrie<Bytes, Entry> now = before;
        for (Update update : updates) {
            Entry entry = results.of(update);
            Entry shown = entry != null && entry.isShown() ? entry : null;
            if (!Objects.equals(shown, now.get(update.key()))) {
                now = now.with(update.key(), shown);
            }
        }
        return now;
    }

    private boolean build() {
        Supplier<@Nullable Moment> next = taken.getAndSet(null);
        if (next != null) {
            latest = next.get();
            taking.set(false);
            subscribers.wakeAll();
            releaseIfUnused();
        }
        return false;
    }

    /** One subscriber. */
    private final class Reader extends ConflatedSubscription<Moment> {
        private long emitted;

        /** The number that the next element must have at least, fixed when demand is first seen. */
        private long wanted;

        Reader(CoreSubscriber<? super Moment> subscriber) {
            super(subscriber, subscribers);
        }

        @Override
        public @Nullable Moment next() {
            wanted = wanted > emitted ? wanted : changes.get();
            if (wanted == emitted) {
                return null;
            }
            Moment now = latest;
            if (now == null || now.number() < wanted) {
                takeNext();
                return null;
            }
            emitted = now.number();
            return now;
        }

        @Override
        boolean isUpToDate() {
            return emitted == changes.get();
        }
    }
}
