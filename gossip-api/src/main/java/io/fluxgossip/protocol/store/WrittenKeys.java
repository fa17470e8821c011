package io.fluxgossip.protocol.store;

import java.util.Arrays;
import java.util.function.LongConsumer;

/** A ring buffer with the hashes of the keys that were written last. It takes no memory until a position is taken. */
public final class WrittenKeys {

    /** Number of writes that are remembered. */
    private static final int CAPACITY = 1 << 15;

    private long[] hashes = {};
    private long count;

    void add(long keyHash) {
        if (hashes.length > 0) {
            if (count == hashes.length && count < CAPACITY) {
                hashes = Arrays.copyOf(hashes, 2 * hashes.length);
            }
            hashes[(int) (count++ % CAPACITY)] = keyHash;
        }
    }

    /** Returns the position after the last write. Later writes are remembered. */
    public long position() {
        if (hashes.length == 0) {
            hashes = new long[1];
        }
        return count;
    }

    /** Reads the keys that were written since a position; returns false, and reads none, if there were too many. */
    public boolean readSince(long position, LongConsumer reader) {
        if (count - position > CAPACITY) {
            return false;
        }
        for (long next = position; next < count; next++) {
            reader.accept(hashes[(int) (next % CAPACITY)]);
        }
        return true;
    }
}
