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
import io.fluxgossip.protocol.table.StoreSnapshot;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;

/**
 * Produces the stream of immutable snapshots ({@link EncodedSnapshot}) of one topic, from which its state streams and
 * views are derived. A snapshot is taken only when a subscriber has demand, and costs time in proportion to what has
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
 * <p>The first snapshot is that of the store instead, and so is one after many changes. Such a snapshot is cheap,
 * but makes the store copy a page for each of the next writes. Without subscribers nothing is collected or kept.
 */
public final class SnapshotFeed {

    /** Number of changed keys that are collected in any topic. A large one collects up to an eighth of its keys. */
    private static final int MIN_COLLECTED_KEYS = 1_024;

    /** Size of the replaced values at which the latest snapshot is given up, since it retains them. */
    private static final int MAX_REPLACED_BYTES = 1 << 20;

    /** Time for which snapshots build on one that has tombstones, which the store removes without an update. */
    private static final long TOMBSTONE_MILLIS = 60_000;

    private final Loop loop;
    private final Executor afterWrites;
    private final Store store;
    private final Supplier<Replica> replica;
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
    private final AtomicReference<@Nullable Supplier<@Nullable EncodedSnapshot>> pendingBuild = new AtomicReference<>();

    /** Null before the first snapshot, and when neither a subscriber nor the next snapshot needs it. */
    private volatile @Nullable EncodedSnapshot latest;

    /** Number of subscribers that have demand, and wait for a snapshot. */
    private final AtomicInteger awaitingCount = new AtomicInteger();

    /** The updates since the last capture; null if the next snapshot is that of the store. Used within the loop. */
    private @Nullable Collected pendingUpdates;

    /** The time from which the next snapshot is that of the store in any case. Used within the loop. */
    private long rebaseMillis;

    /** Whether a capture waits for the last slice. If the streams are completed meanwhile, they end without it. */
    private volatile boolean isCaptureDelayed;

    /** The last update of each key. */
    private static final class Collected {

        /** Null stands for a key without a value. */
        private final Map<Bytes, @Nullable Supplier<Entry>> entries = new HashMap<>();

        private long replacedBytes;

        void add(KeyChange<Bytes, Entry> update) {
            int keysBefore = entries.size();
            entries.put(update.key(), update.shownEntry());
            if (entries.size() > keysBefore) {
                replacedBytes += update.retainedBytes();
            }
        }

        boolean isTooLargeFor(Store store) {
            return entries.size() > Math.max(MIN_COLLECTED_KEYS, store.size() / 8)
                    || replacedBytes > MAX_REPLACED_BYTES;
        }

        StoreSnapshot<Bytes, Entry> applyTo(StoreSnapshot<Bytes, Entry> before) {
            StoreSnapshot<Bytes, Entry> result = before;
            for (Map.Entry<Bytes, @Nullable Supplier<Entry>> update : entries.entrySet()) {
                Supplier<Entry> entry = update.getValue();
                result = result.with(update.getKey(), entry == null ? null : entry.get());
            }
            return result;
        }
    }

    /**
     * Creates the source of the snapshots of one topic.
     *
     * @param afterWrites runs a task within the loop, after the queued writes to the topic
     * @param store the entries that readers see: the replica, or what is merged from it
     * @param replica provides the digest that belongs to the store
     */
    public SnapshotFeed(Loop loop, Executor afterWrites, Store store, Supplier<Replica> replica) {
        this.loop = loop;
        this.afterWrites = afterWrites;
        this.store = store;
        this.replica = replica;
        this.subscribers = new Subscribers(loop.delivery(), this::releaseIfUnused);
        this.buildTask = loop.delivery().task(this::build);
    }

    /** Emits the topic as it is when the subscriber has demand, if it has changed since the last element. */
    public Flux<EncodedSnapshot> flux() {
        return flux(Preparation.NONE);
    }

    Flux<EncodedSnapshot> flux(Preparation preparation) {
        return subscribers.<EncodedSnapshot>flux(subscriber -> new MomentSubscription(subscriber, preparation));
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
        Collected collected = pendingUpdates;
        if (collected != null) {
            newUpdates.forEach(collected::add);
            if (collected.isTooLargeFor(store)) {
                pendingUpdates = null;
            }
        }
        if (pendingUpdates == null && latest != null && awaitingCount.get() == 0) {
            latest = null;
        }
        changeCount.incrementAndGet();
        subscribers.notifyChanged();
        if (isCaptureDelayed) {
            captureIfWhole();
        }
    }

