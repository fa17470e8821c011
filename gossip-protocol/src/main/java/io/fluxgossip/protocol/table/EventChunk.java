package io.fluxgossip.protocol.table;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Lease;
import io.fluxgossip.model.NodeId;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Events of one sender, origin and lifetime in one array, with ascending numbers and timestamps. An event that is
 * removed only gets a mark, and the array is released with the last one. One thread at a time writes, and any may read.
 *
 * <pre>
 * | header 0 | header 1 | ... free ... | value 1 | value 0 |
 * </pre>
 */
public final class EventChunk {

    /** Stands for the index of an event that is not in the chunk. */
    public static final int NONE = -1;

    // The fields of a header, by their offsets. The number of an event is the last 8 bytes of its key.
    private static final int NUMBER = 0;
    private static final int TIMESTAMP = 8;
    private static final int END_MILLIS = 16;
    private static final int VALUE_START = 24;
    private static final int HEADER_BYTES = 28;

    final Bytes firstKey;
    final long firstTimestamp;

    private final Bytes prefix;
    private final NodeId origin;
    private final long ttlMillis;

    /** A bit for each event that has been removed. */
    private final AtomicLongArray removed;

    /** Null when all events have been removed. The queue of expiries may refer to this chunk for longer. */
    private volatile @Nullable ByteBuffer data;

    /** Number of appended events. Writing it publishes their bytes. */
    private volatile int count;

    private int heldCount;
    private long lastNumber;
    private long lastTimestamp;

    /** Creates a chunk to which {@code first} is appended next. */
    EventChunk(Entry first, int capacity) {
        firstKey = first.key();
        firstTimestamp = first.timestamp();
        prefix = firstKey.first(firstKey.size() - Long.BYTES);
        origin = first.origin();
        ttlMillis = first.ttlMillis();
        removed = new AtomicLongArray(capacity / HEADER_BYTES / Long.SIZE + 1);
        data = ByteBuffer.allocate(capacity);
    }

    /** Whether the fields of a chunk are enough to restore an entry. */
    static boolean canRestore(Entry entry) {
        return entry.expires()
                && !entry.isOwned()
                && entry.isShown()
                && entry.seenMillis() == Entry.NONE_SEEN
                && entry.key().size() > Long.BYTES
                && numberOf(entry.key()) > 0;
    }

    static int bytesOf(Entry event) {
        return HEADER_BYTES + event.payloadBytes() - event.key().size();
    }

    /** Returns the number of the event with this key. */
    private static long numberOf(Bytes key) {
        long number = 0;
        for (int i = key.size() - Long.BYTES; i < key.size(); i++) {
            number = number << Byte.SIZE | Byte.toUnsignedInt(key.at(i));
        }
        return number;
    }

    // For any thread

    /** Returns the index of the held event with this key, or {@link #NONE}. */
    public int indexOf(Bytes key) {
        return hasSenderOf(key) ? search(NUMBER, numberOf(key)) : NONE;
    }

    int indexOf(long timestamp) {
        return search(TIMESTAMP, timestamp);
    }

    private boolean hasSenderOf(Bytes key) {
        return key.size() == firstKey.size() && key.startsWith(prefix);
    }

    /** A binary search that begins with the newest event, since most reads are for that or for a later one. */
    private int search(int field, long wanted) {
        ByteBuffer bytes = data;
        int low = 0;
        int high = count - 1;
        for (int index = high; bytes != null && low <= high; index = (low + high) >>> 1) {
            long found = bytes.getLong(index * HEADER_BYTES + field);
            if (found == wanted) {
                return isHeld(index) ? index : NONE;
            }
            if (found < wanted) {
                low = index + 1;
            } else {
                high = index - 1;
            }
        }
        return NONE;
    }

    private boolean isHeld(int index) {
        return index != NONE && (removed.get(index / Long.SIZE) & (1L << index)) == 0;
    }

    /** Unpacks the event at an index; null if it is not held. */
    public @Nullable Entry get(int index) {
        ByteBuffer bytes = data;
        if (bytes == null || !isHeld(index)) {
            return null;
        }
        int header = index * HEADER_BYTES;
        ByteBuffer key = ByteBuffer.allocate(firstKey.size());
        prefix.writeTo(key);
        byte[] value = new byte[valueStart(bytes, index - 1) - valueStart(bytes, index)];
        bytes.get(valueStart(bytes, index), value);
        return new Entry(
                Bytes.wrap(key.putLong(bytes.getLong(header + NUMBER)).array()),
                Bytes.wrap(value),
                bytes.getLong(header + TIMESTAMP),
                origin,
                new Lease(ttlMillis, bytes.getLong(header + END_MILLIS)),
                Entry.NONE_SEEN);
    }

    private static int valueStart(ByteBuffer bytes, int index) {
        return index < 0 ? bytes.capacity() : bytes.getInt(index * HEADER_BYTES + VALUE_START);
    }

    Iterator<Entry> iterator() {
        return IntStream.range(0, count)
                .mapToObj(this::get)
                .filter(Objects::nonNull)
                .iterator();
    }

    // For the writing thread

    /** Whether a key that is not before the first one is within the numbers of this chunk. */
    boolean spans(Bytes key) {
        return hasSenderOf(key) && numberOf(key) <= lastNumber;
    }

    /** Whether an event of the same origin could be appended if there were room. */
    boolean isContinuedBy(Entry event) {
        return hasSenderOf(event.key())
                && numberOf(event.key()) > lastNumber
                && event.timestamp() > lastTimestamp
                && event.ttlMillis() == ttlMillis;
    }

    /** A chunk that has lost an event takes no more. Otherwise a trickle would keep the array of a burst for hours. */
    boolean hasRoomFor(Entry event) {
        return heldCount == count
                && count * HEADER_BYTES + bytesOf(event) <= valueStart(Objects.requireNonNull(data), count - 1);
    }

    void append(Entry event) {
        ByteBuffer bytes = Objects.requireNonNull(data);
        Bytes value = Objects.requireNonNull(event.value());
        int index = count;
        int start = valueStart(bytes, index - 1) - value.size();
        lastNumber = numberOf(event.key());
        lastTimestamp = event.timestamp();
        value.writeTo(bytes.position(start));
        bytes.position(index * HEADER_BYTES)
                .putLong(lastNumber)
                .putLong(lastTimestamp)
                .putLong(Objects.requireNonNull(event.lease()).endMillis())
                .putInt(start);
        heldCount++;
        count = index + 1;
    }

    /** Removes a held event, and returns whether it was the last one. */
    boolean remove(int index) {
        removed.set(index / Long.SIZE, removed.get(index / Long.SIZE) | (1L << index));
        heldCount--;
        if (heldCount == 0) {
            data = null;
        }
        return heldCount == 0;
    }
}
