package io.fluxgossip.protocol.exchange;

import io.fluxgossip.protocol.context.SparseMap;
import io.fluxgossip.protocol.context.SparseSet;
import io.fluxgossip.protocol.link.HistoryId;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The histories that a peer is pushing over a busy connection, and whose further writes may wait behind those pushes.
 * The peer is sent a <i>query</i> about such a history, which it answers after its waiting pushes.
 */
final class PushBacklog {

    private static final long QUERY_PAUSE_MILLIS = 1_000;

    /** The first query without an answer, and the last one. */
    private record Query(long firstMillis, long lastMillis) {}

    /** The histories that pushes of the peer have extended, and may go on extending. */
    final Set<HistoryId> pushed = new SparseSet<>();

    /** The histories whose last pushes began beyond what this node knew. Further ones will not fill that gap. */
    private final Set<HistoryId> pushedBeyondGap = new SparseSet<>();

    private final Map<HistoryId, Query> queries = new SparseMap<>();

    /** Records a pushed segment. The caller adds its history to {@link #pushed} if the segment extends it. */
    void onPushOf(HistoryId history, boolean leavesGap) {
        pushed.remove(history);
        if (leavesGap) {
            pushedBeyondGap.add(history);
        } else {
            pushedBeyondGap.remove(history);
        }
    }

    boolean hasLeftGap(HistoryId history) {
        return pushedBeyondGap.contains(history);
    }

    /** Records a query about a history and returns true, unless one has just been sent. */
    boolean tryQuery(HistoryId history, long nowMillis) {
        Query last = queries.get(history);
        if (last != null && nowMillis - last.lastMillis < QUERY_PAUSE_MILLIS) {
            return false;
        }
        queries.put(history, new Query(last == null ? nowMillis : last.firstMillis, nowMillis));
        return true;
    }

    /** Records that the peer has no further push of a history, or that its topic is closed. */
    void forget(Predicate<HistoryId> which) {
        pushed.removeIf(which);
        pushedBeyondGap.removeIf(which);
        queries.keySet().removeIf(which);
    }

    /** Returns the topics whose pushes have kept the peer from answering a query since that time. */
    Stream<String> topicsBehindSince(long millis) {
        return queries.entrySet().stream()
                .filter(query -> query.getValue().firstMillis <= millis
                        && query.getValue().lastMillis > millis
                        && pushed.contains(query.getKey()))
                .map(query -> query.getKey().topic());
    }
}
