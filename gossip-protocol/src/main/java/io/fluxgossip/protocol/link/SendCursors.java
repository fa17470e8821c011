package io.fluxgossip.protocol.link;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.context.SparseMap;
import io.fluxgossip.protocol.message.Budget;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.message.WireSize;
import io.fluxgossip.protocol.store.History;
import io.fluxgossip.protocol.store.HistoryTransfer;
import io.fluxgossip.protocol.store.Replica;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The entries of one topic that one peer still has to receive, as a cursor into the history of each origin in which the
 * peer is behind. Origins without a cursor are believed to be complete on the peer, so an idle connection needs no
 * memory, and a slow one a few words for each origin.
 *
 * <p>A backlog that exceeds one push is sent in <i>rounds</i>, in which each origin has one {@link HistoryTransfer}.
 * The transfers take turns. An origin that has finished its pass waits for the next round, except with a few small
 * writes. So a round takes little more time than the whole topic would.
 */
final class SendCursors {

    private static final Comparator<Segment> BY_ORIGIN = Comparator.comparing(Segment::origin);

    /** The origins that have finished their passes may together take this fraction of each push. */
    private static final int EXTRA_SHARE_DIVISOR = 16;

    private static final long NEVER = Long.MAX_VALUE;

    private final Map<NodeId, Cursor> cursors = new SparseMap<>();

    /** The origins that have finished their passes in this round. */
    private Set<NodeId> finished = Set.of();

    /** When a push first had no room for the whole backlog. */
    private long behindSinceMillis = NEVER;

    /** Whether the next entry has not fitted into the last push after others. */
    private boolean needsWholePush;

    private static final class Cursor {
        /** The timestamp up to which the peer holds the history. */
        long at;
        /** The number of writes behind the cursor, including those that are superseded by now. */
        long changes;

        @Nullable
        HistoryTransfer transfer;

        Cursor(long at) {
            this.at = at;
        }

        void endPass() {
            if (transfer != null) {
                transfer.close();
                transfer = null;
            }
        }
    }

    boolean isEmpty() {
        return cursors.isEmpty();
    }

    /** Returns the backlog if it is the end of one history; null otherwise. */
    PushQueue.@Nullable Lacking lacking() {
        if (cursors.size() != 1) {
            return null;
        }
        Map.Entry<NodeId, Cursor> only = cursors.entrySet().iterator().next();
        return new PushQueue.Lacking(only.getKey(), only.getValue().at, only.getValue().changes);
    }

    /** Returns the cursor of an origin; the highest timestamp if the peer lacks nothing of it. */
    long sentUpTo(NodeId origin) {
        Cursor cursor = cursors.get(origin);
        return cursor == null ? Long.MAX_VALUE : cursor.at;
    }

    /** Records new writes of an origin, whose history ended at {@code before}. */
    void extended(NodeId origin, long before, int changes) {
        cursorOf(origin, before).changes += changes;
    }

    /** Avoids {@code computeIfAbsent}, whose lambda would be allocated for each write and peer. */
    private Cursor cursorOf(NodeId origin, long initially) {
        Cursor cursor = cursors.get(origin);
        if (cursor == null) {
            cursor = new Cursor(initially);
            cursors.put(origin, cursor);
        }
        return cursor;
    }

    /** Moves a cursor back, since the peer holds less than was assumed. */
    void lower(NodeId origin, long to) {
        Cursor cursor = cursorOf(origin, to);
        cursor.at = Math.min(cursor.at, to);
    }

    /** Moves a cursor forward to a timestamp that the peer has sent, and removes it if it reaches the watermark. */
    void raise(NodeId origin, long to, long watermark) {
        Cursor cursor = cursors.get(origin);
        if (cursor != null) {
            cursor.at = Math.max(cursor.at, to);
            if (cursor.at >= watermark) {
                cursor.endPass();
                cursors.remove(origin);
            }
        }
    }

