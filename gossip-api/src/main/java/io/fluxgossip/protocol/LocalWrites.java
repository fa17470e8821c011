package io.fluxgossip.protocol;

import io.fluxgossip.model.WriteRefusedException;
import io.fluxgossip.protocol.broadcast.PushScheduler;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.HybridClock;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.List;

/** Applies the writes of this node: gives each its timestamp, stores it, and has it pushed. */
final class LocalWrites {

    private final CoreContext context;
    private final HybridClock clock;
    private final PushScheduler pushScheduler;

    LocalWrites(CoreContext context, HybridClock clock, PushScheduler pushScheduler) {
        this.context = context;
        this.clock = clock;
        this.pushScheduler = pushScheduler;
    }

    /**
     * Applies writes in their order. If one of them throws, those before it stay applied.
     *
     * @param updates receives the applied writes
     * @throws WriteRefusedException if a limit forbids a write
     * @throws io.fluxgossip.model.WriteConflictException if the condition of a write does not hold
     */
    void write(OpenTopic topic, List<PendingWrite> pending, List<Update> updates) {
        long before = topic.replica().watermark(topic.writer());
        try {
            for (int i = 0; i < pending.size(); i++) {
                PendingWrite write = pending.get(i);
                topic.room().checkWrite(write);
                updates.add(topic.replica().write(write, clock.next(context.wallMillis()), context.leaseMillis()));
            }
        } finally {
            if (!updates.isEmpty()) {
                pushScheduler.onLocalWrite(topic, before, updates.size());
                topic.onUpdates(updates);
            }
        }
    }
}
