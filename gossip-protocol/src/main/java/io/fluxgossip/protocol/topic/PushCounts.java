package io.fluxgossip.protocol.topic;

import java.util.concurrent.atomic.AtomicLong;

/** Counts the received pushes of one topic. Written by the thread that runs the core, read from any thread. */
public final class PushCounts {

    private final AtomicLong received = new AtomicLong();
    private final AtomicLong duplicates = new AtomicLong();

    public void add(boolean duplicate) {
        received.setOpaque(received.getPlain() + 1);
        if (duplicate) {
            duplicates.setOpaque(duplicates.getPlain() + 1);
        }
    }

    /** Returns the share of received pushes that contained nothing new, from 0 to 1; 0 before the first push. */
    public double duplicateShare() {
        long duplicateCount = duplicates.getOpaque();
        long total = received.getOpaque();
        return total == 0 ? 0 : Math.min(1, (double) duplicateCount / total);
    }
}
