package io.fluxgossip.protocol.event;

import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * A ring buffer of the last 1,024 events of a topic, from all senders, in the order in which they became deliverable on
 * this node. Subscribers follow it to learn which sender has a new event, without scanning all senders. A subscriber
 * that has fallen further behind has to scan them.
 *
 * <p>One thread at a time adds events, and any thread may read.
 */
public final class RecentEvents {

    private static final int CAPACITY = 1_024;

    private final AtomicReferenceArray<@Nullable Arrival> ring = new AtomicReferenceArray<>(CAPACITY);
    private volatile long count;

    /**
     * An event that can be delivered: each earlier event of its sender has arrived, or will never arrive.
     *
     * @param index the position among all arrivals of the topic, from 0
     * @param number the number of the event among those of its sender
     */
    public record Arrival(long index, Sender sender, long number) {}

    void add(Sender sender, long number) {
        long index = count;
        ring.set((int) (index % CAPACITY), new Arrival(index, sender, number));
        count = index + 1;
    }

    /** Returns the number of arrivals so far, which is the index of the next one. */
    public long count() {
        return count;
    }

    /** Returns the arrival with this index; null if it has been overwritten, or has not happened yet. */
    public @Nullable Arrival get(long index) {
        Arrival arrival = ring.get((int) (index % CAPACITY));
        return arrival != null && arrival.index() == index ? arrival : null;
    }
}
