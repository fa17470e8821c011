package io.fluxgossip.protocol.merge;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.internal.Hashing;

/** The kinds of merging topics, which combine concurrent writes to a key instead of keeping the latest one. */
public enum MergeKind {
    /** The value is the sum of what all nodes have added. */
    COUNTER,
    /** Concurrent values are all kept, as siblings, until a node that has seen them writes a new value. */
    REGISTER,
    /** Elements are added and removed one by one. If an addition and a removal are concurrent, the addition wins. */
    SET;

    /** Returns the state of a key that has not been written. */
    Cells emptyCells() {
        return switch (this) {
            case COUNTER -> CounterCells.EMPTY;
            case REGISTER -> RegisterCells.EMPTY;
            case SET -> SetCells.EMPTY;
        };
    }

    /** Decodes the key of a cell; throws a {@link RuntimeException} if it belongs to another kind of topic. */
    Slot slotOf(Entry cell) {
        Slot slot = Slot.fromCellKey(cell.key());
        if (this != SET && slot.element().size() > 0) {
            throw new IllegalArgumentException("only a set has elements");
        }
        return slot;
    }

    /** Whether an entry is certainly a cell: its key begins with the ID that its writer has in a merging topic. */
    public static boolean isCell(Entry entry) {
        Bytes key = entry.key();
        if (key.size() <= Long.BYTES || key.at(Long.BYTES) >= key.size() - Long.BYTES) {
            return false; // The ID is followed by a length that fits into the key.
        }
        long writer = 0;
        for (int i = 0; i < Long.BYTES; i++) {
            writer = writer << Byte.SIZE | Byte.toUnsignedInt(key.at(i));
        }
        long ownId = Hashing.hash(entry.origin());
        return writer == ownId || writer == Hashing.mix(ownId);
    }
}
