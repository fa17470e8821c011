package io.fluxgossip.protocol.merge;

import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.context.Update;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Garbage collection for a merging topic. Each writer has an entry of its own for a key, a <i>cell</i>, so without
 * cleanup the number of entries would grow with every node that has ever written. {@link MergedTopic} reports changes
 * of cells, and collects the writes that remove unneeded ones.
 */
interface CellCleanup {

    /** Number of cells that a cleanup pass handles in one batch. The rest is left to the next pass. */
    int BATCH_SIZE = 256;

    long NEVER = Long.MAX_VALUE;

    /**
     * Called after a cell has changed in the {@link MergedStore}.
     *
     * @param entry the new state of the cell; it has no value if the cell was deleted or has expired
     * @param before the cells of the key before the changes that this one is part of
     */
    void onCellChanged(Slot slot, Entry entry, Cells before);

    /** Called before {@link #onCellChanged} with each update that removes the value of a cell. */
    default void onValueRemoved(Update update, @Nullable NodeId deleter) {}

    /** Gives up what only the {@link MergedStore} has kept of cells that have ended. */
    default void releaseKeptCells() {}

    /** Runs one cleanup pass, and returns the writes that this node has to apply. */
    List<PendingWrite> collectWrites();

    /** Returns when a pass has work if neither cells nor members change until then; {@link #NEVER} if none will. */
    long nextDueMillis();
}