    /**
     * Makes the next snapshot that of the store if the topic has entries at its opening: they were loaded from a
     * journal, without updates.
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
            afterWrites.execute(this::captureIfWhole);
        }
    }

    /** While the replica merges in slices, it has a part of a step. The capture then waits for the last slice. */
    private void captureIfWhole() {
        isCaptureDelayed = replica.get().slices().isRunning() && !subscribers.isEmpty();
        if (isCaptureDelayed) {
            subscribers.wakeAll();
        } else {
            pendingBuild.set(capture());
            buildTask.request();
        }
    }

    /** Captures the state of the topic, and returns the work that builds its snapshot. */
    private Supplier<@Nullable EncodedSnapshot> capture() {
        assert loop.isWithin();
        Collected collected = pendingUpdates;
        if (subscribers.isEmpty()) {
            pendingUpdates = null;
            return () -> null;
        }
        pendingUpdates = new Collected();
        EncodedSnapshot previous = latest;

        long number = changeCount.get();
        Replica visible = replica.get();
        Digest digest = visible.digest();
        NodeId writer = visible.writer();
        long gcWatermark = visible.gcWatermark();
        if (collected == null || previous == null || loop.now() >= rebaseMillis) {
            rebaseMillis = store.tombstones() == 0 ? Long.MAX_VALUE : loop.now() + TOMBSTONE_MILLIS;
            EncodedSnapshot whole = new EncodedSnapshot(number, store.snapshot(), digest, writer, gcWatermark);
            return () -> whole;
        }
        return () -> new EncodedSnapshot(number, collected.applyTo(previous.entries()), digest, writer, gcWatermark);
    }

    /** Runs the captured work, and wakes the subscribers. Returns false, since the task needs no further run. */
    private boolean build() {
        Supplier<@Nullable EncodedSnapshot> next = pendingBuild.getAndSet(null);
        if (next != null) {
            try {
                latest = next.get();
            } catch (RuntimeException | Error failure) {
                loop.background().run(() -> pendingUpdates = null); // The captured updates are lost.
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
    private final class MomentSubscription extends ConflatedSubscription<EncodedSnapshot> {
        /** The number of the snapshot that was emitted last; 0 before the first. */
        private long lastEmittedNumber;

        /**
         * The lowest number that the next snapshot may have. It is fixed when demand is first seen, so that continuous
         * writes cannot make every snapshot outdated before it is emitted.
         */
        private long requiredNumber;

        /** The number that the last snapshot must have at least, once the streams are completed. */
        private volatile long finalNumber;

        private final Preparation preparation;
        private final Runnable retry = this::wakeIfWaiting;

        /** The next element while it is not prepared. Taking a newer one at each retry could go on for ever. */
        private @Nullable EncodedSnapshot unprepared;

        MomentSubscription(CoreSubscriber<? super EncodedSnapshot> subscriber, Preparation preparation) {
            super(subscriber, subscribers);
            this.preparation = preparation;
        }

        @Override
        public @Nullable EncodedSnapshot next() {
            if (!isAwaitingSnapshot()) {
                requiredNumber = changeCount.get();
                if (!isAwaitingSnapshot()) {
                    return null;
                }
                awaitingCount.incrementAndGet();
            }
            EncodedSnapshot snapshot = unprepared == null ? latest : unprepared;
            if (snapshot == null || snapshot.number() < requiredNumber) {
                requestSnapshot();
                return null;
            }
            if (!preparation.tryFor(snapshot, retry)) {
                unprepared = snapshot;
                return null;
            }
            unprepared = null;
            lastEmittedNumber = snapshot.number();
            awaitingCount.decrementAndGet();
            return snapshot;
        }

        /** Returns whether the subscriber has had demand since the topic changed. */
        private boolean isAwaitingSnapshot() {
            return requiredNumber > lastEmittedNumber;
        }

        @Override
        protected void markEnd() {
            finalNumber = changeCount.get();
        }

        @Override
        protected boolean hasReachedEnd(@Nullable EncodedSnapshot element) {
            return lastEmittedNumber >= finalNumber || isCaptureDelayed;
        }

        @Override
        protected void release() {
            if (isAwaitingSnapshot()) {
                awaitingCount.decrementAndGet();
            }
        }
    }
}
