package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.Budget;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Message.State;
import io.fluxgossip.protocol.message.PieceReader;
import io.fluxgossip.protocol.message.Run;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Streams to a peer all entries of a topic that it lacks, when they are too many for one answer. The stream consists of
 * <i>pieces</i> of limited size, and each is computed when the peer requests it. The reader remembers only its
 * position, so entries that are superseded in the meantime are not sent. Used by the thread that runs the core.
 *
 * <p>The <i>watermark</i> of a history is the timestamp up to which a node has received it without a gap. Each piece is
 * filled in two steps:
 *
 * <ol>
 *   <li>The first pass visits the origins in their order, and continues where the previous piece ended. It reads each
 *       history from the peer's watermark to the local one, and then the ranges that are held after gaps.
 *   <li>Once that pass is complete, the reader catches up with writes and origins that have arrived since. So the
 *       stream ends with the state at the moment of its last piece.
 * </ol>
 */
public final class StateReader implements PieceReader {

    private final String topic;
    private final NavigableMap<NodeId, History> histories;
    private final Digest peerDigest;
    /** The timestamps at which reading ends; null to read all that is held. */
    private final @Nullable Digest ends;

    private final int pieceBytes;
    private final int maxEntryWireBytes;
    private final LongUnaryOperator toLeaseMillis;

    /** The timestamp up to which each visited history has been read. The first pass continues at the last key. */
    private final NavigableMap<NodeId, Long> readUpTo = new TreeMap<>();

    /** The timestamp up to which the ranges after gaps have been read in the current history; 0 before the first. */
    private long beyondGapsReadUpTo;

    /** The origin that the first pass has finished last, including its ranges after gaps; null before the first. */
    private @Nullable NodeId lastFinishedOrigin;

    /**
     * Creates a reader for one request of a peer.
     *
     * @param replica null if the topic is not open on this node; the stream then has one empty piece
     * @param peerDigest the watermarks of the peer, after which reading begins
     * @param maxEntryWireBytes the size of the largest entry that the peer accepts; larger ones are left out
     * @param toLeaseMillis converts the time of an input of the core to the clock by which lifetimes are counted
     */
    public StateReader(
            String topic,
            @Nullable Replica replica,
            Digest peerDigest,
            int pieceBytes,
            int maxEntryWireBytes,
            LongUnaryOperator toLeaseMillis) {
        this(topic, replica, peerDigest, null, pieceBytes, maxEntryWireBytes, toLeaseMillis);
    }

    /** Creates a reader that reads each history only up to its timestamp in {@code ends}, unless that is null. */
    public StateReader(
            String topic,
            @Nullable Replica replica,
            Digest peerDigest,
            @Nullable Digest ends,
            int pieceBytes,
            int maxEntryWireBytes,
            LongUnaryOperator toLeaseMillis) {
        this.topic = topic;
        this.ends = ends;
        this.histories = replica == null ? new TreeMap<>() : replica.historiesToSend();
        this.peerDigest = peerDigest;
        this.pieceBytes = pieceBytes;
        this.maxEntryWireBytes = maxEntryWireBytes;
        this.toLeaseMillis = toLeaseMillis;
    }

    @Override
    public State next(long nowMillis) {
        return next(nowMillis, newBudget());
    }

    Budget newBudget() {
        return new Budget(pieceBytes, maxEntryWireBytes);
    }

    State next(long nowMillis, Budget budget) {
        NavigableMap<NodeId, Run> segments = new TreeMap<>();
        List<Run> beyondGaps = new ArrayList<>();
        boolean isLast = continueFirstPass(budget, segments, beyondGaps) && catchUp(budget, segments);
        long leaseMillis = toLeaseMillis.applyAsLong(nowMillis);
        Delta delta = new Delta(List.copyOf(segments.values()));
        return new State(topic, delta.toldAt(leaseMillis), new Delta(beyondGaps).toldAt(leaseMillis), isLast);
    }

    /** Reads the current history and those that follow it, and returns whether all of them fit the budget. */
    private boolean continueFirstPass(Budget budget, NavigableMap<NodeId, Run> segments, List<Run> beyondGaps) {
        for (History history : remainingHistories().values()) {
            // Marks this history as the current one, even if nothing of it fits into this piece.
            readUpTo.put(history.origin(), positionIn(history));
            if (!readToWatermark(history, budget, segments)) {
                return false;
            }
            boolean wasFinished = history.origin().equals(lastFinishedOrigin);
            if (ends == null && !wasFinished && !readBeyondGaps(history, budget, beyondGaps)) {
                return false;
            }
            lastFinishedOrigin = history.origin();
            beyondGapsReadUpTo = 0;
        }
        return true;
    }

    private NavigableMap<NodeId, History> remainingHistories() {
        return readUpTo.isEmpty() ? histories : histories.tailMap(readUpTo.lastKey(), true);
    }

    /** Returns the timestamp after which reading continues in a history. */
    private long positionIn(History history) {
        return readUpTo.getOrDefault(history.origin(), peerDigest.watermark(history.origin()));
    }

    /**
     * Reads what has arrived in the histories that the first pass has left behind, and returns whether all of it fits.
     */
    private boolean catchUp(Budget budget, NavigableMap<NodeId, Run> segments) {
        for (History history : histories.values()) {
            if (!segments.containsKey(history.origin()) && !readToWatermark(history, budget, segments)) {
                return false;
            }
        }
        return true;
    }

    /** Adds the unread part of a history up to its watermark as a segment, and returns whether all of it fits. */
    private boolean readToWatermark(History history, Budget budget, NavigableMap<NodeId, Run> segments) {
        long after = positionIn(history);
        long upTo = Math.min(history.watermark(), ends == null ? Long.MAX_VALUE : ends.watermark(history.origin()));
        if (upTo <= after) {
            return true;
        }
        Run segment = budget.isSpent() ? null : history.readSegment(after, upTo, budget);
        if (segment == null) {
            return false;
        }
        segments.put(history.origin(), segment);
        readUpTo.put(history.origin(), segment.upTo());
        return segment.upTo() == upTo;
    }

    /** Adds a segment for each unread range that is held after a gap, and returns whether all of them fit. */
    private boolean readBeyondGaps(History history, Budget budget, List<Run> beyondGaps) {
        for (Map.Entry<Long, Long> range : history.ranges().heldOutOfOrder().entrySet()) {
            long after = Math.max(beyondGapsReadUpTo, range.getKey());
            long upTo = range.getValue();
            if (upTo <= after) {
                continue;
            }
            Run segment = budget.isSpent() ? null : history.readSegment(after, upTo, budget);
            if (segment == null) {
                return false;
            }
            beyondGaps.add(segment);
            beyondGapsReadUpTo = segment.upTo();
            if (segment.upTo() < upTo) {
                return false;
            }
        }
        return true;
    }
}
