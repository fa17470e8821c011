package io.fluxgossip.node.topic;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The age of the oldest change of a topic that the required members have not confirmed. Any thread may use it.
 *
 * <p>Invariant: the members hold every change that this node applied more than {@link #millis} ago.
 */
final class Lag {

    private static final long NONE = Long.MAX_VALUE;

    private final LongSupplier clock;
    private final AtomicLong sinceMillis = new AtomicLong(NONE);

    /** The time of the first change after the last {@link #pin}. */
    private final AtomicLong afterPinMillis = new AtomicLong(NONE);

    Lag(LongSupplier clock) {
        this.clock = clock;
    }

    void changed() {
        if (afterPinMillis.get() == NONE) {
            afterPinMillis.compareAndSet(NONE, clock.getAsLong());
        }
    }

    /** Members are about to be asked for all changes until now. */
    void pin() {
        sinceMillis.accumulateAndGet(Math.min(clock.getAsLong(), afterPinMillis.get()), Math::min);
        afterPinMillis.set(NONE);
    }

    /** The members have confirmed the changes before the last {@link #pin}. */
    void confirmed() {
        sinceMillis.set(NONE);
    }

    long millis() {
        return Math.max(0, clock.getAsLong() - Math.min(afterPinMillis.get(), sinceMillis.get()));
    }
}
