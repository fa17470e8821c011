package io.fluxgossip.node.journal;

import io.fluxgossip.node.journal.Generations.Generation;
import io.fluxgossip.node.journal.JournalHealth.Fault;
import io.fluxgossip.protocol.store.JournalCursor;

/** Begins the rewrites of one topic when they are due, and ends them. See {@link Generations}. */
final class Rewrites {

    private final Generations generations;
    private final JournalHealth health;
    private final RewritePolicy policy;
    private final RecordDates dates;
    private final OldRecords oldRecords;
    private final WatchedJournal journal;

    /** The time at which a failed rewrite is repeated. */
    private long retryMillis;

    Rewrites(
            Generations generations,
            JournalHealth health,
            RewritePolicy policy,
            RecordDates dates,
            OldRecords oldRecords,
            WatchedJournal journal) {
        this.generations = generations;
        this.health = health;
        this.policy = policy;
        this.dates = dates;
        this.oldRecords = oldRecords;
        this.journal = journal;
    }

    /** Compares the journal with the size of a copy, for {@link #isDue}. */
    void measure(long nowMillis) {
        if (generations.isCopying() || !health.mayDelete() || health.has(Fault.NOT_DELETED)) {
            policy.returnLoan();
        } else if (health.has(Fault.FULL)) {
            policy.onFull(generations.bytes(), journal.roomForACopy());
        } else {
            policy.onAppended(generations.bytes(), nowMillis);
        }
    }

    long copyBytes() {
        return policy.copyBytes();
    }

    boolean isDue(long nowMillis) {
        return health.has(Fault.NOT_COPIED)
                ? !generations.isCopying() && nowMillis >= retryMillis
                : policy.isDue(nowMillis) || (!generations.isCopying() && dates.areTooEarly());
    }

    void begin(JournalCursor fromStart) {
        policy.returnLoan();
        dates.onRewriteBegun();
        generations.beginRewrite(fromStart);
    }

    /**
     * Returns how many pieces of a copy follow each piece of changes. On a tight disk the copy gets two, so that fewer
     * changes are stored before it frees the old records.
     */
    int piecesPerTurn() {
        return journal.roomForACopy() == Long.MAX_VALUE ? 1 : 2;
    }

    /** Returns whether so much has been appended during a rewrite that writes have to be slowed down. */
    boolean isOutrun() {
        Generation rewrite = generations.ofRewrite();
        return rewrite != null
                && policy.isOutrunBy(rewrite.bytes() + generations.changes().bytes());
    }

    /** If this batch has completed a copy, deletes the generations before that. */
    void onBatchStored() {
        Generation complete = generations.completedByBatch();
        if (complete == null) {
            return;
        }
        Generation changes = generations.changes();
        policy.onCopyStored(complete.bytes(), complete.equals(changes) ? 0 : changes.bytes());
        generations.endCopy();
        health.end(Fault.NOT_COPIED);
        if (health.mayDelete()) {
            generations.onDeletingBefore(complete);
            oldRecords.deleteBefore(complete.number);
        }
    }

    void onFailed(Throwable cause, long nowMillis) {
        generations.endCopy();
        retryMillis = nowMillis + JournalWriter.RETRY_MILLIS;
        health.onNotCopied(cause);
    }

    void close() {
        policy.returnLoan();
        oldRecords.close();
    }
}
