package io.fluxgossip.node.stream;

import io.fluxgossip.protocol.context.KeyChange;

/** A change in one or more {@link ChangeLog}s. Its memory counts once, for as long as any of them contains it. */
public final class LoggedChange<K, V> {

    /**
     * Heap of a change, of the entry that it has replaced without key and value, and of what subscribers note of it.
     */
    private static final int OVERHEAD_BYTES = 480;

    /** Bytes that each log adds. It exceeds the size of a slot, which also bounds the work of one reduction. */
    private static final int BYTES_PER_LOG = 32;

    private final KeyChange<K, V> change;
    private final int bytes;

    /** Used within the loop. */
    private int logCount;

    /** The {@linkplain LogBudget#clock clock} of the budget when the change was logged. */
    private long loggedAt;

    public LoggedChange(KeyChange<K, V> change) {
        this.change = change;
        this.bytes = OVERHEAD_BYTES + change.retainedBytes();
    }

    KeyChange<K, V> change() {
        return change;
    }

    long loggedAt() {
        return loggedAt;
    }

    /** Returns the bytes that this change takes if only one log contains it. */
    long bytes() {
        return (long) bytes + BYTES_PER_LOG;
    }

    void onAddedToLog(LogBudget budget) {
        logCount++;
        loggedAt = budget.clock();
        budget.charge(logCount == 1 ? bytes() : BYTES_PER_LOG);
    }

    void onRemovedFromLog(LogBudget budget) {
        budget.refund(logCount == 1 ? bytes() : BYTES_PER_LOG);
        logCount--;
    }
}
