package io.fluxgossip.protocol.store;

import io.fluxgossip.protocol.table.TimestampSet;
import java.util.function.LongConsumer;

/**
 * The timestamps of the writes that one {@link History} had at a moment, up to a limit. It copies none of them: it
 * reads the history, and records the writes that have been added or removed since. Its owner must close it.
 */
final class HistorySnapshot {

    private final History history;

    /** No write of the snapshot is later, so the writes that follow are not recorded. */
    private long upTo;

    /** The timestamps that are either in the snapshot or in the history, but not in both. */
    private final TimestampSet differing = new TimestampSet();

    private int size;

    HistorySnapshot(History history, long upTo) {
        this.history = history;
        this.upTo = history.lastTimestampUpTo(upTo);
        this.size = history.countUpTo(upTo);
        history.addSnapshot(this);
    }

    History history() {
        return history;
    }

    int size() {
        return size;
    }

    /** Adds a write within the limit of the snapshot, unless the history holds it. Called before any change. */
    void include(long timestamp) {
        if (!history.contains(timestamp) && !differing.contains(timestamp)) {
            differing.add(timestamp);
            upTo = Math.max(upTo, timestamp);
            size++;
        }
    }

    /** Records that the history has gained or lost the write with this timestamp. */
    void onChanged(long timestamp) {
        if (timestamp <= upTo) {
            boolean isRestored = differing.remove(timestamp);
            if (!isRestored) {
                differing.add(timestamp);
            }
        }
    }

    /** Returns whether no write of the snapshot is later than this timestamp. */
    boolean endsBy(long timestamp) {
        return upTo <= timestamp;
    }

    /**
     * Passes the writes of the next range of timestamps to the action, unordered, and returns the end of that range.
     *
     * @param maxWrites limits the entries, the dormant tombstones and the recorded changes in the range, each
     */
    long readAfter(long after, int maxWrites, LongConsumer action) {
        long end = Math.min(
                Math.min(upTo, differing.endOfNext(maxWrites, after)),
                Math.min(
                        history.entries().endOfNext(maxWrites, after),
                        history.dormantTombstones().endOfNext(maxWrites, after)));
        LongConsumer unlessAdded = timestamp -> {
            if (!differing.contains(timestamp)) {
                action.accept(timestamp);
            }
        };
        history.entries().forEachTimestampIn(after, end, unlessAdded);
        history.dormantTombstones().forEachTimestampIn(after, end, unlessAdded);
        differing.forEachTimestampIn(after, end, timestamp -> {
            if (!history.contains(timestamp)) {
                action.accept(timestamp);
            }
        });
        return end;
    }

    void close() {
        history.removeSnapshot(this);
    }
}
