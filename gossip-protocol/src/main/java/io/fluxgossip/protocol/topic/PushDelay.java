package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.RttEstimator;
import io.fluxgossip.protocol.store.Replica;

/**
 * Estimates how long the pushes of one topic take. A write that is younger than that is left to its push, since
 * requesting it would transfer it twice.
 */
public final class PushDelay {

    private final CoreContext context;
    private final Replica replica;

    /** Estimates how long a push arrives after its announcement. */
    private final RttEstimator afterAnnouncement;

    PushDelay(CoreContext context, Replica replica) {
        this.context = context;
        this.replica = replica;
        this.afterAnnouncement =
                new RttEstimator(context.config().announceAfter().toMillis());
    }

    /** Sets the shortest time to wait for a push. */
    public void setMinWait(long millis) {
        afterAnnouncement.setMinimum(millis);
    }

    /** Sets the shortest time to wait for a push back to its default. */
    public void resetMinWait() {
        setMinWait(context.config().announceAfter().toMillis());
    }

    /** Records the time from an announcement until its push has arrived. */
    public void addSample(long millis) {
        afterAnnouncement.addSample(millis);
    }

    /** Returns the time after an announcement at which its push is overdue. */
    public long timeoutMillis() {
        return afterAnnouncement.timeoutMillis();
    }

    /**
     * Returns the age at which a push has either arrived or is lost: the delay of its announcement plus the timeout.
     */
    public long maxMillis() {
        return context.config().announceAfter().toMillis() + timeoutMillis();
    }

    /**
     * Returns whether a write is younger than {@link #maxMillis}. If the clocks of writer and reader differ, the write
     * is requested earlier or later than necessary.
     */
    public boolean isRecent(long timestamp) {
        return context.wallMillis() - (timestamp >> Version.COUNTER_BITS) < maxMillis();
    }

    /**
     * Returns the origins in which a peer is behind, except those whose last write is so recent that its push to the
     * peer may be in flight.
     */
    public Digest withoutRecent(Digest lacking) {
        return lacking.where((origin, peerWatermark) -> !isRecent(replica.watermark(origin)));
    }
}
