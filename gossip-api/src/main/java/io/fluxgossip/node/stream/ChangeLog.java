package io.fluxgossip.node.stream;

import io.fluxgossip.protocol.context.KeyChange;
import io.fluxgossip.protocol.table.StoreSnapshot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The latest changes of a key-value store, which all subscribers of that store share. It serves the change streams of
 * topics and the stream of members. Each change has the value that it replaced, so a subscriber that keeps up needs no
 * copy of the store: it is a {@link ChangeCursor} in the log.
 *
 * <p>The log keeps what its cursors have not read, within the {@link LogBudget} of the node. A cursor that is further
 * behind is <i>cut off</i>. It gets a snapshot with the values that it has seen, and from then on costs a write
 * nothing. When it has demand again it compares snapshots, as the unsynced watchers of etcd do.
 *
 * <p>Changes are appended within the loop, after the store has changed. Snapshots are taken by tasks of their own,
 * since only between two inputs is the store exactly at the end of the log. Reading takes no lock.
 */
public final class ChangeLog<K extends Comparable<K>, V> {

    /** Number of slots to which a log grows even if its changes are read at once. */
    private static final int USUAL_SLOTS = 128;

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

    /** The changes from position {@code first} on. Slots are written once. */
    @SuppressWarnings("ArrayRecordComponent") // never compared or printed
    private record Window<K, V>(long first, LoggedChange<K, V>[] slots) {
        @SuppressWarnings({"unchecked", "rawtypes"}) // Java has no arrays of generic types
        Window(long first, int slotCount) {
            this(first, new LoggedChange[slotCount]);
        }

        LoggedChange<K, V> get(long position) {
            return slots[(int) (position - first)];
        }
    }

    /** The store as it was before the change at this position. */
    record Checkpoint<K, V>(StoreSnapshot<K, V> snapshot, long position) {}

    private final Source<K, V> source;
    private final LogBudget budget;
    private final Consumer<Runnable> runInLoop;
    private final Subscribers subscribers;
    private final LongAdder conflated = new LongAdder();

    /** The cursors for which changes are kept. */
    private final Set<ChangeCursor<K, V>> cursors = ConcurrentHashMap.newKeySet();

    private volatile Window<K, V> window = new Window<>(0, 0);

    /** The position of the next change. Changes that no cursor needs are not counted. */
    private volatile long end;

    // Used within the loop

    /** The memory of the changes and of the older checkpoints. */
    private long bytes;

    /** The latest checkpoint, while the log reaches back to it; null otherwise. */
    private @Nullable Checkpoint<K, V> checkpoint;

    /** The memory of the older checkpoints with which cursors were still comparing, by position. */
    private final NavigableMap<Long, Long> bytesOfOlderCheckpoints = new TreeMap<>();

    /** @param runInLoop runs a task within the loop, between two changes of the store */
    public ChangeLog(Source<K, V> source, LogBudget budget, Consumer<Runnable> runInLoop) {
        this.source = source;
        this.budget = budget;
        this.runInLoop = runInLoop;
        this.subscribers = new Subscribers(budget.delivery());
    }

    public Subscribers subscribers() {
        return subscribers;
    }

    /** Returns the number of changes that subscribers have skipped, summed over all of them. */
    public long conflatedCount() {
        return conflated.sum();
    }

    /** Returns the number of changes that are kept. */
    public long size() {
        long first = window.first;
        return end - first;
    }

    // Appending, within the loop

    /** Appends a change that the store contains already, and wakes the subscribers. */
    public void append(LoggedChange<K, V> change) {
        appendSilently(change);
        wakeSubscribers();
    }

    /** Appends one of several changes. The caller calls {@link #wakeSubscribers} after the last one. */
    void appendSilently(LoggedChange<K, V> change) {
        int attached = cursors.size();
        int detached = subscribers.size() - attached;
        if (detached > 0) {
            conflated.add(detached);
        }
        if (attached == 0) {
            checkpoint = null;
            return;
        }
        if (size() == window.slots.length) {
            // The room grows with the number of cursors, so that the cost for each change is constant.
            release(Math.max(attached, Math.min(USUAL_SLOTS, 2 * window.slots.length + 2)));
            budget.add(this);
        }
        long position = end;
        window.slots[(int) size()] = change;
        end = position + 1;
        bytes += change.bytes();
        change.onAddedToLog(budget);
    }

    void wakeSubscribers() {
        if (!cursors.isEmpty()) {
            subscribers.notifyChanged();
        }
    }

    /** Returns whether changes need not be appended. */
    boolean isUnused() {
        return subscribers.isEmpty() && cursors.isEmpty() && checkpoint == null;
    }

    // Releasing, within the loop

    void releaseReadChanges() {
        release(0);
        if (window.slots.length == 0) {
            budget.remove(this);
        }
    }

    /** Releases what all cursors have read, and makes room for at least this many further changes. */
    private synchronized void release(int room) {
        long first = end;
        for (ChangeCursor<K, V> cursor : cursors) {
            first = Math.min(first, cursor.position());
        }
        if (checkpoint != null && (checkpoint.position < first || cursors.isEmpty())) {
            checkpoint = null;
        }
        Window<K, V> old = window;
        if (first == old.first && room == 0) {
            return;
        }
        for (long position = old.first; position < first; position++) {
            bytes -= old.get(position).bytes();
            old.get(position).onRemovedFromLog(budget);
        }
        while (!bytesOfOlderCheckpoints.isEmpty() && bytesOfOlderCheckpoints.firstKey() < first) {
            long released = bytesOfOlderCheckpoints.pollFirstEntry().getValue();
            bytes -= released;
            budget.refund(released);
        }
        int kept = (int) (end - first);
        Window<K, V> next = new Window<>(first, kept + Math.max(kept, room));
        System.arraycopy(old.slots, (int) (first - old.first), next.slots, 0, kept);
        window = next;
    }

