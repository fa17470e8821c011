package io.fluxgossip.protocol.store;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.Segment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.Set;

/**
 * The released segments that are too many for one input of the core, such as a whole history at a join. They are
 * complete, so merging them needs no further message, and each input merges a <i>slice</i> of them.
 *
 * <p>Until the last slice, the replica has a part of a step. Meanwhile readers of whole states get the state before
 * the first slice, waits for writes do not end, and the journal stores nothing.
 */
public final class SlicedMerge {

    /** Number of writes from which a slice takes no further segment. */
    public static final int SLICE_WRITES = 4_096;

    /** Segments of one origin, with the peer whose message has completed them. */
    public record Slice(List<Segment> segments, NodeId source) {}

    private record Pending(Queue<Segment> segments, NodeId source) {}

    private final KeyIndex keyIndex;
    private final Capacity capacity;
    private final SequencedMap<NodeId, Pending> byOrigin = new LinkedHashMap<>();

    SlicedMerge(KeyIndex keyIndex, Capacity capacity) {
        this.keyIndex = keyIndex;
        this.capacity = capacity;
    }

    public boolean isRunning() {
        return !byOrigin.isEmpty();
    }

    /** Returns whether segments of this origin are pending, so that its later ones have to follow them. */
    public boolean contains(NodeId origin) {
        return byOrigin.containsKey(origin);
    }

    long writeCount() {
        return byOrigin.values().stream()
                .flatMap(pending -> pending.segments.stream())
                .mapToLong(Segment::writeCount)
                .sum();
    }

    Set<NodeId> origins() {
        return byOrigin.keySet();
    }

    /** Queues segments of one origin, in the order of their beginnings. */
    public void add(List<Segment> segments, NodeId source) {
        if (!isRunning()) {
            keyIndex.wholeStates().freeze();
        }
        NodeId origin = segments.getFirst().origin();
        History history = keyIndex.histories().getOrCreate(origin);
        Pending pending = byOrigin.computeIfAbsent(origin, _ -> new Pending(new ArrayDeque<>(), source));
        for (Segment segment : segments) {
            pending.segments.add(segment);
            keyIndex.heapAccount().addStaged(capacity.sizeOf(segment).heapBytes());
            if (segment.after() <= history.endOfMergedAfter(0)) {
                history.setSlicedUpTo(Math.max(history.slicedUpTo(), segment.upTo()));
            }
        }
    }

    /** Removes and returns the next slice. The caller merges it, and then calls {@link #onMerged}. */
    public Slice next() {
        NodeId origin = byOrigin.firstEntry().getKey();
        Pending pending = byOrigin.firstEntry().getValue();
        List<Segment> slice = new ArrayList<>();
        int writes = 0;
        while (writes < SLICE_WRITES && !pending.segments.isEmpty()) {
            Segment segment = pending.segments.remove();
            slice.add(segment);
            writes += 1 + segment.writeCount();
            keyIndex.heapAccount().addStaged(-capacity.sizeOf(segment).heapBytes());
        }
        if (pending.segments.isEmpty()) {
            byOrigin.remove(origin);
            keyIndex.histories().getOrCreate(origin).setSlicedUpTo(0);
        }
        return new Slice(slice, pending.source);
    }

    /** Lets readers of whole states see the replica again if that was the last slice. */
    public void onMerged() {
        if (!isRunning()) {
            keyIndex.wholeStates().thaw();
        }
    }
}
