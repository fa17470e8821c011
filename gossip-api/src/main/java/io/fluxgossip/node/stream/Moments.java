package io.fluxgossip.node.stream;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.node.loop.Delivery;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.protocol.context.KeyChange;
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
 * Produces the stream of immutable snapshots ({@link Moment}) of one topic, from which its state streams and views
 * are derived. A snapshot is taken only when a subscriber has demand, and costs time in proportion to what has
 * changed since the previous one.
 *
 * <p>The work is split so that the loop does little of it:
 *
 * <ol>
 *   <li>The loop collects the last update of each key.
 *   <li>On demand, one task within the loop <i>captures</i> these updates together with the digest, so that both
 *       describe the same instant.
 *   <li>A thread for subscribers <i>builds</i> the snapshot, by applying the updates to the previous one.
 * </ol>
 *
 * <p>The first snapshot reads the whole topic instead. Without subscribers nothing is collected or kept.
 */
public final class Moments {

    /**
     * If the collected updates exceed the topic's size by more than this, they are dropped, and the next snapshot reads
     * the whole topic, which is cheaper.
     */
    private static final int MAX_EXTRA_KEYS = 1_024;

    private final Loop loop;
    private final Store store;
    private final Replica replica;
    private final Subscribers subscribers;
    private final Delivery.Task buildTask;

    /** Counts the changes of the topic. */
    private final AtomicLong changeCount = new AtomicLong(1);

    /** Whether a snapshot is being captured or built. Only one is at a time. */
    private final AtomicBoolean isSnapshotInProgress = new AtomicBoolean();

    /**
     * The captured work that waits for the build task; null if there is none. It returns the next snapshot, or null to
     * release the latest one when no subscriber is left.
     */
    private final AtomicReference<@Nullable Supplier<@Nullable Moment>> pendingBuild = new AtomicReference<>();

    /** Null before the first snapshot, and after the last subscriber has left. */
    private volatile @Nullable Moment latest;

    /**
     * The last update of each key since the last capture; null if the next snapshot reads the whole topic. Used within
     * the loop.
     */
    private @Nullable Map<Bytes, KeyChange<Bytes, Entry>> pendingUpdates;

    /** @param store the entries that readers see: the replica, or what is merged from it */
    public Moments(Loop loop, Store store, Replica replica) {
        this.loop = loop;
        this.store = store;
        this.replica = replica;
        this.subscribers = new Subscribers(loop.delivery(), this::releaseIfUnused);
        this.buildTask = loop.delivery().task(this::build);
    }

    /** Emits the topic as it is when the subscriber has demand, if it has changed since the last element. */
    public Flux<Moment> flux() {
        return subscribers.<Moment>flux(MomentSubscription::new);
    }

    /** Returns the number that a snapshot would have if it were taken at this instant. */
    public long currentNumber() {
        return changeCount.get();
    }

    /**
     * Records updates that the store already contains, and wakes the subscribers. An empty list means that only the
     * digest has advanced.
     */
    public void changed(List<? extends KeyChange<Bytes, Entry>> newUpdates) {
        assert loop.isWithin();
        Map<Bytes, KeyChange<Bytes, Entry>> collected = pendingUpdates;
        if (collected != null) {
            newUpdates.forEach(update -> collected.put(update.key(), update));
            if (collected.size() > store.size() + MAX_EXTRA_KEYS) {
                pendingUpdates = null;
            }
        }
        changeCount.incrementAndGet();
        subscribers.notifyChanged();
    }

    /**
     * Makes the next snapshot read the whole topic if that has entries at its opening: they were loaded from a journal,
     * without updates.
     */
    public void onTopicOpened() {
        assert loop.isWithin();
        if (store.size() > 0) {
            pendingUpdates = null;
            changed(List.of());
        }
    }

    /** Completes the streams, after their subscribers have received the last state. */
    public void completeStreams() {
        subscribers.completeStreams();
    }

    /** Releases the latest snapshot if no subscriber is left, through a capture that then yields nothing. */
    private void releaseIfUnused() {
        if (subscribers.isEmpty() && latest != null) {
            requestSnapshot();
        }
    }

