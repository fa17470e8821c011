package io.fluxgossip.protocol.store;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.Segment;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;

/**
 * The received segments that wait, because the replica lacks a {@linkplain Segment#lastStep step} of their origin. They
 * are released when they lead, without a gap, from what the replica holds to their
 * {@linkplain Segment#horizon horizon}, a state that their origin has had. So the replica never has a part of a step.
 * Once it has the last step of an origin, the single writes after it wait for nothing.
 *
 * <p>The segments are released early if the replica could not hold them anyway, or if the heap has no room for them
 * beside the entries that they will replace. They are then merged like single writes.
 */
public final class StagedSegments {

    /** Largest step. It holds up the loop of each node, and can replace a table of 100,000 rows by another one. */
    public static final int MAX_STEP_WRITES = 250_000;

    /** Time without progress after which segments give way to an earlier state that a peer holds whole. */
    private static final long PATIENCE_MILLIS = 15_000;

    /** Time without progress after which segments are dropped in any case. A thin line may need minutes for one. */
    private static final long MAX_IDLE_MILLIS = 600_000;

    /** An origin whose writes have not been merged since that time, although some have arrived. */
    public record Wait(NodeId origin, long sinceMillis) {}

    private final class Waiting {
        final Stage stage = new Stage(capacity::sizeOf);
        long sinceMillis = clock.getAsLong();
        long progressMillis;
    }

    private final KeyIndex keyIndex;
    private final Capacity capacity;
    private final Map<NodeId, Waiting> byOrigin = new TreeMap<>();
    private LongSupplier clock = () -> 0;

    StagedSegments(KeyIndex keyIndex, Capacity capacity) {
        this.keyIndex = keyIndex;
        this.capacity = capacity;
    }

    /** Sets the clock, in milliseconds, by which the waits are measured. */
    public void setClock(LongSupplier millis) {
        clock = millis;
    }

    public boolean isEmpty() {
        return byOrigin.isEmpty();
    }

    /** Returns whether a segment may have to wait, or may end the wait of others. */
    boolean concerns(Segment segment) {
        return byOrigin.containsKey(segment.origin())
                || (segment.lastStep() > 0 && segment.lastStep() > mergedUpTo(segment.origin()));
    }

    /** Returns the segments that are to be merged now, and together; none if this one has to wait. */
    List<Segment> offer(Segment segment) {
        return offer(segment, /* keepsEarlierStates= */ false);
    }

    /** @param keepsEarlierStates whether superseded writes must stay, since the rest of the last step may be lost */
    List<Segment> offer(Segment segment, boolean keepsEarlierStates) {
        NodeId origin = segment.origin();
        long merged = mergedUpTo(origin);
        boolean isWhole = segment.after() <= merged && segment.horizon() == segment.upTo();
        if (!concerns(segment)
                || segment.upTo() <= merged
                || segment.isEnd()
                || (isWhole && !byOrigin.containsKey(origin))) {
            return List.of(segment);
        }
        Waiting waiting = byOrigin.computeIfAbsent(origin, _ -> new Waiting());
        Stage stage = waiting.stage;
        if (!stage.covers(segment)) {
            waiting.progressMillis = clock.getAsLong();
        }
        keyIndex.heapAccount().addStaged(-stage.bytes());
        if (keepsEarlierStates) {
            stage.addAndKeepAll(segment);
        } else {
            stage.add(segment);
        }
        List<Segment> released = release(stage, segment);
        keyIndex.heapAccount().addStaged(stage.bytes());
        if (!released.isEmpty()) {
            waiting.sinceMillis = clock.getAsLong();
        }
        if (stage.isEmpty()) {
            byOrigin.remove(origin);
        }
        return released;
    }

    private List<Segment> release(Stage stage, Segment added) {
        LongUnaryOperator merged = mergedRanges(added.origin());
        List<Segment> whole = stage.end(merged) < added.horizon() ? List.of() : stage.takeWhole(merged);
        long reached =
                merged.applyAsLong(whole.stream().mapToLong(Segment::upTo).max().orElse(0));
        boolean endsWait = reached >= stage.lastStep() || (whole.isEmpty() && !hasRoomFor(stage));
        return endsWait
                ? Stream.concat(whole.stream(), stage.takeAll().stream()).toList()
                : whole;
    }

    private boolean hasRoomFor(Stage stage) {
        return capacity.fitsAlone(stage.mergedSize())
                && keyIndex.heapAccount().budget().hasRoomForStep(stage.bytes());
    }

    /** Returns the timestamp up to which the writes of an origin are merged, or are being merged in slices. */
    private long mergedUpTo(NodeId origin) {
        History history = keyIndex.histories().listed().get(origin);
        return history == null ? keyIndex.histories().knownUpTo(origin) : history.endOfMergedAfter(0);
    }

    /** Returns a function that tells how far the merged ranges continue a history after a timestamp. */
    private LongUnaryOperator mergedRanges(NodeId origin) {
        History history = keyIndex.histories().forSending(origin);
        return history == null ? LongUnaryOperator.identity() : history::endOfMergedAfter;
    }

    private void drop(NodeId origin) {
        keyIndex.heapAccount()
                .addStaged(
                        -Objects.requireNonNull(byOrigin.remove(origin)).stage.bytes());
    }

    /** Returns the timestamp after which the writes of an origin are still to be requested. */
    long receivedUpTo(NodeId origin) {
        Waiting waiting = byOrigin.get(origin);
        return waiting == null ? mergedUpTo(origin) : waiting.stage.end(mergedRanges(origin));
    }

    /** Returns at least how many values wait, each key counted once. */
    long valueCount() {
        return byOrigin.values().stream()
                .mapToLong(waiting -> waiting.stage.mergedSize().keys())
                .sum();
    }

    /**
     * Drops the segments that keep this node from requesting what a peer holds, if they no longer grow. Their sender
     * may be gone, and the rest with it.
     */
    void yieldTo(NodeId origin, long peerWatermark) {
        if (isIdleFor(origin, PATIENCE_MILLIS) && peerWatermark <= receivedUpTo(origin)) {
            drop(origin);
        }
    }

    private boolean isIdleFor(NodeId origin, long millis) {
        Waiting waiting = byOrigin.get(origin);
        return waiting != null && clock.getAsLong() - waiting.progressMillis > millis;
    }

    /** Drops the segments whose rest is no longer expected. */
    public void dropIdle() {
        origins().stream()
                .filter(origin -> isIdleFor(origin, MAX_IDLE_MILLIS))
                .toList()
                .forEach(this::drop);
    }

    void dropAll() {
        List.copyOf(origins()).forEach(this::drop);
    }

    Set<NodeId> origins() {
        return byOrigin.keySet();
    }

    /** Leaves out the origins that have departed, since the rest of their steps may never arrive. */
    public Optional<Wait> longestWait() {
        return byOrigin.entrySet().stream()
                .filter(waiting -> keyIndex.histories().isPresent(waiting.getKey()))
                .map(waiting -> new Wait(waiting.getKey(), waiting.getValue().sinceMillis))
                .min(Comparator.comparingLong(Wait::sinceMillis));
    }
}
