package io.fluxgossip.protocol.link;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.context.SparseMap;
import io.fluxgossip.protocol.message.Budget;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Run;
import io.fluxgossip.protocol.store.History;
import io.fluxgossip.protocol.store.Replica;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The entries of one topic that one peer still has to receive, as a cursor into the history of each origin in which the
 * peer is behind. Origins without a cursor are believed to be complete on the peer, so an idle connection needs no
 * memory, and a slow one a few words for each origin.
 */
final class SendCursors {

    private static final Comparator<Run> BY_ORIGIN = Comparator.comparing(Run::origin);

    private final Map<NodeId, Cursor> cursors = new SparseMap<>();

    private static final class Cursor {
        /** The timestamp up to which the peer holds the history. */
        long at;
        /** The number of writes behind the cursor, including those that are superseded by now. */
        long changes;

        Cursor(long at) {
            this.at = at;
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
                cursors.remove(origin);
            }
        }
    }

    /** Cuts a delta from the backlog, up to the budget, and moves the cursors to its end. */
    Delta takeDelta(Replica replica, Budget budget, CoreContext context) {
        List<Run> runs = new ArrayList<>();
        Iterator<Map.Entry<NodeId, Cursor>> rest = cursors.entrySet().iterator();
        while (rest.hasNext() && !budget.isSpent()) {
            Map.Entry<NodeId, Cursor> next = rest.next();
            Cursor cursor = next.getValue();
            History history = replica.historyForSending(next.getKey());
            if (history == null || history.watermark() <= cursor.at) {
                rest.remove();
                continue;
            }
            Run run = history.readSegment(cursor.at, history.watermark(), budget);
            if (run == null) {
                break;
            }
            runs.add(run);
            cursor.at = run.upTo();
            if (run.upTo() == history.watermark()) {
                context.count(
                        Counter.CONFLATED_FOR_PEERS,
                        Math.max(0, cursor.changes - run.entries().size()));
                rest.remove();
            } else {
                cursor.changes = Math.max(0, cursor.changes - run.entries().size());
            }
        }
        runs.sort(BY_ORIGIN);
        return new Delta(runs).toldAt(context.leaseMillis());
    }
}
