package io.fluxgossip.protocol.table;

/**
 * A node of the binary tree in a {@link TableSnapshot}: all entries whose hashes begin with the bits on the path to
 * it. The number of these bits is its <i>depth</i>.
 */
sealed interface EntryTree permits EntryPage, EntryBucket, EntryTree.Branch {

    /** Returns the entries whose hash has this bit, 0 or 1, after the bits that they have in common. */
    EntryTree half(int depth, int bit);

    /** Returns the same entries as a branch or a bucket, which keep them in the order of their hashes. */
    default EntryTree sorted() {
        return this;
    }

    /** Returns the bit of a hash that selects the half at this depth. */
    static int bitOf(int hash, int depth) {
        return (hash << depth) >>> (Integer.SIZE - 1);
    }

    /** A node that consists of its two halves. */
    record Branch(EntryTree zero, EntryTree one) implements EntryTree {

        @Override
        public EntryTree half(int depth, int bit) {
            return bit == 0 ? zero : one;
        }
    }
}
