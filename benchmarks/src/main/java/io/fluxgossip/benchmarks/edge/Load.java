package io.fluxgossip.benchmarks.edge;

import io.fluxgossip.benchmarks.tables.NumberText;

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

    @Override
    public String toString() {
        return NumberText.count(updates) + " x " + NumberText.count(valueBytes) + " B, "
                + (keys == updates ? "distinct" : NumberText.count(keys)) + " keys";
    }
}
