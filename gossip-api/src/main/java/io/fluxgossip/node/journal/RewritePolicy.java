package io.fluxgossip.node.journal;

import io.fluxgossip.protocol.store.Replica;

/** Decides when the journal of a topic is so much larger than a copy of its entries that it is rewritten. */
final class RewritePolicy {

    /** During a rewrite the journal holds one more copy, so it stays below three. */
    private static final double REWRITE_RATIO = 1.5;

    /**
     * Time after which a topic is rewritten to return what it has borrowed, so that one that has become idle does too.
     */
    private static final long LOAN_MILLIS = 60_000;

    // Usual bytes in a record, besides keys and values.
    private static final int ENTRY_BYTES = 16;
    private static final int ORIGIN_BYTES = 64;

    /** On a full disk, a rewrite is worth its time if it frees this part of the journal, and so many bytes. */
    private static final int MIN_FREED_DIVISOR = 16;

    private static final int MIN_FREED_BYTES = 4 << 10;

    private final Replica replica;
    private final SharedAllowance allowance;

    /** The real size of the last whole copy, and the estimate at that time. */
    private long measuredBytes = 1;

    private long estimatedBytes = 1;
    private long borrowedBytes;
    private long borrowedSinceMillis;

    /** Whether the disk is full, and a rewrite would free some of it. */
    private boolean isSpaceNeeded;

    RewritePolicy(Replica replica, SharedAllowance allowance) {
        this.replica = replica;
        this.allowance = allowance;
    }

    /**
     * Records the size of a copy. Keys that were written meanwhile may be missing in it, and stand among the changes
     * once or several times. So the topic has at least the size of the copy, and at most that of both.
     */
    void onCopyStored(long copiedBytes, long changeBytes) {
        estimatedBytes = estimate();
        measuredBytes = Math.max(copiedBytes, Math.min(estimatedBytes, copiedBytes + changeBytes));
    }

    private long estimate() {
        return 1
                + replica.bytes()
                + (long) ENTRY_BYTES * replica.entryCount()
                + (long) ORIGIN_BYTES * replica.histories().size();
    }

    /** Returns the size that a copy would have now. The estimate only corrects the last real size. */
    long copyBytes() {
        long now = estimate();
        return now >= estimatedBytes
                ? measuredBytes + now - estimatedBytes
                : (long) ((double) measuredBytes * now / estimatedBytes);
    }

    /** Borrows what a journal of this size has beyond its limit. */
    void onAppended(long journalBytes, long nowMillis) {
        if (borrowedBytes == 0) {
            borrowedSinceMillis = nowMillis;
        }
        returnLoan();
        long excessBytes = journalBytes - (long) (REWRITE_RATIO * copyBytes());
        borrowedBytes = Math.max(0, excessBytes - allowance.shareBytes());
        allowance.borrow(borrowedBytes);
    }

    /** Measures a journal on a full disk, where a rewrite begins sooner, but only if it fits. */
    void onFull(long journalBytes, long roomBytes) {
        returnLoan();
        if (copyBytes() > journalBytes) {
            onCopyStored(journalBytes, 0); // The journal holds the topic, so no copy is larger.
        }
        long freedBytes = journalBytes - copyBytes();
        isSpaceNeeded =
                freedBytes > Math.max(MIN_FREED_BYTES, journalBytes / MIN_FREED_DIVISOR) && copyBytes() <= roomBytes;
    }

    void returnLoan() {
        allowance.borrow(-borrowedBytes);
        borrowedBytes = 0;
        isSpaceNeeded = false;
    }

    boolean isDue(long nowMillis) {
        return isSpaceNeeded
                || (borrowedBytes > 0 && (allowance.isExceeded() || nowMillis - borrowedSinceMillis >= LOAN_MILLIS));
    }

    /** Returns whether so much has been appended during a rewrite that writes have to be slowed down. */
    boolean isOutrunBy(long appendedBytes) {
        return appendedBytes > 2 * copyBytes() + SharedAllowance.TOTAL_BYTES;
    }
}