    /** Cuts a delta from the backlog, up to the budget, and moves the cursors to its end. */
    Delta takeDelta(Replica replica, Budget budget, CoreContext context) {
        List<Segment> segments = new ArrayList<>();
        if (!finished.isEmpty() && !needsWholePush) {
            addSmallBacklogs(replica, budget, context, segments);
        }
        NodeId interrupted = null;
        Iterator<Map.Entry<NodeId, Cursor>> rest = cursors.entrySet().iterator();
        while (rest.hasNext() && !budget.isSpent() && interrupted == null) {
            Map.Entry<NodeId, Cursor> next = rest.next();
            NodeId origin = next.getKey();
            Cursor cursor = next.getValue();
            History history = replica.historyForSending(origin);
            if (finished.contains(origin)) {
                continue;
            }
            if (history != null && !read(history, cursor, budget, context, segments)) {
                interrupted = origin;
                continue;
            }
            cursor.endPass();
            if (isBehind()) {
                finished.add(origin);
            }
            if (history == null || history.watermark() <= cursor.at) {
                rest.remove();
            }
        }
        boolean hasHadItsTurn =
                !segments.isEmpty() && segments.getLast().origin().equals(interrupted);
        needsWholePush = interrupted != null && !hasHadItsTurn;
        if (interrupted != null && hasHadItsTurn) {
            cursors.put(interrupted, Objects.requireNonNull(cursors.remove(interrupted)));
        }
        if (!cursors.isEmpty()) {
            beginPasses(replica, context);
        }
        segments.sort(BY_ORIGIN);
        return new Delta(segments).toldAt(context.leaseMillis());
    }

    /**
     * Adds the next segment of a history, and returns whether that has reached the end of its pass, or the watermark.
     */
    private static boolean read(
            History history, Cursor cursor, Budget budget, CoreContext context, List<Segment> segments) {
        HistoryTransfer transfer = cursor.transfer;
        long end = transfer == null ? history.watermark() : transfer.end();
        if (end <= cursor.at) {
            return true;
        }
        Segment segment =
                transfer == null ? history.readSegment(cursor.at, end, budget) : transfer.read(cursor.at, budget);
        if (segment == null) {
            return false;
        }
        segments.add(segment);
        cursor.at = segment.upTo();
        cursor.changes = Math.max(0, cursor.changes - segment.entries().size());
        if (cursor.at == history.watermark()) {
            context.count(Counter.CONFLATED_FOR_PEERS, cursor.changes);
        }
        return cursor.at == end;
    }

    /** Adds the writes of origins that have finished their passes, if they are few. */
    private void addSmallBacklogs(Replica replica, Budget budget, CoreContext context, List<Segment> segments) {
        int room = context.config().deltaBytes() / EXTRA_SHARE_DIVISOR;
        for (NodeId origin : finished) {
            Cursor cursor = cursors.get(origin);
            History history = cursor == null ? null : replica.historyForSending(origin);
            if (cursor != null && history != null && history.bytesAfter(cursor.at, room) < room) {
                room -= history.bytesAfter(cursor.at, room) + WireSize.segmentHeader(origin);
                if (read(history, cursor, budget, context, segments)) {
                    cursors.remove(origin);
                }
            }
        }
    }

    /** Begins the next round if this one is over, and a pass for each origin that has had none in it. */
    private void beginPasses(Replica replica, CoreContext context) {
        if (!isBehind() || finished.containsAll(cursors.keySet())) {
            finished = new LinkedHashSet<>();
        }
        behindSinceMillis = Math.min(behindSinceMillis, context.nowMillis());
        cursors.forEach((origin, cursor) -> {
            History history =
                    cursor.transfer != null || finished.contains(origin) ? null : replica.historyForSending(origin);
            if (history != null) {
                cursor.transfer =
                        new HistoryTransfer(history, cursor.at, history.watermark(), context.supersededBytes());
            }
        });
    }

    /** Returns whether a push has had no room for the whole backlog. */
    boolean isBehind() {
        return behindSinceMillis != NEVER;
    }

    long behindSinceMillis() {
        return behindSinceMillis;
    }

    Set<NodeId> origins() {
        return cursors.keySet();
    }

    void close() {
        if (isBehind()) {
            cursors.values().forEach(Cursor::endPass);
        }
    }
}
