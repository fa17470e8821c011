package io.fluxgossip.node.topic;

import io.fluxgossip.Ack;
import io.fluxgossip.GossipMeter;
import io.fluxgossip.model.Entry;
import io.fluxgossip.node.loop.Loop;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Records two timers of a topic: how long writes of other nodes take to arrive here ({@link GossipMeter#PROPAGATION}),
 * and how long writes of this node take until all members hold them ({@link GossipMeter#HELD}). {@link KeyedTopic}
 * passes it each applied entry.
 */
public final class PropagationTimers {

    /** Minimum time between two measured local writes. They are sampled, since each costs a question to all members. */
    private static final long SAMPLE_INTERVAL_MILLIS = 10_000;

    /** A sampled write that is not held by all members within this time is not recorded. */
    private static final Duration SAMPLE_TIMEOUT = Duration.ofSeconds(30);

    private final Loop loop;
    private final WriteReceipts receipts;
    private final Timer arrivalTimer;
    private final Timer heldByAllTimer;
    private long lastSampleMillis;

    /**
     * Creates the instance for a topic; returns null if the node has no meter registry.
     *
     * @param timers returns the topic's timer for a meter, or null without a registry
     */
    public static @Nullable PropagationTimers create(
            Loop loop, WriteReceipts receipts, Function<GossipMeter, @Nullable Timer> timers) {
        Timer arrivalTimer = timers.apply(GossipMeter.PROPAGATION);
        Timer heldByAllTimer = timers.apply(GossipMeter.HELD);
        return arrivalTimer == null || heldByAllTimer == null
                ? null
                : new PropagationTimers(loop, receipts, arrivalTimer, heldByAllTimer);
    }

    private PropagationTimers(Loop loop, WriteReceipts receipts, Timer arrivalTimer, Timer heldByAllTimer) {
        this.loop = loop;
        this.receipts = receipts;
        this.arrivalTimer = arrivalTimer;
        this.heldByAllTimer = heldByAllTimer;
    }

    /** Records the age of another node's entry, or samples a local one. Samples without other members are dropped. */
    void onApplied(Entry entry) {
        assert loop.isWithin();
        boolean isLocalWrite = entry.origin().life().equals(loop.id());
        if (!isLocalWrite) {
            arrivalTimer.record(Math.max(0, loop.clockMillis() - entry.writtenMillis()), TimeUnit.MILLISECONDS);
        } else if (loop.now() - lastSampleMillis >= SAMPLE_INTERVAL_MILLIS) {
            lastSampleMillis = loop.now();
            receipts.whenHeldBy(entry.version(), Ack.all(), SAMPLE_TIMEOUT)
                    .filter(held -> held.by().size() > 1)
                    .subscribe(held -> heldByAllTimer.record(held.took()), notHeld -> {});
        }
    }
}
