package io.fluxgossip.protocol.table;

import io.fluxgossip.model.Entry;
import java.util.Arrays;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The entries of one history, ordered by timestamp. A replica reads them in this order to send a peer the writes after
 * a given timestamp. The place of a {@linkplain PackedEvents packed event} has only its timestamp.
 */
public final class EntryTimeline extends Timeline<Entry[]> {

    /** The chunks of this history by their first timestamps. Their ranges of timestamps do not overlap. */
    private NavigableMap<Long, EventChunk> chunks = Collections.emptyNavigableMap();

    @Override
    Entry[] newArray(int length) {
        return new Entry[length];
    }

    @Override
    void clear(Entry[] entries, int from, int to) {
        Arrays.fill(entries, from, to, null);
    }

    /** Returns the entry at a position of this {@link Timeline}. */
    public Entry get(int position) {
        Entry entry = itemsAt(position)[arrayIndexOf(position)];
        if (entry != null) {
            return entry;
        }
        EventChunk chunk = chunks.floorEntry(timestamp(position)).getValue();
        return Objects.requireNonNull(chunk.get(chunk.indexOf(timestamp(position))));
    }

    /** Adds an entry. No other entry may have its timestamp. */
    public void add(Entry entry) {
        int position = insertSlot(entry.timestamp());
        itemsAt(position)[arrayIndexOf(position)] = entry;
    }

    /** Replaces the entry with the same timestamp, which must exist. */
    public void replace(Entry entry) {
        int position = positionOf(entry.timestamp());
        itemsAt(position)[arrayIndexOf(position)] = entry;
    }

    /** Removes the entry with this timestamp, which must exist. */
    public void remove(long timestamp) {
        removeAt(positionOf(timestamp));
    }

    void addPacked(long timestamp) {
        int position = insertSlot(timestamp);
        clear(itemsAt(position), arrayIndexOf(position), arrayIndexOf(position) + 1);
    }

    @Nullable
    EventChunk lastChunk() {
        return chunks.isEmpty() ? null : chunks.lastEntry().getValue();
    }

    void addChunk(EventChunk chunk) {
        if (chunks.isEmpty()) {
            chunks = new TreeMap<>();
        }
        chunks.put(chunk.firstTimestamp, chunk);
    }

    void removeChunk(EventChunk chunk) {
        chunks.remove(chunk.firstTimestamp);
    }
}
