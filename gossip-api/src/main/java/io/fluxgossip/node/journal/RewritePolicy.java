package io.fluxgossip.node.journal;

import io.fluxgossip.protocol.store.Replica;
import java.util.function.IntSupplier;

/** Decides when the journal of a topic is so much larger than a copy of its entries that it is rewritten. */
final class RewritePolicy {

    /** During a rewrite the journal holds one more copy, so it stays below three. */
    private static final double REWRITE_RATIO = 1.5;

    /** Size that all topics together may have in addition, so that a small journal is rarely rewritten. */
    private static final long SHARED_ALLOWANCE_BYTES = 768 << 10;

    private static final long MIN_ALLOWANCE_BYTES = 4 << 10;

    // Usual bytes in a record, besides keys and values.
    private static final int ENTRY_BYTES = 16;
    private static final int ORIGIN_BYTES = 64;

    private final Replica replica;
    private final IntSupplier topicCount;

    /** The real size of the last whole copy, and the estimate at that time. */
    private long measuredBytes = 1;

    private long estimatedBytes = 1;

    RewritePolicy(Replica replica, IntSupplier topicCount) {
        this.replica = replica;
        this.topicCount = topicCount;
    }

    void onCopyStored(long bytes) {
        measuredBytes = bytes;
        estimatedBytes = estimate();
    }

    private long estimate() {
        return 1
                + replica.bytes()
                + (long) ENTRY_BYTES * replica.entryCount()
                + (long) ORIGIN_BYTES * replica.histories().size();
    }

    /** Returns the size that a copy would have now. The estimate only corrects the last real size. */
    private long copyBytes() {
        long now = estimate();
        return now >= estimatedBytes
                ? measuredBytes + now - estimatedBytes
                : (long) ((double) measuredBytes * now / estimatedBytes);
    }

    private long allowance() {
        return Math.max(MIN_ALLOWANCE_BYTES, SHARED_ALLOWANCE_BYTES / Math.max(1, topicCount.getAsInt()));
    }

    boolean isDue(long journalBytes) {
        return journalBytes > REWRITE_RATIO * copyBytes() + allowance();
    }

    /** Returns whether so much has been appended during a rewrite that writes have to be slowed down. */
    boolean isOutrunBy(long appendedBytes) {
        return appendedBytes > 2 * copyBytes() + SHARED_ALLOWANCE_BYTES;
    }
}
