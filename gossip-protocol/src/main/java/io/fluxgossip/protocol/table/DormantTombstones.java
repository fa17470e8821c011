package io.fluxgossip.protocol.table;

import io.fluxgossip.protocol.message.DormantTombstone;
import java.util.ArrayList;
import java.util.List;

/**
 * The dormant tombstones of one history, ordered by timestamp. A dormant tombstone is a delete of which only the hash
 * of the key and the timestamp are kept, so each takes 16 bytes.
 */
public final class DormantTombstones extends Timeline<long[]> {

    @Override
    long[] newArray(int length) {
        return new long[length];
    }

    @Override
    void clear(long[] keyHashes, int from, int to) {
        // Primitive values hold no references that the garbage collector would need cleared.
    }

    /** Returns the tombstone at a position of this {@link Timeline}. */
    public DormantTombstone get(int position) {
        return new DormantTombstone(itemsAt(position)[arrayIndexOf(position)], timestamp(position));
    }

    /** Returns the tombstones with a timestamp in {@code (after, upTo]}, oldest first. */
    public List<DormantTombstone> between(long after, long upTo) {
        List<DormantTombstone> tombstones = new ArrayList<>();
        for (int position = positionAfter(after);
                position != NONE && timestamp(position) <= upTo;
                position = next(position)) {
            tombstones.add(get(position));
        }
        return tombstones;
    }

    /** Adds a tombstone. No other tombstone may have this timestamp. */
    public void add(long keyHash, long timestamp) {
        int position = insertSlot(timestamp);
        itemsAt(position)[arrayIndexOf(position)] = keyHash;
    }

    /** Removes the tombstone with this timestamp, which must exist. */
    public void remove(long timestamp) {
        removeAt(positionOf(timestamp));
    }
}
