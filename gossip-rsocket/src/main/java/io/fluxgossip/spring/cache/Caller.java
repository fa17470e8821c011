package io.fluxgossip.spring.cache;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Where and when an annotated method was called. In {@code clear().then(save())} both are called before either runs, so
 * the eviction seems to overlap the update. It does not if it ends before the update is subscribed to.
 */
final class Caller {

    private static final AtomicLong TICKS = new AtomicLong();

    private final long thread = Thread.currentThread().threadId();
    private final long calledTick = tick();

    /** When the result of a reactive method was first subscribed to; 0 before that, and for other methods. */
    private final AtomicLong subscribedTick = new AtomicLong();

    /** Returns a number that is larger than all earlier ones. */
    static long tick() {
        return TICKS.incrementAndGet();
    }

    void onSubscribed() {
        subscribedTick.compareAndSet(0, tick());
    }

    /**
     * Returns whether an eviction is part of this call, or precedes it in one pipeline. A method may compute its value
     * when it is called, so the evictions of later calls and other threads are not known to precede it.
     */
    boolean follows(Caller evicting, long evictedTick) {
        return equals(evicting)
                || (evicting.thread == thread
                        && evicting.calledTick < calledTick
                        && evictedTick < subscribedTick.get());
    }
}
