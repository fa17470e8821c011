package io.fluxgossip.benchmarks.edge;

/**
 * The updates of a measurement.
 *
 * @param updates the number of updates
 * @param keys the number of keys that they write in rotation
 * @param valueBytes the size of a value, 8 or more
 */
public record Load(int updates, int keys, int valueBytes) {

    /** Bytes of a key. */
    static final int KEY_BYTES = 16;

    int bytes() {
        return KEY_BYTES + valueBytes;
    }

    /** Returns whether each update has its own key. */
    public boolean isDistinct() {
        return keys == updates;
    }
}
