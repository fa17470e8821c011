package io.fluxgossip.protocol.context;

import java.util.concurrent.atomic.AtomicLongArray;

/** The values of all {@link Counter}s. Written by the thread that runs the core, read from any thread. */
@SuppressWarnings("EnumOrdinal") // an array of longs, not a contract
public final class Counters {

    private final AtomicLongArray totals = new AtomicLongArray(Counter.values().length);

    void add(Counter counter, long amount) {
        int index = counter.ordinal();
        totals.setOpaque(index, totals.getPlain(index) + amount);
    }

    public long get(Counter counter) {
        return totals.getOpaque(counter.ordinal());
    }
}
