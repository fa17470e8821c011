package io.fluxgossip.node.stream;

import io.fluxgossip.protocol.context.KeyChange;

/** A change in one or more {@link ChangeLog}s. Its memory counts once, for as long as any of them contains it. */
public final class LoggedChange<K, V> {

    /**
     * Heap of the objects of a change and of the entry that it has replaced, with a lease, but without key and value.
     */
    private static final int OVERHEAD_BYTES = 304;

    /** What each log adds. It exceeds the size of a slot, which also bounds the work of one reduction. */
    private static final int BYTES_PER_LOG = 32;

    private final KeyChange<K, V> change;
    private final int bytes;

    /** Used within the loop. */
    private int logCount;

    public LoggedChange(KeyChange<K, V> change) {
        this.change = change;
        this.bytes = OVERHEAD_BYTES + change.retainedBytes();
    }

    KeyChange<K, V> change() {
        return change;
    }

    /** Returns the bytes that this change takes if only one log contains it. */
    long bytes() {
        return (long) bytes + BYTES_PER_LOG;
    }

    void onAddedToLog(LogBudget budget) {
        logCount++;
        budget.charge(logCount == 1 ? bytes() : BYTES_PER_LOG);
    }

    void onRemovedFromLog(LogBudget budget) {
        budget.refund(logCount == 1 ? bytes() : BYTES_PER_LOG);
        logCount--;
    }
}
