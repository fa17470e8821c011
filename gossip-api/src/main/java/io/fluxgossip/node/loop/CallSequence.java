package io.fluxgossip.node.loop;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * The calls of one topic or of one thread, which have to run in their order. A call may overtake a long queue of the
 * {@link SerialLoop} only if none of its two sequences has a call in it.
 */
public final class CallSequence {

    private final AtomicInteger queued = new AtomicInteger();
    private volatile boolean hasBegun;

    /** Allows calls to overtake. For a topic this is done when it is open, since its opening may be in the queue. */
    public void begin() {
        hasBegun = true;
    }

    public boolean hasBegun() {
        return hasBegun;
    }

    public boolean mayOvertake() {
        return hasBegun && queued.get() == 0;
    }

    void onQueued() {
        queued.incrementAndGet();
    }

    void onDequeued() {
        queued.decrementAndGet();
    }
}
