package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.SparseMap;
import io.fluxgossip.protocol.context.SparseSet;
import io.fluxgossip.protocol.link.HistoryId;
import io.fluxgossip.protocol.link.PushQueue;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Run;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What is arriving over one connection while it is <i>busy</i>: its messages arrive in parts. Writes that
 * are missing may then wait behind others. {@link Sources} has an inflow for each busy connection.
 */
final class Inflow {

    /** Time after which another peer is first tried. The pause is four times as long after each trial. */
    private static final long FIRST_TRIAL_MILLIS = 3_000;

    private static final long MAX_TRIAL_PAUSE_MILLIS = 48_000;

    /** Time for which a source is given up, before it is compared again. */
    private static final long SLOW_MILLIS = 10_000;

    private static final long QUERY_PAUSE_MILLIS = 1_000;

    /** Time without bulk of a topic after which its transfer is taken to have ended. */
    private static final long TOPIC_PAUSE_MILLIS = 5_000;

    /** The first query without an answer, and the last one. */
    private record Query(long firstMillis, long lastMillis) {}

    final PeerSync sync;
    final long startMillis;

    /** The histories that pushes of the peer have extended, and may go on extending. */
    final Set<HistoryId> pushed = new SparseSet<>();

    /** The histories whose last pushes began beyond what this node knew. Further ones will not fill that gap. */
    private final Set<HistoryId> pushedBeyondGap = new SparseSet<>();

    private final Map<HistoryId, Query> queries = new SparseMap<>();

    /** The last bulk of each topic. */
    private final Map<String, Reached> reached = new SparseMap<>();

    /** When bulk has arrived, and when the writes at its end were made. */
    private record Reached(long arrivalMillis, long writtenMillis) {}

    private long lastBulkMillis;
    private boolean wasLastBulkSlow;
    private long activeMillis;
    private boolean isInMessage;
    private long messageStartMillis;
    private boolean hasPushed;

    // The speed of the connection is measured between trials.
    private long measuredSinceMillis;
    private long measuredBytes;
    private long trialPauseMillis = FIRST_TRIAL_MILLIS;
    private long slowUntilMillis;

    Inflow(PeerSync sync, long nowMillis) {
        this.sync = sync;
        startMillis = nowMillis;
        measuredSinceMillis = nowMillis;
        lastBulkMillis = nowMillis;
    }

    /** Returns when a part of a message has last arrived. */
    long activeMillis() {
        return activeMillis;
    }

    void onPart(long nowMillis) {
        if (!isInMessage) {
            messageStartMillis = nowMillis;
        }
        activeMillis = nowMillis;
        isInMessage = true;
    }

    /** Returns for how long the last message has been arriving in parts, counted from this time at the earliest. */
    long arrivalMillisSince(long millis, long nowMillis) {
        return activeMillis < millis ? 0 : nowMillis - Math.max(millis, messageStartMillis);
    }

    void onEntries(String topic, Delta delta, int bytes, boolean isPush, long nowMillis) {
        if (bytes >= PushQueue.BULK_BYTES) {
            wasLastBulkSlow = isInMessage && nowMillis - lastBulkMillis >= Sources.NOTICEABLE_MILLIS;
            lastBulkMillis = nowMillis;
            long upTo = delta.runs().stream().mapToLong(Run::upTo).max().orElse(0);
            reached.values().removeIf(old -> nowMillis - old.arrivalMillis >= TOPIC_PAUSE_MILLIS);
            reached.put(topic, new Reached(nowMillis, upTo >> Version.COUNTER_BITS));
        }
        isInMessage = false;
        hasPushed |= isPush;
        measuredBytes += bytes;
    }

    /** Records a pushed segment. The caller adds its history to {@link #pushed} if the segment extends it. */
    void onPushOf(HistoryId history, boolean leavesGap) {
        pushed.remove(history);
        if (leavesGap) {
            pushedBeyondGap.add(history);
        } else {
            pushedBeyondGap.remove(history);
        }
    }

    /** Returns whether a push of a history that has had none yet may be arriving, or waiting behind other pushes. */
    boolean mayPush(HistoryId history) {
        if (!hasPushed) {
            return isInMessage && !sync.isFetchingEntries();
        }
        return sync.peer().equals(history.origin().life()) && !pushedBeyondGap.contains(history);
    }

    /** Returns whether the line is slow, and seems to be delivering writes to a topic from before that time. */
    boolean isDeliveringOlderThan(String topic, long wallMillis, long nowMillis) {
        Reached last = reached.get(topic);
        if (last == null) {
            return reached.isEmpty() && isInMessage && nowMillis - startMillis < TOPIC_PAUSE_MILLIS;
        }
        return wasLastBulkSlow
                && last.writtenMillis <= wallMillis
                && nowMillis - last.arrivalMillis < TOPIC_PAUSE_MILLIS;
    }

    // Queries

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

    // Trials

    boolean isTrialDue(long nowMillis) {
        return measuredBytes >= PushQueue.BULK_BYTES && nowMillis - measuredSinceMillis >= trialPauseMillis;
    }

    long measuredBytes() {
        return measuredBytes;
    }

    /** Begins a trial, and returns the bytes per millisecond since the last one. */
    double beginTrial(long nowMillis) {
        double speed = (double) measuredBytes / (nowMillis - measuredSinceMillis);
        measuredBytes = 0;
        measuredSinceMillis = nowMillis;
        trialPauseMillis = Math.min(MAX_TRIAL_PAUSE_MILLIS, 4 * trialPauseMillis);
        return speed;
    }

    void onTrialLost(long nowMillis) {
        slowUntilMillis = nowMillis + SLOW_MILLIS;
        trialPauseMillis = FIRST_TRIAL_MILLIS;
    }

    boolean isSlow(long nowMillis) {
        return nowMillis < slowUntilMillis;
    }
}
