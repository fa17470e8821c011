package io.fluxgossip.protocol.merge;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of one key of a merging topic: the <i>cells</i> of all writers, each of which holds one writer's
 * contribution, and the rule that merges them into one value. Implementations are immutable.
 */
interface Cells {

    /**
     * Returns a copy in which {@code entry} replaces the cell of its writer.
     *
     * @param entry the new state of the cell; an entry without a value removes the cell
     * @throws RuntimeException if the value cannot be decoded as a cell
     */
    Cells with(Slot slot, Entry entry);

    /** Returns a copy without a cell, and without what {@link #with} keeps of a cell that is removed. */
    Cells without(Slot slot, Entry cell);

    /** Whether there is no cell at all, not even one that readers do not see. */
    boolean isEmpty();

    /** Whether readers see a value. */
    boolean isShown();

    /** Whether readers see a value, and the same one as in another state of this key. */
    boolean showsSameValueAs(Cells other);

    /** Returns the value that readers see, encoded for their codec; null if there is none. */
    @Nullable
    Bytes mergedValue();

    /**
     * Returns the cells of a slot that other cells have made redundant, and that each node may expire locally, without
     * writing a delete.
     */
    List<Entry> redundantCells(Slot slot);

    /**
     * Whether a received cell would make a held cell of another writer unnecessary.
     *
     * @throws RuntimeException if the value cannot be decoded as a cell
     */
    boolean isAnyReplacedBy(Slot slot, Entry entry);
}
