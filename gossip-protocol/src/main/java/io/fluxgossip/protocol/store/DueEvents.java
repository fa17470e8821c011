package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Entry;
import io.fluxgossip.protocol.table.EventChunk;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The events of one expiry timer, as a stack. Packed events that follow each other take one place together. */
public final class DueEvents {

    /** Each null stands for one of the {@link #ranges}, in the same order. */
    private final List<@Nullable Entry> places = new ArrayList<>();

    private final List<Range> ranges = new ArrayList<>(0);
    private int size;

    /** The events of a chunk from one index to another, inclusive. */
    private record Range(EventChunk chunk, int first, int last) {}

    public int size() {
        return size;
    }

    public void push(Entry event, Replica replica) {
        size++;
        EventChunk chunk = replica.packedEvents().chunkFor(event.key());
        int index = chunk == null ? EventChunk.NONE : chunk.indexOf(event.key());
        if (chunk == null || index == EventChunk.NONE) {
            places.add(event);
            return;
        }
        Range top = topRange();
        if (top != null && top.chunk == chunk && top.last == index - 1) {
            ranges.set(ranges.size() - 1, new Range(chunk, top.first, index));
        } else {
            places.add(null);
            ranges.add(new Range(chunk, index, index));
        }
    }

    /** Removes the top event, and returns it; null if the replica has removed or replaced it. */
    public @Nullable Entry pop(Replica replica) {
        size--;
        Range top = topRange();
        if (top == null) {
            Entry event = Objects.requireNonNull(places.removeLast());
            return replica.holds(event) ? event : null;
        }
        if (top.first < top.last) {
            ranges.set(ranges.size() - 1, new Range(top.chunk, top.first, top.last - 1));
        } else {
            ranges.removeLast();
            places.removeLast();
        }
        return top.chunk.get(top.last);
    }

    private @Nullable Range topRange() {
        return !ranges.isEmpty() && places.getLast() == null ? ranges.getLast() : null;
    }
}
