package io.fluxgossip.protocol.table;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The events of busy senders, in {@linkplain EventChunk chunks} and found by key. As an entry, a kept event is six
 * objects, which a collector such as G1 copies in its pauses. One thread at a time writes, and any may read.
 */
public final class PackedEvents {

    private static final int DEFAULT_THRESHOLD = 256;

    /** Larger events are few, and would be copied for each reader. */
    private static final int MAX_PAYLOAD_BYTES = 4_096;

    /** A new chunk takes at most the charged heap of its history divided by this, which bounds the unused memory. */
    private static final int SHARE_DIVISOR = 12;

    // The charge of a packed event has to cover its share of the unused bytes in the first and the last chunk, and at
    // the end of each chunk. Packing saves about 160 B for that, and the charge of a large event includes more.

    /** Payload up to which the savings suffice, in bytes. */
    private static final int SMALL_PAYLOAD_BYTES = 400;

    /** The rest of the payload, divided by this, is charged for unused bytes. */
    private static final int UNUSED_DIVISOR = 10;

    /** Bytes of a new chunk for each kept event that the savings cover, besides half of the charge for unused bytes. */
    private static final int SAVED_SHARE_BYTES = 40;

    /** Unused bytes at the end of a chunk, for each of its events, beyond which an event is not packed. */
    private static final int MAX_END_BYTES_PER_EVENT = 64;

    /** Number of events of the first one's size for which each chunk has room. */
    private static final int MIN_EVENTS = 4;

    // G1 never copies an array of more than half a region, and a region has up to 4 MiB in a heap of up to 8 GiB.
    // Sizes between small and large are not used, since ZGC rounds them up to 2 MiB in a small heap.
    private static final int MAX_SMALL_BYTES = 1 << 18;
    private static final int MIN_LARGE_BYTES = 1 << 21;
    private static final int MAX_LARGE_BYTES = 1 << 22;

    /** Room for the header of an array, so that a large chunk fills whole regions. */
    private static final int ARRAY_HEADER_BYTES = 32;

    /** In this order the keys of a sender are adjacent, and ascend with their numbers. */
    private static final Comparator<Bytes> BY_SENDER =
            Comparator.comparingInt(Bytes::size).thenComparing(Comparator.naturalOrder());

    /** The chunks by their first keys. Their ranges of keys do not overlap. */
    private final NavigableMap<Bytes, EventChunk> chunks = new ConcurrentSkipListMap<>(BY_SENDER);

    private final AtomicInteger size = new AtomicInteger();
    private int threshold = DEFAULT_THRESHOLD;

    /** Sets the number of kept events of an origin from which further ones are packed. Only tests change it. */
    public void setThreshold(int events) {
        threshold = events;
    }

    public int size() {
        return size.get();
    }

    /** Returns the only chunk that can have this key; null if there is none. */
    public @Nullable EventChunk chunkFor(Bytes key) {
        Map.Entry<Bytes, EventChunk> floor = size() == 0 ? null : chunks.floorEntry(key);
        return floor == null ? null : floor.getValue();
    }

    public @Nullable Entry get(Bytes key) {
        EventChunk chunk = chunkFor(key);
        return chunk == null ? null : chunk.get(chunk.indexOf(key));
    }

    /** Returns other entries and the events of each chunk in turn, so that the first ones are a fair sample. */
    public Stream<Entry> mixedWith(Iterable<Entry> others) {
        if (size() == 0) {
            return StreamSupport.stream(others.spliterator(), false);
        }
        Queue<Iterator<Entry>> sources = new ArrayDeque<>(List.of(others.iterator()));
        chunks.values().forEach(chunk -> sources.add(chunk.iterator()));
        return Stream.generate(sources::poll)
                .takeWhile(Objects::nonNull)
                .filter(Iterator::hasNext)
                .map(source -> {
                    sources.add(source);
                    return source.next();
                });
    }

    /**
     * Packs an event and adds it to the timeline of its origin. Returns false, and changes nothing, unless that origin
     * is busy and the event follows its packed ones.
     *
     * @param meanCharge the heap that the budget charges for an average event of the topic, in bytes
     */
    public boolean tryAdd(Entry event, EntryTimeline timeline, long meanCharge) {
        if (timeline.size() < threshold || event.payloadBytes() > MAX_PAYLOAD_BYTES || !EventChunk.canRestore(event)) {
            return false;
        }
        int capacity = capacityFor(event, timeline.size() * shareBytes(meanCharge));
        if (isTooLargeFor(capacity, event)) {
            return false;
        }
        EventChunk before = chunkFor(event.key());
        EventChunk chunk = timeline.lastChunk();
        boolean follows = chunk == null
                ? before == null || !before.spans(event.key())
                : chunk == before && chunk.isContinuedBy(event);
        if (!follows) {
            return false;
        }
        if (chunk == null || !chunk.hasRoomFor(event)) {
            chunk = new EventChunk(event, capacity);
            chunks.put(chunk.firstKey, chunk);
            timeline.addChunk(chunk);
        }
        chunk.append(event);
        timeline.addPacked(event.timestamp());
        size.incrementAndGet();
        return true;
    }

    /** Returns the bytes that the heap budget adds to the charge of an event for the unused parts of chunks. */
    public static int chargeForUnusedBytes(long payloadBytes) {
        return (int) Math.max(0, Math.min(payloadBytes, MAX_PAYLOAD_BYTES) - SMALL_PAYLOAD_BYTES) / UNUSED_DIVISOR;
    }

    /** Returns the bytes of a new chunk for each kept event. Large chunks matter, since G1 copies the small ones. */
    private static long shareBytes(long meanCharge) {
        return Math.min(meanCharge / SHARE_DIVISOR, SAVED_SHARE_BYTES + chargeForUnusedBytes(meanCharge) / 2);
    }

    /** A chunk of such events would have {@code capacity / size} of them, and up to {@code size} unused bytes. */
    private static boolean isTooLargeFor(int capacity, Entry event) {
        long size = EventChunk.bytesOf(event);
        return size * size > (long) MAX_END_BYTES_PER_EVENT * capacity;
    }

    private static int capacityFor(Entry first, long shareBytes) {
        int bytes = (int) Math.min(shareBytes, shareBytes < MIN_LARGE_BYTES ? MAX_SMALL_BYTES : MAX_LARGE_BYTES);
        return Math.max(MIN_EVENTS * EventChunk.bytesOf(first), Integer.highestOneBit(bytes) - ARRAY_HEADER_BYTES);
    }

    /** Removes an event if it is packed, and returns whether it was. The caller frees its place in the timeline. */
    public boolean remove(Bytes key, EntryTimeline timeline) {
        EventChunk chunk = chunkFor(key);
        int index = chunk == null ? EventChunk.NONE : chunk.indexOf(key);
        if (chunk == null || index == EventChunk.NONE) {
            return false;
        }
        boolean isEmpty = chunk.remove(index);
        if (isEmpty) {
            chunks.remove(chunk.firstKey);
            timeline.removeChunk(chunk);
        }
        size.decrementAndGet();
        return true;
    }
}
