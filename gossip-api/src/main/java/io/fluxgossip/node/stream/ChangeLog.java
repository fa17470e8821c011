package io.fluxgossip.node.stream;

import io.fluxgossip.node.loop.Delivery;
import io.fluxgossip.protocol.context.KeyChange;
import io.fluxgossip.protocol.table.HashTrie;
import io.fluxgossip.protocol.table.StoreSnapshot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The latest changes of a key-value store, which all subscribers of that store share. It serves the change streams of
 * topics and the stream of members. Each change has the value that it replaced, so a subscriber needs no copy of the
 * store: it is a {@link Cursor} in the log. A new subscriber, and one that has fallen too far behind, first compares
 * snapshots of the store, as the unsynced watchers of etcd do.
 *
 * <pre>
 *   DETACHED ──has demand──► COMPARING ──whole pass over one snapshot──► FOLLOWING
 *      ▲                         │                                           │
 *      └─────────────────────────┴───────────── too far behind ──────────────┘
 * </pre>
 *
 * <p>The log keeps what its cursors have not read. Detached cursors cost a write nothing, and share their snapshots.
 *
 * <p>Changes are appended within the loop, after the store has changed. Snapshots are taken by tasks of their own,
 * since only between two inputs is the store exactly at the end of the log. Reading takes no lock. The lock of this
 * object guards the set of cursors and their phases.
 */
public final class ChangeLog<K extends Comparable<K>, V> {

    /** Bytes that each change counts in addition to its replaced value. So one limit bounds number and size. */
    private static final int BYTES_PER_CHANGE = 1 << 10;

    /** Least and most bytes that are appended before the changes that all have read are released. */
    private static final long MIN_ROOM_BYTES = 128 << 10;

    private static final long MAX_ROOM_BYTES = 8 << 20;

    /** When a cursor is twice this far behind, all that are further behind than this are detached. */
    private static final long MAX_LAG_BYTES = 8 << 20;

    /** The position of a detached cursor. */
    private static final long NOWHERE = Long.MAX_VALUE;

    /**
     * The store whose changes are logged.
     *
     * @param reader returns the newest value of a key, or null; called from any thread
     * @param isShown tests whether readers see a value
     */
    public record Source<K, V>(Reader<K, V> reader, Predicate<V> isShown, Supplier<StoreSnapshot<K, V>> snapshots) {}

    /** Reads the value of a key; null if there is none. */
    @FunctionalInterface
    public interface Reader<K, V> {
        @Nullable
        V get(K key);
    }

    /** The changes from number {@code first} on. Slots are written once. */
    @SuppressWarnings("ArrayRecordComponent") // never compared or printed
    private record Window<K, V>(long first, KeyChange<K, V>[] slots) {

        KeyChange<K, V> get(long position) {
            return slots[(int) (position - first)];
        }
    }

    /** The store as it was before the change with this number. */
    record Checkpoint<K, V>(StoreSnapshot<K, V> snapshot, long position) {}

    /** What a subscriber had when it was detached: the previous values of the missed changes, else the snapshot's. */
    record Remains<K extends Comparable<K>, V>(StoreSnapshot<K, V> snapshot, HashTrie<K, KeyChange<K, V>> missed) {}

    private final Source<K, V> source;
    private final Consumer<Runnable> runInLoop;
    private final Subscribers subscribers;
    private final LongAdder conflated = new LongAdder();

    /** The cursors that are not detached. */
    private final Set<Cursor> cursors = ConcurrentHashMap.newKeySet();

    private volatile Window<K, V> window = emptyWindow(0);

    /** The number that the next change will have. */
    private volatile long end;

    // Used within the loop
    private long roomBytes;

    /** The latest snapshot, which cursors share while the log reaches back to it; null if there is none. */
    private @Nullable Checkpoint<K, V> checkpoint;

