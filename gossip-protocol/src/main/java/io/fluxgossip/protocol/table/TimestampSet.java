package io.fluxgossip.protocol.table;

/** A sorted set of timestamps, each of which takes 9 to 18 bytes. */
public final class TimestampSet extends Timeline<byte[]> {

    @Override
    byte[] newArray(int length) {
        return new byte[length];
    }

    @Override
    void clear(byte[] unused, int from, int to) {
        // The timestamps have no items.
    }

    /** Adds a timestamp, unless the set contains it. */
    public void add(long timestamp) {
        if (!contains(timestamp)) {
            insertSlot(timestamp);
        }
    }

    /** Removes a timestamp, and returns whether the set has contained it. */
    public boolean remove(long timestamp) {
        int position = positionOf(timestamp);
        if (position != NONE) {
            removeAt(position);
        }
        return position != NONE;
    }
}
