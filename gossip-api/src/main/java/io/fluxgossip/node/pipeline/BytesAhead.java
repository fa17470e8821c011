package io.fluxgossip.node.pipeline;

import io.fluxgossip.protocol.store.HeapBudget;
import java.util.concurrent.atomic.AtomicLong;

/** The heap of the batches that all {@link BatchWriter}s of a node have submitted ahead. Safe for any thread. */
final class BytesAhead {

    /** Limit on these batches, since the entries that are being fetched may need the whole budget. */
    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 4;

    private final HeapBudget budget;
    private final AtomicLong bytes = new AtomicLong();

    BytesAhead(HeapBudget budget) {
        this.budget = budget;
    }

    boolean hasRoom() {
        return bytes.get() < Math.min(MAX_BYTES, budget.maxBytes() - budget.usedBytes());
    }

    void add(long change) {
        bytes.addAndGet(change);
    }
}
