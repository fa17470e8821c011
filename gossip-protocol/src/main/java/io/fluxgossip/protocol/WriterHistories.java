package io.fluxgossip.protocol;

import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.broadcast.PushScheduler;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.context.FollowUp;
import io.fluxgossip.protocol.context.HybridClock;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.topic.OpenTopic;
import io.fluxgossip.protocol.topic.Topics;
import java.util.List;

/**
 * The histories that this node writes. It begins a new one if other nodes refuse the current one because of its
 * timestamps, or hold writes in its name that it has not made. Writes that would be lost are written again.
 */
final class WriterHistories {

    /** Shortest time between two new histories that are caused by writes which this node has not made. */
    private static final long CLAIM_PAUSE_MILLIS = 10_000;

    private final CoreContext context;
    private final HybridClock clock;
    private final Topics topics;
    private final PushScheduler pushScheduler;

    private long claimMillis;

    WriterHistories(CoreContext context, HybridClock clock, Topics topics, PushScheduler pushScheduler) {
        this.context = context;
        this.clock = clock;
        this.topics = topics;
        this.pushScheduler = pushScheduler;
    }

    /** Begins a history if timestamps are too far ahead, or a peer claims to hold a write that this node never made. */
    void beginNewIfNeeded() {
        boolean claimed = clock.takeClaimed();
        long earlierBy = context.physicalClock().takeStepBack() << Version.COUNTER_BITS;
        if (context.physicalClock().isCompared() && clock.last() > context.maxTimestamp()) {
            begin(false, earlierBy);
            context.defer(FollowUp.CLOCK);
        } else if (claimed && (claimMillis == 0 || context.nowMillis() - claimMillis >= CLAIM_PAUSE_MILLIS)) {
            claimMillis = context.nowMillis();
            begin(true, 0);
        }
    }

    /**
     * Continues all topics under a new origin.
     *
     * @param rewritesAll whether all entries of the old history are written again, or only those too far in the future
     * @param earlierBy the amount by which the timestamps of the entries that are written again are lowered
     */
    private void begin(boolean rewritesAll, long earlierBy) {
        context.count(Counter.HISTORIES_BEGUN, 1);
        clock.restart(context.wallMillis());
        for (OpenTopic topic : topics.all()) {
            List<Update> updates =
                    topic.replica().beginHistory(rewritesAll, context.maxTimestamp(), earlierBy, context.leaseMillis());
            clock.observe(topic.replica().lastTimestamp());
            if (!updates.isEmpty()) {
                pushScheduler.onLocalWrite(topic, 0, updates.size());
                topic.commit(updates);
            }
        }
    }
}
