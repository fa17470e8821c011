package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.SparseMap;
import io.fluxgossip.protocol.link.HistoryId;
import io.fluxgossip.protocol.link.PushQueue;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Segment;
import java.util.Map;

/**
 * What is arriving over one connection while it is <i>busy</i>: its messages arrive in parts. Writes that
 * are missing may then wait behind others. {@link Inflows} has an inflow for each busy connection.
 */
final class Inflow {

    /** An answer that takes less time than this, beyond the round trip, never shows that a peer is slow. */
    static final long NOTICEABLE_MILLIS = 50;

    /** Time without bulk of a topic after which its transfer is taken to have ended. */
    private static final long TOPIC_PAUSE_MILLIS = 5_000;

    final PeerSync sync;
    final long startMillis;

    final PushBacklog backlog = new PushBacklog();
    final SourceTrials.OfSource trials;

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

    Inflow(PeerSync sync, long nowMillis) {
        this.sync = sync;
        startMillis = nowMillis;
        trials = new SourceTrials.OfSource(nowMillis);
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
            wasLastBulkSlow = isInMessage && nowMillis - lastBulkMillis >= NOTICEABLE_MILLIS;
            lastBulkMillis = nowMillis;
            long upTo = delta.segments().stream().mapToLong(Segment::upTo).max().orElse(0);
            reached.values().removeIf(old -> nowMillis - old.arrivalMillis >= TOPIC_PAUSE_MILLIS);
            reached.put(topic, new Reached(nowMillis, upTo >> Version.COUNTER_BITS));
        }
        isInMessage = false;
        hasPushed |= isPush;
        trials.onBytes(bytes);
    }

    /** Returns whether a push of a history that has had none yet may be arriving, or waiting behind other pushes. */
    boolean mayPush(HistoryId history) {
        if (!hasPushed) {
            return isInMessage && !sync.isFetchingEntries();
        }
        return sync.peer().equals(history.origin().life()) && !backlog.hasLeftGap(history);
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

    /** Returns whether the peer counts as a source: it has not lost against a much faster one. */
    boolean isTrusted(long nowMillis) {
        return !trials.isGivenUp(nowMillis);
    }
}
