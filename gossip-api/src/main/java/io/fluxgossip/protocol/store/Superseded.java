package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Version;
import java.util.Arrays;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The writes that were superseded last, with the writes that superseded them. They are needed to compute what a peer
 * holds that lacks the later ones. Beyond its limit the oldest are dropped.
 */
final class Superseded {

    private static final int INITIAL_CAPACITY = 16;

    /** Number of superseded writes that are remembered. */
    static final int MAX_VERSIONS = 1 << 14;

    private @Nullable History[] histories = {};
    private long[] timestamps = {};
    private long[] keyHashes = {};
    private @Nullable History[] laterHistories = {};
    private long[] laterTimestamps = {};

    /** The place for the next one, and how many there are. */
    private int next;

    private int size;

    /** Looks at one of them. */
    interface Reader {
        void read(History history, long timestamp, History laterHistory, long laterTimestamp);
    }

    void add(long keyHash, History history, long timestamp, History laterHistory, long laterTimestamp) {
        if (next == timestamps.length) {
            if (next < MAX_VERSIONS) {
                resize(Math.max(INITIAL_CAPACITY, 2 * next));
            } else {
                next = 0;
            }
        }
        keyHashes[next] = keyHash;
        histories[next] = history;
        timestamps[next] = timestamp;
        laterHistories[next] = laterHistory;
        laterTimestamps[next] = laterTimestamp;
        next++;
        size = Math.max(size, next);
    }

    /** Returns the hash of the key of a superseded write, if that is remembered. Searches the newest first. */
    OptionalLong keyOf(Version version) {
        for (int back = 1; back <= size; back++) {
            int place = Math.floorMod(next - back, size);
            History history = histories[place];
            if (timestamps[place] == version.timestamp()
                    && history != null
                    && history.origin().equals(version.origin())) {
                return OptionalLong.of(keyHashes[place]);
            }
        }
        return OptionalLong.empty();
    }

    private void resize(int room) {
        keyHashes = Arrays.copyOf(keyHashes, room);
        histories = Arrays.copyOf(histories, room);
        timestamps = Arrays.copyOf(timestamps, room);
        laterHistories = Arrays.copyOf(laterHistories, room);
        laterTimestamps = Arrays.copyOf(laterTimestamps, room);
    }

    void readAll(Reader reader) {
        for (int place = 0; place < size; place++) {
            History history = histories[place];
            History later = laterHistories[place];
            if (history != null && later != null) {
                reader.read(history, timestamps[place], later, laterTimestamps[place]);
            }
        }
    }
}
