package io.fluxgossip.mvstore;

import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVStore;

/**
 * Finds evidence that the end of a store file is missing. MVStore takes that for a write that a crash has interrupted,
 * and opens an older state without notice.
 */
final class Truncation {

    /** MVStore writes whole blocks. The first two are copies of its header. */
    private static final int BLOCK_BYTES = 4_096;

    private Truncation() {}

    /**
     * Compares a file with its header, which names a version that was written completely.
     *
     * @param store the file, opened for reading only: opening it for writing would destroy the evidence
     * @throws IllegalStateException if something is missing
     */
    static void check(MVStore store) {
        long size = store.getFileStore().size();
        if (size % BLOCK_BYTES != 0) {
            throw new IllegalStateException("it ends within a block, after " + size + " bytes");
        }
        long written = DataUtils.readHexLong(store.getStoreHeader(), "version", 0);
        if (store.getCurrentVersion() < written) {
            throw new IllegalStateException("its header names version " + written + ", and its content ends at version "
                    + store.getCurrentVersion());
        }
    }
}
