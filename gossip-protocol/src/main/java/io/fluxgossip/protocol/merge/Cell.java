package io.fluxgossip.protocol.merge;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * A decoded <i>cell</i> of a merging topic: the entry that holds one writer's contribution to one key or set element
 * ({@link Slot}). Only that writer puts values into the cell, so writes of different nodes never supersede each other.
 */
interface Cell {

    Comparator<Cell> BY_WRITER = Comparator.comparingLong(cell -> cell.dot().writer());

    /** Returns the entry of the replica from which this cell was decoded. */
    Entry entry();

    /** Returns the writer and the sequence number of the write that produced this cell. */
    Dot dot();

    default boolean isWrittenBy(long writer) {
        return dot().writer() == writer;
    }

    /**
     * Returns a copy of {@code cells}, sorted by writer, in which {@code entry} replaces the cell of its writer. If the
     * entry has no value, that cell is removed.
     *
     * @param decoder creates a cell from an entry and its value
     */
    static <C extends Cell> List<C> withEntry(List<C> cells, Entry entry, BiFunction<Entry, Bytes, C> decoder) {
        long writer = Slot.writerOf(entry.key());
        List<C> updated = new ArrayList<>(cells);
        updated.removeIf(cell -> cell.isWrittenBy(writer));
        if (entry.value() != null) {
            updated.add(decoder.apply(entry, entry.value()));
            updated.sort(BY_WRITER);
        }
        return updated;
    }

    static <C extends Cell> Optional<C> findByWriter(long writer, List<C> cells) {
        return cells.stream().filter(cell -> cell.isWrittenBy(writer)).findFirst();
    }
}