    /** @param runInLoop runs a task within the loop, between two changes of the store */
    public ChangeLog(Source<K, V> source, Delivery delivery, Consumer<Runnable> runInLoop) {
        this.source = source;
        this.runInLoop = runInLoop;
        this.subscribers = new Subscribers(delivery);
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // Java has no arrays of generic types
    private static <K, V> Window<K, V> emptyWindow(long first) {
        return new Window<>(first, new KeyChange[0]);
    }

    public Subscribers subscribers() {
        return subscribers;
    }

    /** Returns the newest value of a key if readers see one; null otherwise. */
    @Nullable
    V current(K key) {
        return shown(source.reader.get(key));
    }

    @Nullable
    V shown(@Nullable V value) {
        return value != null && source.isShown.test(value) ? value : null;
    }

    /** Returns the number of changes that subscribers have skipped, summed over all of them. */
    public long conflatedCount() {
        return conflated.sum();
    }

    void countConflated() {
        conflated.increment();
    }

    /** Returns the number of changes that are kept. */
    public long size() {
        long first = window.first;
        return end - first;
    }

    // Writing

    /** Appends changes that the store contains already, and wakes the subscribers. */
    public void append(List<? extends KeyChange<K, V>> changes) {
        int detached = subscribers.size() - cursors.size();
        if (detached > 0) {
            conflated.add((long) detached * changes.size());
        }
        if (cursors.isEmpty()) {
            checkpoint = null;
            return;
        }
        long bytes = 0;
        for (int i = 0; i < changes.size(); i++) {
            bytes += bytesOf(changes.get(i));
        }
        boolean isTooLong = bytes > roomBytes && makeRoom(bytes) > 2 * MAX_LAG_BYTES;
        roomBytes -= bytes;
        Window<K, V> current = window;
        long next = end;
        for (int i = 0; i < changes.size(); i++) {
            current.slots[(int) (next++ - current.first)] = changes.get(i);
        }
        end = next;
        if (isTooLong) {
            runInLoop.accept(this::detachLaggards);
        }
        subscribers.notifyChanged();
    }

    private static long bytesOf(KeyChange<?, ?> change) {
        return (long) BYTES_PER_CHANGE + change.retainedBytes();
    }

    /**
     * Releases the changes that all cursors have read, and returns the bytes of the others. The new room grows with
     * those and with the number of cursors, so that the cost for each change is constant.
     */
    private synchronized long makeRoom(long neededBytes) {
        long first = end;
        for (Cursor cursor : cursors) {
            first = Math.min(first, cursor.position.get());
        }
        Window<K, V> old = window;
        long keptBytes = 0;
        for (long position = first; position < end; position++) {
            keptBytes += bytesOf(old.get(position));
        }
        long spareBytes = Math.max(MIN_ROOM_BYTES, Math.max(keptBytes, (long) cursors.size() * BYTES_PER_CHANGE));
        roomBytes = neededBytes + Math.min(MAX_ROOM_BYTES, spareBytes);
        KeyChange<K, V>[] slots =
                Arrays.copyOf(ChangeLog.<K, V>emptyWindow(0).slots, (int) (end - first + roomBytes / BYTES_PER_CHANGE));
        System.arraycopy(old.slots, (int) (first - old.first), slots, 0, (int) (end - first));
        window = new Window<>(first, slots);
        if (checkpoint != null && (checkpoint.position < first || cursors.isEmpty())) {
            checkpoint = null;
        }
        return keptBytes;
    }

    /** Detaches the cursors that are too far behind. Those that were following share the maps of missed changes. */
    private synchronized void detachLaggards() {
        long limit = end;
        for (long bytes = 0; limit > window.first && bytes < MAX_LAG_BYTES; limit--) {
            bytes += bytesOf(window.get(limit - 1));
        }
        NavigableMap<Long, List<Cursor>> following = new TreeMap<>();
        for (Cursor cursor : cursors) {
            if (cursor.position.get() < limit) {
                long position = cursor.detach();
                if (cursor.target == null) {
                    following
                            .computeIfAbsent(position, none -> new ArrayList<>())
                            .add(cursor);
                }
                cursor.target = null;
                cursor.isPassMixed = true;
                runInLoop.accept(cursor.wake);
            }
        }
        if (!following.isEmpty()) {
            checkpoint = new Checkpoint<>(source.snapshots.get(), end);
            handOverRemains(following, checkpoint.snapshot);
        }
        makeRoom(0);
    }

    /** Reads the log backwards, so that the map for each position has the first later change of each key. */
    private void handOverRemains(NavigableMap<Long, List<Cursor>> byPosition, StoreSnapshot<K, V> snapshot) {
        HashTrie.Editor<K, KeyChange<K, V>> missed = new HashTrie.Editor<>();
        long position = end;
        for (Map.Entry<Long, List<Cursor>> group : byPosition.descendingMap().entrySet()) {
            while (position > group.getKey()) {
                KeyChange<K, V> change = window.get(--position);
                missed.set(change.key(), change);
            }
            Remains<K, V> remains = new Remains<>(snapshot, missed.build());
            group.getValue().forEach(cursor -> cursor.remains = remains);
            conflated.add(group.getValue().size() * (end - position - remains.missed.size()));
        }
    }

    // Reading

    /** The position of one subscriber. Its methods are called by the task that delivers to it. */
    final class Cursor {
        private final Runnable wake;

        /** The number of the next change to read. */
        private final AtomicLong position = new AtomicLong(NOWHERE);

        /** The snapshot with which the subscriber compares; null while it follows the log or is detached. */
        private volatile @Nullable Checkpoint<K, V> target;

        private @Nullable Remains<K, V> remains;

        /** Whether the cursor was detached during the current pass, which then reads more than one snapshot. */
        private boolean isPassMixed;

        private boolean isAttaching;
        private boolean isClosed;

        /** The end of the log when the cursor was first attached; unreachable before that. */
        private volatile long start = NOWHERE;

        Cursor(Runnable wake) {
            this.wake = wake;
        }

        /** Follows the log from its end on, without a comparison. */
        void followFromNow() {
            synchronized (ChangeLog.this) {
                position.set(end);
                cursors.add(this);
            }
        }

        /** Returns the next change; null if there is none, or if the cursor is detached. */
        @Nullable
        KeyChange<K, V> poll() {
            long next = position.get();
            if (next >= end) {
                return null;
            }
            Window<K, V> current = window; // It contains the change, unless the cursor has just been detached.
            return position.compareAndSet(next, next + 1) ? current.get(next) : null;
        }

        /** Returns whether the subscriber follows the log, and has read the changes from before its subscription. */
        boolean hasReachedStart() {
            long next = position.get();
            return next != NOWHERE && next >= start;
        }

        boolean isAttached() {
            return position.get() != NOWHERE;
        }

        /** Returns, once, what the subscriber had when it was detached from following; null if it was not. */
        @Nullable
        Remains<K, V> takeRemains() {
            if (isAttached()) {
                return null;
            }
            synchronized (ChangeLog.this) {
                Remains<K, V> taken = remains;
                remains = null;
                return taken;
            }
        }

        /** Returns the snapshot to compare with; null if the subscriber has to wait until it is woken. */
        @Nullable
        Checkpoint<K, V> target() {
            if (target == null && beginAttaching()) {
                runInLoop.accept(this::attach);
            }
            return target;
        }

        private boolean beginAttaching() {
            synchronized (ChangeLog.this) {
                boolean isNeeded = !isAttaching && target == null;
                isAttaching |= isNeeded;
                return isNeeded;
            }
        }

        private void attach() {
            synchronized (ChangeLog.this) {
                if (isClosed) {
                    return;
                }
                if (checkpoint == null) {
                    checkpoint = new Checkpoint<>(source.snapshots.get(), end);
                }
                start = Math.min(start, end);
                position.set(checkpoint.position);
                target = checkpoint;
                isAttaching = false;
                cursors.add(this);
            }
            wake.run();
        }

        /** Begins a pass over this snapshot. Returns whether it has all changes from before the subscription. */
        boolean beginPass(Checkpoint<K, V> compared) {
            synchronized (ChangeLog.this) {
                isPassMixed = !compared.equals(target);
                return compared.position >= start;
            }
        }

        /** Follows the log after a pass, unless that has read several snapshots. Returns whether it does. */
        boolean tryFollow() {
            synchronized (ChangeLog.this) {
                if (!isPassMixed) {
                    target = null;
                }
                return !isPassMixed;
            }
        }

        /** Returns the last position. */
        private long detach() {
            cursors.remove(this);
            return position.getAndSet(NOWHERE);
        }

        void close() {
            synchronized (ChangeLog.this) {
                isClosed = true;
                detach();
                target = null;
                remains = null;
            }
            if (cursors.isEmpty()) {
                runInLoop.accept(() -> makeRoom(0));
            }
        }
    }
}
