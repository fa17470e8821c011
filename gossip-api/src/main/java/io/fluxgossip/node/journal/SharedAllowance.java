package io.fluxgossip.node.journal;

import java.util.function.IntSupplier;

/**
 * The size that the journals of all topics of a node may have together beyond their usual limit, so that a small
 * journal is rarely rewritten. Each topic has an equal share of one part. A busy topic borrows from the other. Belongs
 * to the loop.
 */
public final class SharedAllowance {

    private static final long DIVIDED_BYTES = 256 << 10;
    private static final long LENT_BYTES = 512 << 10;
    private static final long MIN_SHARE_BYTES = 4 << 10;

    static final long TOTAL_BYTES = DIVIDED_BYTES + LENT_BYTES;

    private final IntSupplier topicCount;
    private long borrowedBytes;

    /** @param topicCount returns the number of topics in the journal */
    public SharedAllowance(IntSupplier topicCount) {
        this.topicCount = topicCount;
    }

    long shareBytes() {
        return Math.max(MIN_SHARE_BYTES, DIVIDED_BYTES / Math.max(1, topicCount.getAsInt()));
    }

    /** @param bytes negative if bytes are returned */
    void borrow(long bytes) {
        borrowedBytes += bytes;
    }

    boolean isExceeded() {
        return borrowedBytes > LENT_BYTES;
    }
}
