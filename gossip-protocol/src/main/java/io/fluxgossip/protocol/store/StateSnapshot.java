package io.fluxgossip.protocol.store;

import io.fluxgossip.model.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * The state of a replica as of a timestamp: the version of the last write to each key if all later writes are ignored.
 * It includes refused writes, and a write that a later one has superseded if the {@link SupersededLog} still has it.
 *
 * <p>The snapshot can be read in slices and more than once, while the replica changes. It takes no memory for a key
 * until that key changes; see {@link HistorySnapshot}. Its owner must close it.
 */
public final class StateSnapshot {

    private final List<HistorySnapshot> parts;

    StateSnapshot(KeyIndex keyIndex, long upTo) {
        Map<History, HistorySnapshot> byHistory = new LinkedHashMap<>();
        Function<History, HistorySnapshot> create = history -> new HistorySnapshot(history, upTo);
        for (History history : keyIndex.histories().listed().values()) {
            HistorySnapshot part = byHistory.computeIfAbsent(history, create);
            history.ranges().refusedAfter(0).stream()
                    .filter(timestamp -> timestamp <= upTo)
                    .forEach(part::include);
        }
        keyIndex.superseded().forEach((history, timestamp, successorHistory, successorTimestamp) -> {
            boolean wasCurrentThen = timestamp <= upTo && successorTimestamp > upTo;
            if (wasCurrentThen) {
                byHistory.computeIfAbsent(history, create).include(timestamp);
            }
        });
        parts = new ArrayList<>(byHistory.values());
    }

    /** Returns the number of writes. */
    public int size() {
        return parts.stream().mapToInt(HistorySnapshot::size).sum();
    }

    /** Returns a cursor before the first write. */
    public Cursor cursor() {
        return new Cursor();
    }

    /** A position among the writes of the snapshot. */
    public final class Cursor {
        private int partIndex;

        /** The timestamp up to which the current part has been read. */
        private long after;

        private int writesInSlice;

        private Cursor() {}

        /** Returns whether all writes have been read. */
        public boolean isAtEnd() {
            return partIndex == parts.size();
        }

        /**
         * Reads about as many further writes as given, and at most four times as many.
         *
         * @param writesOf returns the action for the timestamps of an origin
         */
        public void read(int writes, Function<NodeId, LongConsumer> writesOf) {
            writesInSlice = 0;
            while (!isAtEnd() && writesInSlice < writes) {
                HistorySnapshot part = parts.get(partIndex);
                LongConsumer action = writesOf.apply(part.history().origin());
                after = part.readAfter(after, writes, timestamp -> {
                    writesInSlice++;
                    action.accept(timestamp);
                });
                if (!part.endsBy(after)) {
                    return;
                }
                partIndex++;
                after = 0;
            }
        }
    }

    /** Stops recording the changes of the replica. The snapshot must not be read afterwards. */
    public void close() {
        parts.forEach(HistorySnapshot::close);
    }
}
