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
 * What one peer still has to receive of one topic: a cursor into the history of each origin in which the peer is
 * behind. Origins without a cursor are believed to be complete on the peer, so an idle connection needs no memory, and
 * a slow one a few words for each origin.
 */
final class SendCursors {

    private static final Comparator<Run> BY_ORIGIN = Comparator.comparing(Run::origin);

    private final Map<NodeId, Cursor> cursors = new SparseMap<>();

    private static final class Cursor {
        /** The peer holds the history up to here. */
        long at;
        /** Changes noted since this cursor was set. */
        long changes;

        Cursor(long at) {
            this.at = at;
        }
    }

    boolean isEmpty() {
        return cursors.isEmpty();
    }

    /** What the peer lacks, if that is the end of one history; null otherwise. */
    PushQueue.@Nullable Lacking lacking() {
        if (cursors.size() != 1) {
            return null;
        }
        Map.Entry<NodeId, Cursor> only = cursors.entrySet().iterator().next();
        return new PushQueue.Lacking(only.getKey(), only.getValue().at, only.getValue().changes);
    }

    /** The cursor of an origin; the highest timestamp if nothing of it is to be sent. */
    long toldUpTo(NodeId origin) {
        Cursor cursor = cursors.get(origin);
        return cursor == null ? Long.MAX_VALUE : cursor.at;
    }

    /** The history of {@code origin} went on from {@code before}. */
    void extended(NodeId origin, long before, int changes) {
        cursors.computeIfAbsent(origin, unknown -> new Cursor(before)).changes += changes;
    }

    /** The peer holds less than it was believed to. */
    void lower(NodeId origin, long to) {
        Cursor cursor = cursors.computeIfAbsent(origin, unknown -> new Cursor(to));
        cursor.at = Math.min(cursor.at, to);
    }

    /** The peer holds the history at least up to here, since it sent it. */
    void raise(NodeId origin, long to, long watermark) {
        Cursor cursor = cursors.get(origin);
        if (cursor != null) {
            cursor.at = Math.max(cursor.at, to);
            if (cursor.at >= watermark) {
                cursors.remove(origin);
            }
        }
    }

    /**
     * Cuts the delta that the peer lacks, up to the budget; the cursors move behind it.
     */
    Delta takeDelta(Replica replica, Budget budget, CoreContext context) {
        List<Run> runs = new ArrayList<>();
        Iterator<Map.Entry<NodeId, Cursor>> rest = cursors.entrySet().iterator();
        while (rest.hasNext() && !budget.isSpent()) {
            Map.Entry<NodeId, Cursor> next = rest.next();
            Cursor cursor = next.getValue();
            History history = replica.historyToTell(next.getKey());
            if (history == null || history.watermark() <= cursor.at) {
                rest.remove();
                continue;
            }
            Run run = history.cut(cursor.at, history.watermark(), budget);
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
