package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.message.Budget;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.DormantTombstone;
import io.fluxgossip.protocol.message.Message.State;
import io.fluxgossip.protocol.message.PieceReader;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.table.ReceivedRanges;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Tracks what the journal of a durable topic still lacks, and produces the records to append to it, called
 * <i>pieces</i>. Used by the thread that runs the core.
 *
 * <p>The journal is treated like a peer that receives everything and sends nothing. The cursor remembers which ranges
 * of each history it has put into pieces, and keeps no entries. The writer of the journal calls {@link #next}, appends
 * the piece, and calls {@link #onPieceStored} when it is stored. The next piece is created only then, so entries that
 * were superseded in the meantime are never written.
 *
 * <p><b>Removals.</b> A tombstone may be <i>purged</i>, which leaves no trace in the replica, before it has reached the
 * journal. The journal would keep the deleted value, and a restart would bring it back. So the cursor remembers the
 * last version of each removed value. If the replica has no trace of the key when the next piece is created, the piece
 * gets an {@linkplain Segment#end end segment}, with which {@link JournalReader} removes the value.
 */
public final class JournalCursor implements PieceReader {

    private static final int PIECE_BYTES = 256 << 10;

    /** Largest number of end segments in one piece. */
    private static final int MAX_REMOVED_KEYS = 4_096;

    /** Number of retired origins that may be stored together without the order of all, which takes up to 30 kB. */
    private static final int MAX_UNORDERED = 16;

    private final String topic;
    private final Replica replica;
    private final LongUnaryOperator toLeaseMillis;

    /** For each origin, the ranges of its history that have been put into pieces, whether stored yet or not. */
    private final NavigableMap<NodeId, ReceivedRanges> emitted = new TreeMap<>();

    /** The origins with changes that are not in a piece yet. Only these are read for the next piece. */
    private final NavigableSet<NodeId> dirtyOrigins;

    /** For each origin, the last timestamp that a copy has to reach. Empty for a cursor that follows changes. */
    private final Map<NodeId, Long> copyUpTo = new HashMap<>();

    /** The origins in the pieces that the journal has not stored yet. */
    private final Set<NodeId> inFlightOrigins = new HashSet<>();

    /** The size of {@link #emitted} at which the origins that the replica has forgotten are removed from it. */
    private int pruneAtSize;

    /**
     * The key hashes, by version, of values that became tombstones without a delete and without a lifetime, such as
     * counter cells that another cell has absorbed. No new write reports that to the journal, so each becomes a pending
     * removal when its tombstone is purged.
     */
    private final NavigableMap<Version, Long> endedWithoutDelete = new TreeMap<>();

    /** For each origin, the timestamp up to which the journal has stored its history. */
    private final Map<NodeId, Long> storedUpTo = new HashMap<>();

    /** For the origins whose last pieces end within a step, how far they must be stored before a restart shows them. */
    private final Map<NodeId, Long> awaitedHorizons = new HashMap<>();

    /** Number of pieces so far that were complete: each had room for all segments that the journal lacked. */
    private long completePieces;

    /** Number of complete pieces that the journal has stored. */
    private long storedCompletePieces;

    /** Whether a confirmation waits for a piece that has not been created yet. */
    private boolean isDemanded;

    private Runnable onDemand = () -> {};
    private boolean isWorking = true;

    /** Number of retired origins in the pieces since the last complete one. Pieces list them by name, not by age. */
    private int emittedRetired;

    /** The unproven ranges as of the last piece. */
    private Delta emittedUnproven = Delta.EMPTY;

    /** The versions of removed values that the journal may still contain, by the hash of their key. */
    private final Map<Long, Version> pendingRemovals = new HashMap<>();

    /**
     * Creates the cursor of an empty journal, which follows all later changes of the replica's histories.
     *
     * @param toLeaseMillis converts the time of an input of the core to the clock by which lifetimes are counted
     */
    public JournalCursor(String topic, Replica replica, LongUnaryOperator toLeaseMillis) {
        this(topic, replica, toLeaseMillis, allOrigins(replica));
        replica.keyIndex().histories().setChangeListener(dirtyOrigins::add);
    }

    private JournalCursor(
            String topic, Replica replica, LongUnaryOperator toLeaseMillis, NavigableSet<NodeId> dirtyOrigins) {
        this.topic = topic;
        this.replica = replica;
        this.toLeaseMillis = toLeaseMillis;
        this.dirtyOrigins = dirtyOrigins;
    }

    /** Treats all that the replica holds as stored. Called when the replica has just been read from the journal. */
    public void markAllStored() {
        emittedUnproven = replica.unprovenRanges().all();
        inFlightOrigins.addAll(dirtyOrigins);
        for (NodeId origin : dirtyOrigins) {
            History history = replica.historyForSending(origin);
            if (history != null) {
                ReceivedRanges ranges = emitted.computeIfAbsent(origin, _ -> new ReceivedRanges());
                ranges.cover(0, history.watermark());
                history.ranges().heldOutOfOrder().forEach(ranges::cover);
            }
        }
        onPieceStored();
    }

    /**
     * Returns a second cursor that reads the whole replica once, for example to rewrite the journal. Later writes are
     * left to this cursor, so the copy ends however fast they arrive.
     */
    public JournalCursor newCursorFromStart() {
        JournalCursor copy = new JournalCursor(topic, replica, toLeaseMillis, allOrigins(replica));
        for (NodeId origin : copy.dirtyOrigins) {
            History history = replica.historyForSending(origin);
            if (history != null) {
                // This cursor will not repeat what it has emitted, also if the history lacks that range for now.
                ReceivedRanges passed = emitted.getOrDefault(origin, history.ranges());
                copy.copyUpTo.put(origin, Math.max(history.ranges().lastKnown(), passed.lastKnown()));
            }
        }
        return copy;
    }

    /**
     * Passes the whole replica to a reader, as if it were read from a journal. Used when a topic that was closed is
     * opened again.
     *
     * @param closedMillis the time at which the topic was closed, on the clock of the core's inputs
     * @param closedRecordMillis the date of a record of that moment
     */
    public void copyTo(JournalReader reader, long closedMillis, long closedRecordMillis) {
        JournalCursor fromStart = newCursorFromStart();
        State piece;
        do {
            piece = fromStart.next(closedMillis);
            reader.read(piece, closedRecordMillis);
        } while (!piece.last());
    }

    /** Records the values that these updates have removed, so that they can be removed from the journal as well. */
    public void recordRemovals(List<Update> updates) {
        for (Update update : updates) {
            Entry previous = update.previous();
            if (previous == null) {
                continue;
            }
            Entry entry = update.entry();
            if (!previous.isTombstone() && isRemoval(entry)) {
                pendingRemovals.put(previous.key().longHash(), previous.version());
            }
            if (entry == null) {
                continue;
            }
            boolean hasEndedWithoutDelete =
                    entry.isTombstone() && entry.isSameWriteAs(previous) && entry.ttlMillis() == 0;
            if (hasEndedWithoutDelete) {
                endedWithoutDelete.put(entry.version(), entry.key().longHash());
            } else if (!endedWithoutDelete.isEmpty()) {
                endedWithoutDelete.remove(previous.version());
            }
        }
    }

    /** Returns whether an update leaves no entry, or a tombstone that is not the result of a lifetime or an owner. */
    private static boolean isRemoval(@Nullable Entry entry) {
        return entry == null || (entry.isTombstone() && !entry.expires());
    }

    /**
     * Returns whether values were removed that the journal may still contain. First adds the values in {@link
     * #endedWithoutDelete} whose tombstones have been purged since.
     */
    public boolean hasPendingRemovals() {
        while (!endedWithoutDelete.isEmpty() && !replica.containsVersion(endedWithoutDelete.firstKey())) {
            Map.Entry<Version, Long> purged = endedWithoutDelete.pollFirstEntry();
            pendingRemovals.putIfAbsent(purged.getValue(), purged.getKey());
        }
        return !pendingRemovals.isEmpty();
    }

    /**
     * Checks an applied update for a write in a range that the cursor has already passed, which happens when a lost
     * write is repaired. The whole history of that write is then written to the journal again.
     */
    public void rewindIfPassed(Update update) {
        Entry entry = update.entry();
        Entry previous = update.previous();
        if (entry != null && (previous == null || !previous.isSameWriteAs(entry))) {
            ReceivedRanges ranges = emitted.get(entry.origin());
            if (ranges != null && ranges.covers(entry.timestamp())) {
                emitted.remove(entry.origin());
                storedUpTo.remove(entry.origin());
                dirtyOrigins.add(entry.origin());
            }
        }
    }

    /**
     * Returns a condition that becomes true when the journal has stored all that the replica holds at the time of this
     * call, or newer writes to the same keys.
     */
    public BooleanSupplier catchUpCondition() {
        long completeBefore = completePieces;
        return () -> storedCompletePieces > completeBefore;
    }

    public void setDemandListener(Runnable listener) {
        onDemand = listener;
    }

    /** Asks for the next batch at once, because a confirmation waits for it. */
    public void demand() {
        if (!isDemanded) {
            isDemanded = true;
            onDemand.run();
        }
    }

    public boolean isDemanded() {
        return isDemanded;
    }

    /** Returns false from a failure of the storage until it has stored all again. */
    public boolean isWorking() {
        return isWorking;
    }

    public void setWorking(boolean working) {
        isWorking = working;
    }

    /** Records that the journal has stored the piece that {@link #next} returned last, and all before it. */
    public void onPieceStored() {
        storedCompletePieces = completePieces;
        for (NodeId origin : inFlightOrigins) {
            ReceivedRanges ranges = emitted.get(origin);
            if (ranges != null && ranges.knownUpTo() >= awaitedHorizons.getOrDefault(origin, 0L)) {
                awaitedHorizons.remove(origin);
                storedUpTo.put(origin, ranges.knownUpTo());
            }
        }
        inFlightOrigins.clear();
        if (emitted.size() >= pruneAtSize) {
            emitted.keySet().removeIf(origin -> replica.historyForSending(origin) == null);
            storedUpTo.keySet().retainAll(emitted.keySet());
            awaitedHorizons.keySet().retainAll(emitted.keySet());
            pruneAtSize = 2 * emitted.size() + 1;
        }
    }

    /** Returns the timestamp up to which the journal has stored a history without a gap; 0 if it has nothing of it. */
    public long storedUpTo(NodeId origin) {
        return storedUpTo.getOrDefault(origin, 0L);
    }

    /**
     * Returns the next piece for the journal. Its first delta has the segments up to the watermarks, up to which the
     * histories have no gap. Its second delta has the segments after gaps, or else the end segments of pending
     * removals. The piece is marked as the last one if the journal lacks nothing else.
     */
    @Override
    public State next(long nowMillis) {
        Budget budget = new Budget(PIECE_BYTES);
        List<Segment> segments = new ArrayList<>();
        List<Segment> beyondGaps = new ArrayList<>();
        boolean allFit = true;
        while (allFit && !dirtyOrigins.isEmpty()) {
            NodeId origin = dirtyOrigins.first();
            History history = replica.historyForSending(origin);
            inFlightOrigins.add(origin);
            allFit = history == null || emitHistory(history, budget, segments, beyondGaps);
            if (allFit) {
                dirtyOrigins.remove(origin);
                emittedRetired += history == null || replica.histories().containsKey(origin) ? 0 : 1;
            }
        }
        List<NodeId> retirement = new ArrayList<>();
        if (allFit) {
            if (emittedRetired > MAX_UNORDERED) {
                retirement.addAll(replica.recentlyRetired());
                retirement.addAll(replica.histories().keySet());
            }
            emittedRetired = 0;
            completePieces++;
            if (beyondGaps.isEmpty()) {
                emitRemovals(beyondGaps);
            }
        }
        long leaseMillis = toLeaseMillis.applyAsLong(nowMillis);
        boolean isLast = allFit && pendingRemovals.isEmpty();
        isDemanded &= !isLast;
        Delta unproven = lacksUnprovenRanges() ? replica.unprovenRanges().all() : null;
        emittedUnproven = replica.unprovenRanges().all();
        return new State(
                topic,
                new Delta(segments).toldAt(leaseMillis),
                new Delta(beyondGaps).toldAt(leaseMillis),
                isLast,
                unproven,
                retirement);
    }

    /** Returns whether the {@link UnprovenRanges} have changed since the last piece. */
    public boolean lacksUnprovenRanges() {
        return !replica.unprovenRanges().all().equals(emittedUnproven);
    }

    /**
     * Returns the origins in the digest, and those that have left it recently. The journal needs the watermarks of the
     * latter to know that none of their writes is current.
     */
    private static NavigableSet<NodeId> allOrigins(Replica replica) {
        NavigableSet<NodeId> origins = new TreeSet<>(replica.histories().keySet());
        origins.addAll(replica.recentlyRetired());
        return origins;
    }

    /** Adds the segments of a history that are not in a piece yet, and returns whether all of them fit the budget. */
    private boolean emitHistory(History history, Budget budget, List<Segment> segments, List<Segment> beyondGaps) {
        ReceivedRanges ranges = emitted.computeIfAbsent(history.origin(), _ -> new ReceivedRanges());
        long limit = copyUpTo.getOrDefault(history.origin(), Long.MAX_VALUE);
        boolean allFit = emitRange(history, ranges, 0, Math.min(history.watermark(), limit), budget, segments);
        for (Map.Entry<Long, Long> range : history.ranges().heldOutOfOrder().entrySet()) {
            long upTo = Math.min(range.getValue(), limit);
            allFit = allFit && emitRange(history, ranges, range.getKey(), upTo, budget, beyondGaps);
        }
        return allFit;
    }

    /** Adds a segment for {@code (after, upTo]} without its emitted prefix, and returns whether all of it fits. */
    private boolean emitRange(
            History history,
            ReceivedRanges emittedRanges,
            long after,
            long upTo,
            Budget budget,
            List<Segment> segments) {
        long emittedUpTo = emittedRanges.endOfKnownRangeAfter(after);
        if (emittedUpTo >= upTo) {
            return true;
        }
        Segment segment = budget.isSpent() ? null : history.readSegment(emittedUpTo, upTo, budget);
        if (segment == null) {
            return false;
        }
        Segment stored = withStoredStep(segment, history);
        segments.add(stored);
        if (stored.horizon() > stored.upTo()) {
            awaitedHorizons.merge(history.origin(), stored.horizon(), Math::max);
        }
        emittedRanges.cover(segment.after(), segment.upTo());
        return segment.upTo() == upTo;
    }

    /**
     * Returns a segment that a restart leaves out without its rest only if it may contain a part of a step. The rest
     * ends with what this node holds. The history's own horizon may lie further, since single writes do not wait for
     * theirs, and a restart would then leave out all that is stored.
     */
    private static Segment withStoredStep(Segment segment, History history) {
        long lastStep = Math.min(history.lastStep(), history.reach());
        return lastStep > segment.after()
                ? segment.withHorizon(history.reach()).withLastStep(lastStep)
                : segment.withHorizon(segment.upTo()).withLastStep(0);
    }

    /**
     * Turns pending removals into end segments, up to {@value #MAX_REMOVED_KEYS}. A key that still has an entry or a
     * tombstone needs none, since an ordinary segment carries that.
     */
    private void emitRemovals(List<Segment> endSegments) {
        Iterator<Map.Entry<Long, Version>> removals = pendingRemovals.entrySet().iterator();
        while (removals.hasNext() && endSegments.size() < MAX_REMOVED_KEYS) {
            Map.Entry<Long, Version> removal = removals.next();
            long keyHash = removal.getKey();
            Version removed = removal.getValue();
            if (!replica.keyIndex().containsKeyHash(keyHash)) {
                DormantTombstone write = new DormantTombstone(keyHash, removed.timestamp());
                Segment end =
                        Segment.end(removed.origin(), write, Math.max(replica.gcWatermark(), removed.timestamp()));
                History history = replica.historyForSending(removed.origin());
                endSegments.add(history == null ? end : end.withDropped(history.droppedAt(write.timestamp())));
            }
            removals.remove();
        }
        endSegments.sort(Comparator.comparing(Segment::origin).thenComparingLong(Segment::after));
    }
}
