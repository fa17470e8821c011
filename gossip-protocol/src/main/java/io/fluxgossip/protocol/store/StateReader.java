package io.fluxgossip.protocol.store;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.ByteAllowance;
import io.fluxgossip.protocol.message.Budget;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Message.State;
import io.fluxgossip.protocol.message.PieceReader;
import io.fluxgossip.protocol.message.Segment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Streams to a peer all entries of a topic that it lacks, when they are too many for one answer. The stream consists of
 * <i>pieces</i> of limited size, and each is computed when the peer requests it. Used by the thread that runs the core.
 *
 * <p>The reader makes a {@link HistoryTransfer} over each history, from the peer's watermark to the one that this node
 * had at the start. Then it sends the ranges that are held after gaps. Further passes may follow with what was written
 * meanwhile, until one finds nothing.
 */
public final class StateReader implements PieceReader {

    private final String topic;
    private final NavigableMap<NodeId, History> histories;
    private final Digest peerDigest;

    /** The timestamps at which reading ends; null to read all that is held. */
    private final @Nullable Digest ends;

    private final Settings settings;

    /** The unfinished part of the current pass. */
    private final NavigableMap<NodeId, HistoryTransfer> transfers = new TreeMap<>();

    private int passCount;

    /** The timestamp up to which each visited history has been read. */
    private final Map<NodeId, Long> readUpTo = new HashMap<>();

    /** The histories whose ranges after gaps have yet to be read, and the position in the first of them. */
    private final Deque<History> withGaps = new ArrayDeque<>();

    private long beyondGapsReadUpTo;

    /**
     * How a stream is read.
     *
     * @param maxEntryWireBytes the size of the largest entry that the peer accepts; larger ones are left out
     * @param toLeaseMillis converts the time of an input of the core to the clock by which lifetimes are counted
     * @param continuesAfter tests whether another pass may follow so many
     */
    public record Settings(
            int pieceBytes,
            int maxEntryWireBytes,
            LongUnaryOperator toLeaseMillis,
            ByteAllowance supersededBytes,
            IntPredicate continuesAfter) {}

    /**
     * Creates a reader for one request of a peer.
     *
     * @param replica null if the topic is not open on this node; the stream then has one empty piece
     * @param peerDigest the watermarks of the peer, after which reading begins
     * @param ends the timestamp at which reading ends in each history; null to read all that is held
     */
    public StateReader(
            String topic, @Nullable Replica replica, Digest peerDigest, @Nullable Digest ends, Settings settings) {
        this.topic = topic;
        this.ends = ends;
        this.histories = replica == null ? new TreeMap<>() : replica.historiesToSend();
        this.peerDigest = peerDigest;
        this.settings = settings;
    }

    @Override
    public State next(long nowMillis) {
        return next(nowMillis, newBudget());
    }

    Budget newBudget() {
        return new Budget(settings.pieceBytes, settings.maxEntryWireBytes);
    }

    State next(long nowMillis, Budget budget) {
        if (passCount == 0) {
            beginPass();
        }
        List<Segment> segments = new ArrayList<>();
        List<Segment> beyondGaps = new ArrayList<>();
        boolean isLast = continuePass(budget, segments) && readBeyondGaps(budget, beyondGaps);
        if (isLast && settings.continuesAfter.test(passCount)) {
            beginPass();
            isLast = continuePass(budget, segments);
        }
        segments.sort(Comparator.comparing(Segment::origin));
        long leaseMillis = settings.toLeaseMillis.applyAsLong(nowMillis);
        return new State(
                topic, new Delta(segments).toldAt(leaseMillis), new Delta(beyondGaps).toldAt(leaseMillis), isLast);
    }

    private void beginPass() {
        passCount++;
        histories.forEach((origin, history) -> {
            long upTo = Math.min(history.watermark(), ends == null ? Long.MAX_VALUE : ends.watermark(origin));
            if (upTo > positionIn(origin)) {
                transfers.put(origin, new HistoryTransfer(history, positionIn(origin), upTo, settings.supersededBytes));
            }
            if (passCount == 1
                    && ends == null
                    && !history.ranges().heldOutOfOrder().isEmpty()) {
                withGaps.add(history);
            }
        });
    }

    /** Returns the timestamp after which reading continues in a history. */
    private long positionIn(NodeId origin) {
        return readUpTo.getOrDefault(origin, peerDigest.watermark(origin));
    }

    /** Adds the rest of the current pass, and returns whether all of it fits. */
    private boolean continuePass(Budget budget, List<Segment> segments) {
        while (!transfers.isEmpty()) {
            NodeId origin = transfers.firstKey();
            HistoryTransfer transfer = transfers.firstEntry().getValue();
            Segment segment = budget.isSpent() || positionIn(origin) >= transfer.end()
                    ? null
                    : transfer.read(positionIn(origin), budget);
            if (segment != null) {
                segments.add(segment);
                readUpTo.put(origin, segment.upTo());
            }
            if (positionIn(origin) < transfer.end()) {
                return false;
            }
            transfers.remove(origin);
            transfer.close();
        }
        return true;
    }

    /** Adds a segment for each unread range that is held after a gap, and returns whether all of them fit. */
    private boolean readBeyondGaps(Budget budget, List<Segment> beyondGaps) {
        while (!withGaps.isEmpty()) {
            if (!readBeyondGaps(withGaps.element(), budget, beyondGaps)) {
                return false;
            }
            withGaps.remove();
            beyondGapsReadUpTo = 0;
        }
        return true;
    }

    private boolean readBeyondGaps(History history, Budget budget, List<Segment> beyondGaps) {
        for (Map.Entry<Long, Long> range : history.ranges().heldOutOfOrder().entrySet()) {
            long after = Math.max(Math.max(beyondGapsReadUpTo, positionIn(history.origin())), range.getKey());
            long upTo = range.getValue();
            if (upTo <= after) {
                continue;
            }
            Segment segment = budget.isSpent() ? null : history.readSegment(after, upTo, budget);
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

    @Override
    public void close() {
        transfers.values().forEach(HistoryTransfer::close);
        transfers.clear();
    }
}
