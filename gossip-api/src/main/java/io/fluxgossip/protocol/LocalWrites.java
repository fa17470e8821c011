package io.fluxgossip.protocol;

import io.fluxgossip.model.WriteRefusedException;
import io.fluxgossip.protocol.broadcast.PushScheduler;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.HybridClock;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The writes of this node: takes the next timestamp and stores the entry in one step. */
record LocalWrites(CoreContext context, HybridClock clock, PushScheduler pushScheduler) {

    /**
     * Writes in this order.
     *
     * @param updates receives what was applied, also if one of them is refused
     * @throws WriteRefusedException if a limit forbids one; those before it were applied
     * @throws io.fluxgossip.model.WriteConflictException if its condition does not hold; the same
     */
    void write(OpenTopic topic, List<PendingWrite> pending, List<Update> updates) {
        long before = topic.replica().watermark(topic.writer());
        try {
            for (PendingWrite one : pending) {
                topic.replica().check(one);
                updates.add(topic.replica().write(one, clock.next(context.wallMillis()), context.leaseMillis()));
            }
        } finally {
            if (!updates.isEmpty()) {
                pushScheduler.written(topic, before, updates.size());
                topic.changed(updates);
            }
        }
    }

    /** Writes up to the first entry that a limit forbids, and returns that refusal; null if all were written. */
    @Nullable
    WriteRefusedException writeUntilRefused(OpenTopic topic, List<PendingWrite> pending, List<Update> updates) {
        try {
            write(topic, pending, updates);
            return null;
        } catch (WriteRefusedException over) {
            return over;
        }
    }
}
