package io.fluxgossip.protocol;

import io.fluxgossip.model.WriteRefusedException;
import io.fluxgossip.protocol.broadcast.PushScheduler;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.HybridClock;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.ArrayList;
import java.util.List;

/** Applies the writes of this node: gives each its timestamp, stores it, and has it pushed. */
record LocalWrites(CoreContext context, HybridClock clock, PushScheduler pushScheduler) {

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
                updates.add(store(topic, pending.get(i)));
            }
        } finally {
            if (!updates.isEmpty()) {
                publish(topic, before, updates, topic.isOrdered());
            }
        }
    }

    /** Applies one write, without the lists that a batch needs, and returns its only update. */
    List<Update> write(OpenTopic topic, PendingWrite pending) {
        long before = topic.replica().watermark(topic.writer());
        List<Update> update = List.of(store(topic, pending));
        publish(topic, before, update, topic.isOrdered());
        return update;
    }

    /** Applies unconditional writes to different keys, all or none, and returns the last update. */
    Update writeStep(OpenTopic topic, List<PendingWrite> pending) {
        topic.fullTopicPolicy().checkStep(pending);
        long before = topic.replica().watermark(topic.writer());
        List<Update> updates = new ArrayList<>(pending.size());
        topic.replica().runAsStep(() -> pending.forEach(write -> updates.add(storeUnchecked(topic, write))));
        publish(topic, before, updates, /* isStep= */ true);
        return updates.getLast();
    }

    private Update store(OpenTopic topic, PendingWrite write) {
        topic.fullTopicPolicy().checkWrite(write);
        return storeUnchecked(topic, write);
    }

    private Update storeUnchecked(OpenTopic topic, PendingWrite write) {
        Update update = topic.replica().write(write, clock.next(context.wallMillis()), context.leaseMillis());
        if (write.purpose() != PendingWrite.Purpose.CLEANUP) {
            topic.lastWrites().onLocalWrite(update);
        }
        return update;
    }

    private void publish(OpenTopic topic, long oldWatermark, List<Update> updates, boolean isStep) {
        topic.replica().onWritten(updates, isStep);
        pushScheduler.onLocalWrite(topic, oldWatermark, updates.size());
        topic.commit(updates);
    }
}
