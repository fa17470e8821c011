package io.fluxgossip.benchmarks.edge;

import java.util.concurrent.atomic.AtomicLong;

/** Counts received updates, on the thread that receives them. */
final class Arrivals {

    private final AtomicLong received = new AtomicLong();
    private long sent;

    /** Adds updates that are about to be sent, and returns the count at which all of them have arrived. */
    long next(int more) {
        sent += more;
        return sent;
    }

    void count(int more) {
        received.setRelease(received.getPlain() + more);
    }

    boolean have(long awaited) {
        return received.get() >= awaited;
    }
}