    /** Returns the bytes of this log multiplied by the age of its oldest change. */
    double cost() {
        return (double) bytes * (budget.clock() - window.get(window.first).loggedAt());
    }

    /** Cuts off the cursors that have not read the oldest quarter of the bytes. */
    void shortenByAQuarter() {
        Window<K, V> whole = window;
        long first = whole.first;
        for (long excess = bytes / 4; excess > 0; first++) {
            excess -= whole.get(first).bytes() + bytesOfOlderCheckpoints.getOrDefault(first, 0L);
        }
        long firstKept = first;
        List<ChangeCursor<K, V>> behind =
                cursors.stream().filter(cursor -> cursor.position() < firstKept).toList();
        Checkpoint<K, V> present = new Checkpoint<>(source.snapshots.get(), end);
        Detachment detachment = new Detachment();
        for (ChangeCursor<K, V> cursor : behind) {
            cursors.remove(cursor);
            cursor.cutOff(detachment);
        }
        releaseReadChanges();
        detachment.work.set(() -> detach(behind, whole, present));
        budget.cleanUpOutsideLoop(detachment);
        subscribers.notifyChanged();
    }

    /** Detaches cursors once: on the thread of the first one that has demand, or else on that for clean-ups. */
    private static final class Detachment implements Runnable {

        /** Null until all of the cursors are cut off, and once the work has begun. */
        private final AtomicReference<@Nullable Runnable> work = new AtomicReference<>();

        @Override
        public void run() {
            Optional.ofNullable(work.getAndSet(null)).ifPresent(Runnable::run);
        }
    }

    /**
     * Gives each cursor that was following the log the content of the store at its position. These snapshots come from
     * undoing the changes one after the other, so they share all that they have in common.
     */
    private void detach(List<ChangeCursor<K, V>> behind, Window<K, V> changes, Checkpoint<K, V> present) {
        List<ChangeCursor<K, V>> following = new ArrayList<>();
        for (ChangeCursor<K, V> cursor : behind) {
            if (!cursor.tryDetachWithOwnSnapshot()) {
                following.add(cursor);
            }
        }
        following.sort(Comparator.comparingLong(cursor -> -cursor.position()));
        StoreSnapshot<K, V> snapshot = present.snapshot;
        long position = present.position;
        Set<K> missedKeys = new HashSet<>();
        for (ChangeCursor<K, V> cursor : following) {
            Map<K, KeyChange<K, V>> firstChanges = new HashMap<>();
            while (position > cursor.position()) {
                position--;
                KeyChange<K, V> change = changes.get(position).change();
                firstChanges.put(change.key(), change);
            }
            for (KeyChange<K, V> change : firstChanges.values()) {
                snapshot = snapshot.with(change.key(), shown(change.previous()));
            }
            missedKeys.addAll(firstChanges.keySet());
            conflated.add(present.position - position - missedKeys.size());
            cursor.detachWith(snapshot);
        }
    }

    // For cursors, on any thread

    /** Lets a new cursor follow the log from its end on. The lock keeps that position from being released. */
    synchronized void attachAtEnd(ChangeCursor<K, V> cursor) {
        cursor.moveTo(end);
        cursors.add(cursor);
    }

    /**
     * Attaches a cursor at a checkpoint soon, and then wakes it.
     *
     * @param isNew whether the checkpoint must contain all changes so far. Other cursors share the latest one
     */
    void attachAtCheckpoint(ChangeCursor<K, V> cursor, boolean isNew) {
        runInLoop.accept(() -> {
            Checkpoint<K, V> target = checkpoint;
            if (target == null || (isNew && target.position < end)) {
                target = takeCheckpoint();
            }
            cursors.add(cursor);
            cursor.onAttached(target);
        });
    }

    private Checkpoint<K, V> takeCheckpoint() {
        Checkpoint<K, V> older = checkpoint;
        Checkpoint<K, V> taken = new Checkpoint<>(source.snapshots.get(), end);
        checkpoint = taken;
        if (older != null && cursors.stream().anyMatch(cursor -> cursor.comparesWith(older))) {
            long copied = older.snapshot.bytesCopiedBy(end - older.position);
            bytesOfOlderCheckpoints.put(older.position, copied);
            bytes += copied;
            budget.charge(copied);
        }
        return taken;
    }

    void remove(ChangeCursor<K, V> cursor) {
        cursors.remove(cursor);
        if (cursors.isEmpty()) {
            runInLoop.accept(this::releaseReadChanges);
        } else {
            onChangesRead();
        }
    }

    void onChangesRead() {
        budget.requestRelease();
    }

    long end() {
        return end;
    }

    /** Returns the change at a position before the end; null if the reader has just been cut off. */
    @Nullable
    KeyChange<K, V> changeAt(long position) {
        Window<K, V> current = window;
        return position < current.first ? null : current.get(position).change();
    }

    /** Returns the newest value of a key, which readers may not see. */
    @Nullable
    V stored(K key) {
        return source.reader.get(key);
    }

    /** Returns a value if readers see it; null otherwise. */
    @Nullable
    V shown(@Nullable V value) {
        return value != null && source.isShown.test(value) ? value : null;
    }

    void countConflated() {
        conflated.increment();
    }
}
