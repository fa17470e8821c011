package io.fluxgossip.node.journal;

import io.fluxgossip.protocol.store.JournalCursor;
import org.jspecify.annotations.Nullable;

/**
 * The generations of one topic in the journal, and the progress of the copy that replaces them.
 *
 * <p>Superseded entries make the journal grow, until the {@link RewritePolicy} calls for a <i>rewrite</i>. A second
 * cursor then copies all entries under the next <i>generation</i> number, alternating with pieces of changes, which get
 * the number after that. So no caller relies on an unfinished copy, and the storage may delete it. A key that is
 * written meanwhile can escape the copy, so the older generations are deleted only after the next batch of changes.
 */
final class Generations {

    /** The records with one number. */
    static final class Generation {
        final long number;
        private long bytes;
        private boolean hasWholeBatch;

        Generation(long number) {
            this.number = number;
        }

        void onStored(int recordBytes, boolean endsBatch) {
            bytes += recordBytes;
            hasWholeBatch |= endsBatch;
        }

        long bytes() {
            return bytes;
        }

        /** Returns whether a batch has ended in it. Until then the storage may delete it after a failure. */
        boolean hasWholeBatch() {
            return hasWholeBatch;
        }
    }

    /** The progress of a copy of all entries, which replaces the older generations when it is complete. */
    sealed interface Copy {

        /** The stored generations contain the whole topic, and only changes are added. */
        record None() implements Copy {}

        /** The cursor of changes is new, after an opening or a failure, so its first batch is the copy. */
        record InFirstBatch() implements Copy {}

        /** A second cursor copies the entries into the generation before that of the changes. */
        record Rewriting(Generation generation, JournalCursor cursor) implements Copy {}

        /** That cursor has ended. The next batch of changes adds the keys that have escaped it. */
        record Rewritten(Generation generation) implements Copy {}
    }

    private Generation changes = new Generation(0);
    private Copy copy = new Copy.InFirstBatch();

    /** The size of the generations other than those of the changes and of a rewrite. */
    private long otherBytes;

    /** Returns the generation that receives the changes. */
    Generation changes() {
        return changes;
    }

    Copy copy() {
        return copy;
    }

    boolean isCopying() {
        return !(copy instanceof Copy.None);
    }

    boolean hasOlder() {
        return otherBytes > 0;
    }

    /** Returns whether the records of a generation repeat what older ones hold. */
    boolean isCopy(Generation generation) {
        return !generation.equals(changes) || (copy instanceof Copy.InFirstBatch && hasOlder());
    }

    long bytes() {
        Generation rewrite = ofRewrite();
        return otherBytes + changes.bytes + (rewrite == null ? 0 : rewrite.bytes);
    }

    @Nullable
    Generation ofRewrite() {
        if (copy instanceof Copy.Rewriting rewriting) {
            return rewriting.generation;
        }
        return copy instanceof Copy.Rewritten rewritten ? rewritten.generation : null;
    }

    /** Returns the generation of the copy that the end of the current batch completes; null if there is none. */
    @Nullable
    Generation completedByBatch() {
        if (copy instanceof Copy.Rewritten rewritten) {
            return rewritten.generation;
        }
        return copy instanceof Copy.InFirstBatch ? changes : null;
    }

    /** Adds further changes to a journal that holds the whole topic. */
    void continueIn(long number, long storedBytes) {
        changes = new Generation(number);
        changes.bytes = storedBytes;
        copy = new Copy.None();
    }

    /** Begins a generation whose first batch holds the whole topic. */
    void startAfter(long number, long storedBytes) {
        changes = new Generation(number + 1);
        copy = new Copy.InFirstBatch();
        otherBytes = storedBytes;
    }

    /** Begins such a generation after the present ones. */
    void startOver() {
        startAfter(changes.number, bytes());
    }

    void beginRewrite(JournalCursor cursor) {
        otherBytes = bytes();
        copy = new Copy.Rewriting(new Generation(changes.number + 1), cursor);
        changes = new Generation(changes.number + 2);
    }

    void onRewritten(Generation generation) {
        copy = new Copy.Rewritten(generation);
    }

    /** Ends a copy that is complete or has failed. */
    void endCopy() {
        copy = new Copy.None();
    }

    void onDeletingBefore(Generation complete) {
        otherBytes = complete.equals(changes) ? 0 : complete.bytes;
    }
}
