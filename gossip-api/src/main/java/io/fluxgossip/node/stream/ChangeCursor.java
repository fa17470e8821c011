package io.fluxgossip.node.stream;

import io.fluxgossip.protocol.context.KeyChange;
import io.fluxgossip.protocol.table.StoreSnapshot;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Finds the keys whose newest value differs from the one that a subscriber has received last.
 *
 * <pre>
 *   DETACHED ──demand──► COMPARING ──whole pass over one checkpoint──► FOLLOWING
 *      ▲                     │                                             │
 *      └─────────────────────┴─────────── cut off by the log ──────────────┘
 * </pre>
 *
 * <p>Invariant: while it follows the {@link ChangeLog}, the subscriber has the {@link EmittedValues}, and for other
 * keys the values that the store had at its position. Otherwise it has exactly those of {@link #seen}. So a detached
 * cursor retains nothing else.
 *
 * <p>A comparison goes on after the same key when the cursor is attached again, so every pass ends.
 *
 * <p>The lock of this object separates the delivery from the detaching. The log never takes it within the loop, and no
 * subscriber or codec runs under it.
 */
final class ChangeCursor<K extends Comparable<K>, V> {

    private enum Phase {
        DETACHED,
        /** Compares {@link #seen} with the {@link #target}, or waits for one. */
        COMPARING,
        FOLLOWING,
        CLOSED
    }

    private final ChangeLog<K, V> log;
    private final Runnable wake;
    private final EmittedValues<K, V> emitted = new EmittedValues<>();

    /** The position of the next change to read. It has no meaning until the cursor is attached. */
    private final AtomicLong position = new AtomicLong();

    private volatile Phase phase = Phase.DETACHED;
    private volatile ChangeLog.@Nullable Checkpoint<K, V> target;

    /** Detaches this cursor, for which the log no longer keeps changes; null unless it has been cut off. */
    private volatile @Nullable Runnable detachment;

    /** Null while following, and during a first pass that has had one target: see {@link #seenInFirstPass}. */
    private @Nullable StoreSnapshot<K, V> seen;

    /** Null between two passes. */
    private @Nullable K lastComparedKey;

    /** The position of the checkpoint with which the current pass began. */
    private long passStart;

    /**
     * The position before which all changes have been returned, or replaced by newer ones; -1 until the first pass
     * ends.
     */
    private long covered = -1;

    ChangeCursor(ChangeLog<K, V> log, Runnable wake) {
        this.log = log;
        this.wake = wake;
    }

    // For the subscription

    /** Skips the existing values. */
    synchronized void followFromNow() {
        phase = Phase.FOLLOWING;
        log.attachAtEnd(this);
        covered = position();
    }

    /** Returns whether the existing values, and all changes before this position of the log, have been returned. */
    synchronized boolean hasCovered(long limit) {
        return covered >= limit;
    }

    /**
     * Returns the next key that has changed, with the value that was returned last and the newest one. Returns null if
     * the limit is covered, or if the subscriber has to wait until it is woken.
     */
    @Nullable
    KeyChange<K, V> next(long limit) {
        Runnable pending = detachment;
        if (pending != null) {
            pending.run();
        }
        if (phase == Phase.DETACHED && !hasCovered(limit)) {
            phase = Phase.COMPARING;
            log.attachAtCheckpoint(this, /* isNew= */ seen == null);
        }
        synchronized (this) {
            KeyChange<K, V> change = null;
            while (change == null && covered < limit && canAdvance()) {
                change = phase == Phase.FOLLOWING ? readNextChange() : compareNextKey();
            }
            return change;
        }
    }

    private boolean canAdvance() {
        return switch (phase) {
            case FOLLOWING -> position() < log.end() && detachment == null;
            case COMPARING -> target != null;
            case DETACHED, CLOSED -> false;
        };
    }

    /** Moves past one change of the log. Returns null if the subscriber needs no element for it. */
    private @Nullable KeyChange<K, V> readNextChange() {
        long read = position();
        KeyChange<K, V> change = log.changeAt(read);
        if (change == null) {
            return null;
        }
        EmittedValues.Emitted<K, V> ahead = emitted.get(change.key());
        KeyChange<K, V> result = null;
        if (ahead == null) {
            result = readNewest(change);
        } else if (ahead.covers(read)) {
            ahead.setLogged(log.shown(change.entry()));
        } else {
            emitted.remove(change.key());
            result = readNewest(KeyChange.of(change.key(), ahead.value(), change.entry()));
        }
        covered = read + 1;
        position.setRelease(covered);
        emitted.advanceTo(covered);
        log.onChangesRead();
        if (result == null || isEmpty(result)) {
            log.countConflated();
            return null;
        }
        return result;
    }

    /** Moves past one key that differs in the target. Returns null if the subscriber needs no element for it. */
    private @Nullable KeyChange<K, V> compareNextKey() {
        ChangeLog.Checkpoint<K, V> checkpoint = Objects.requireNonNull(target);
        StoreSnapshot<K, V> older = seen == null ? checkpoint.snapshot().cleared() : seen;
        if (lastComparedKey == null) {
            passStart = checkpoint.position();
        }
        KeyChange<K, V> difference = older.nextDifference(checkpoint.snapshot(), lastComparedKey);
        if (difference == null) {
            endPass(checkpoint);
            return null;
        }
        lastComparedKey = difference.key();
        if (emitted.get(difference.key()) != null) {
            return null; // The previous pass has compared this key with the same checkpoint.
        }
        KeyChange<K, V> result = readNewest(difference);
        if (seen != null) {
            boolean isAsInTarget = Objects.equals(result.entry(), log.shown(difference.entry()));
            seen = seen.with(result.key(), isAsInTarget ? difference.entry() : result.entry(), checkpoint.snapshot());
        }
        return isEmpty(result) ? null : result;
    }

    private void endPass(ChangeLog.Checkpoint<K, V> last) {
        lastComparedKey = null;
        covered = passStart;
        if (passStart == last.position()) {
            phase = Phase.FOLLOWING;
            target = null;
            seen = null;
            emitted.advanceTo(covered);
        }
    }

    /** Extends a change to the newest value of its key, and remembers that value if it is a later one. */
    @SuppressWarnings("ReferenceEquality") // only asks whether the change can be reused
    private KeyChange<K, V> readNewest(KeyChange<K, V> change) {
        long end = log.end(); // It is read first, so the stored value contains all changes before it.
        V stored = log.stored(change.key());
        if (!Objects.equals(stored, change.entry())) {
            emitted.add(change.key(), log.shown(stored), log.shown(change.entry()), end);
        }
        V before = log.shown(change.previous());
        V current = log.shown(stored);
        return before == change.previous() && current == change.entry()
                ? change
                : KeyChange.of(change.key(), before, current);
    }

    private static boolean isEmpty(KeyChange<?, ?> change) {
        return Objects.equals(change.previous(), change.entry());
    }

    void close() {
        synchronized (this) {
            phase = Phase.CLOSED;
            target = null;
            seen = null;
            emitted.clear();
        }
        log.remove(this);
    }

    // For the log, without the lock

    long position() {
        return position.get();
    }

    void moveTo(long newPosition) {
        position.set(newPosition);
    }

    void onAttached(ChangeLog.Checkpoint<K, V> checkpoint) {
        moveTo(checkpoint.position());
        target = checkpoint;
        if (phase == Phase.CLOSED) {
            target = null;
            log.remove(this);
        } else {
            wake.run();
        }
    }

    boolean comparesWith(ChangeLog.Checkpoint<K, V> checkpoint) {
        return checkpoint.equals(target);
    }

    void cutOff(Runnable pending) {
        detachment = pending;
    }

    // For the log, outside the loop, after it has cut this cursor off

    /** Detaches the cursor unless it follows the log. In that case it returns false, and the position is final. */
    boolean tryDetachWithOwnSnapshot() {
        synchronized (this) {
            if (phase == Phase.FOLLOWING) {
                return false;
            }
            if (phase == Phase.COMPARING) {
                if (seen == null) {
                    seen = seenInFirstPass();
                }
                detach();
            }
        }
        wake.run();
        return true;
    }

    /** Detaches a cursor that follows the log, with the content that the store had at its position. */
    void detachWith(StoreSnapshot<K, V> atPosition) {
        synchronized (this) {
            if (phase == Phase.FOLLOWING) {
                seen = emitted.applyTo(atPosition);
                // A log without cursors records no changes, so its end does not move. If this cursor has reached that
                // end,
                // hasCovered() would stay true whatever is written. One step back forces a comparison with the store.
                covered--;

                detach();
            }
        }
        wake.run();
    }

    /** Builds what the subscriber has from the part of the target that it has read. Most never need that. */
    private StoreSnapshot<K, V> seenInFirstPass() {
        StoreSnapshot<K, V> all = Objects.requireNonNull(target).snapshot();
        StoreSnapshot<K, V> read = all.cleared();
        K key = null;
        while (!Objects.equals(key, lastComparedKey)) {
            KeyChange<K, V> next = Objects.requireNonNull(read.nextDifference(all, key));
            key = next.key();
            read = read.with(key, next.entry(), all);
        }
        return emitted.applyTo(read);
    }

    private void detach() {
        emitted.clear();
        target = null;
        detachment = null;
        phase = Phase.DETACHED;
    }
}