    private void requestSnapshot() {
        if (isSnapshotInProgress.compareAndSet(false, true)) {
            loop.run(() -> {
                pendingBuild.set(capture());
                buildTask.request();
            });
        }
    }

    /** Captures the state of the topic, and returns the work that builds its snapshot. */
    private Supplier<@Nullable Moment> capture() {
        assert loop.isWithin();
        Map<Bytes, KeyChange<Bytes, Entry>> collected = pendingUpdates;
        if (subscribers.isEmpty()) {
            pendingUpdates = null;
            return () -> null;
        }
        pendingUpdates = new HashMap<>();
        Moment previous = latest;
        HashTrie<Bytes, Entry> before = previous == null ? HashTrie.empty() : previous.entries();
        long number = changeCount.get();
        Digest digest = replica.digest();
        NodeId writer = replica.writer();
        long gcWatermark = replica.gcWatermark();
        if (collected == null) {
            Iterable<Entry> all = store.liveEntries();
            return () -> new Moment(number, rebuild(before, all), digest, writer, gcWatermark);
        }
        return () -> new Moment(number, applyUpdates(before, collected.values()), digest, writer, gcWatermark);
    }

    /** Builds a map of all entries, which shares the unchanged ones with the previous map. */
    private static HashTrie<Bytes, Entry> rebuild(HashTrie<Bytes, Entry> before, Iterable<Entry> all) {
        HashTrie.Editor<Bytes, Entry> result = new HashTrie.Editor<>();
        for (Entry entry : all) {
            if (entry.equals(before.get(entry.key()))) {
                result.copyFrom(before, entry.key());
            } else {
                result.set(entry.key(), entry);
            }
        }
        return result.buildSharing(before);
    }

    private static HashTrie<Bytes, Entry> applyUpdates(
            HashTrie<Bytes, Entry> before, Collection<KeyChange<Bytes, Entry>> updates) {
        HashTrie<Bytes, Entry> result = before;
        for (KeyChange<Bytes, Entry> update : updates) {
            Entry entry = update.entry();
            Entry visible = entry != null && entry.isShown() ? entry : null;
            if (!Objects.equals(visible, result.get(update.key()))) {
                result = result.with(update.key(), visible);
            }
        }
        return result;
    }

    /** Runs the captured work, and wakes the subscribers. Returns false, since the task needs no further run. */
    private boolean build() {
        Supplier<@Nullable Moment> next = pendingBuild.getAndSet(null);
        if (next != null) {
            try {
                latest = next.get();
            } catch (RuntimeException | Error failure) {
                loop.run(() -> pendingUpdates = null); // The captured updates are lost, so the next snapshot reads all.
                throw failure;
            } finally {
                isSnapshotInProgress.set(false);
            }
            subscribers.wakeAll();
            releaseIfUnused();
        }
        return false;
    }

    /** Emits the latest snapshot to one subscriber, and requests a new one if that is outdated. */
    private final class MomentSubscription extends ConflatedSubscription<Moment> {
        /** The number of the snapshot that was emitted last; 0 before the first. */
        private long lastEmittedNumber;

        /**
         * The lowest number that the next snapshot may have. It is fixed when demand is first seen, so that continuous
         * writes cannot make every snapshot outdated before it is emitted.
         */
        private long requiredNumber;

        MomentSubscription(CoreSubscriber<? super Moment> subscriber) {
            super(subscriber, subscribers);
        }

        @Override
        public @Nullable Moment next() {
            boolean isAwaitingSnapshot = requiredNumber > lastEmittedNumber;
            if (!isAwaitingSnapshot) {
                requiredNumber = changeCount.get();
            }
            if (requiredNumber == lastEmittedNumber) {
                return null;
            }
            Moment moment = latest;
            if (moment == null || moment.number() < requiredNumber) {
                requestSnapshot();
                return null;
            }
            lastEmittedNumber = moment.number();
            return moment;
        }

        @Override
        protected boolean isUpToDate() {
            return lastEmittedNumber == changeCount.get();
        }
    }
}
