package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Version;
import java.util.Arrays;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A ring buffer of the most recently superseded writes of a replica, each with its <i>successor</i>: the write that has
 * superseded it. A write is identified by its history and timestamp; values are not kept.
 *
 * <p>{@link ExpectedPeerState} uses it to compute what a peer holds that has not received the successors yet.
 * {@link HeldWrites} uses it to find the key of a superseded write. The buffer grows up to {@value #MAX_VERSIONS}
 * records, and then overwrites the oldest.
 */
final class SupersededLog {

    private static final int INITIAL_CAPACITY = 16;

    /** Largest number of superseded writes that are remembered. */
    static final int MAX_VERSIONS = 1 << 14;

    // The records, in parallel arrays.
    private @Nullable History[] histories = {};
    private long[] timestamps = {};
    private long[] keyHashes = {};
    private @Nullable History[] successorHistories = {};
    private long[] successorTimestamps = {};

    /** The index after the newest record. */
    private int nextIndex;

    private int size;

    /** Receives a superseded write and its successor. */
    interface RecordConsumer {
        void accept(History history, long timestamp, History successorHistory, long successorTimestamp);
    }

    void add(long keyHash, History history, long timestamp, History successorHistory, long successorTimestamp) {
        if (nextIndex == timestamps.length) {
            if (nextIndex < MAX_VERSIONS) {
                resize(Math.max(INITIAL_CAPACITY, 2 * nextIndex));
            } else {
                nextIndex = 0;
            }
        }
        keyHashes[nextIndex] = keyHash;
        histories[nextIndex] = history;
        timestamps[nextIndex] = timestamp;
        successorHistories[nextIndex] = successorHistory;
        successorTimestamps[nextIndex] = successorTimestamp;
        nextIndex++;
        size = Math.max(size, nextIndex);
    }

    void clear() {
        nextIndex = 0;
        size = 0;
    }

    /**
     * Forgets that writes after this timestamp have superseded others, because they have been moved back in time. A
     * sketch would otherwise count the superseded writes as still held, and no repair would fetch them again.
     */
    void forgetSuccessorsAfter(long timestamp) {
        for (int index = 0; index < size; index++) {
            if (successorTimestamps[index] > timestamp) {
                successorHistories[index] = null;
            }
        }
    }

    /** Returns the hash of the key of a superseded write; empty if it is not remembered. Searches the newest first. */
    OptionalLong keyHashOf(Version version) {
        for (int age = 1; age <= size; age++) {
            int index = Math.floorMod(nextIndex - age, size);
            History history = histories[index];
            if (timestamps[index] == version.timestamp()
                    && history != null
                    && history.origin().equals(version.origin())) {
                return OptionalLong.of(keyHashes[index]);
            }
        }
        return OptionalLong.empty();
    }

    private void resize(int capacity) {
        keyHashes = Arrays.copyOf(keyHashes, capacity);
        histories = Arrays.copyOf(histories, capacity);
        timestamps = Arrays.copyOf(timestamps, capacity);
        successorHistories = Arrays.copyOf(successorHistories, capacity);
        successorTimestamps = Arrays.copyOf(successorTimestamps, capacity);
    }

    /** Passes all records to the consumer, in the order of the arrays, which need not be that of their age. */
    void forEach(RecordConsumer consumer) {
        for (int index = 0; index < size; index++) {
            History history = histories[index];
            History successorHistory = successorHistories[index];
            if (history != null && successorHistory != null) {
                consumer.accept(history, timestamps[index], successorHistory, successorTimestamps[index]);
            }
        }
    }
}
