package io.fluxgossip.protocol.store;

import java.util.Arrays;
import java.util.function.LongConsumer;

/**
 * A ring buffer with the hashes of the keys that were written most recently in a replica, locally or by peers. Once a
 * member has confirmed that it holds one state of a topic, it only needs to be asked about the keys written since.
 *
 * <p>Recording begins with the first call of {@link #mark}, so the buffer takes no memory unless it is used.
 */
public final class WrittenKeys {

    /** Largest number of writes that are remembered. */
    private static final int CAPACITY = 1 << 15;

    /** The buffer, which doubles up to {@link #CAPACITY}. Its length is 0 until recording begins. */
    private long[] keyHashes = {};

    /** Number of writes since recording began, including those that have been overwritten. */
    private long writeCount;

    void add(long keyHash) {
        boolean isRecording = keyHashes.length > 0;
        if (isRecording) {
            if (writeCount == keyHashes.length && writeCount < CAPACITY) {
                keyHashes = Arrays.copyOf(keyHashes, 2 * keyHashes.length);
            }
            keyHashes[(int) (writeCount++ % CAPACITY)] = keyHash;
        }
    }

    /** Returns a mark after the last write, for {@link #forEachSince}, and begins recording if it has not begun. */
    public long mark() {
        if (keyHashes.length == 0) {
            keyHashes = new long[1];
        }
        return writeCount;
    }

    /**
     * Passes the key hash of each write since a mark to the action, oldest first. Returns false, and passes none, if
     * there were more than {@value #CAPACITY} writes.
     */
    public boolean forEachSince(long mark, LongConsumer action) {
        if (writeCount - mark > CAPACITY) {
            return false;
        }
        for (long write = mark; write < writeCount; write++) {
            action.accept(keyHashes[(int) (write % CAPACITY)]);
        }
        return true;
    }
}
