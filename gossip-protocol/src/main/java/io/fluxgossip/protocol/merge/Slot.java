package io.fluxgossip.protocol.merge;

import io.fluxgossip.model.Bytes;

/**
 * The target of a write to a merging topic: a key of the application, or one element of the set under a key.
 *
 * <p>Each writer has an entry of its own for a slot, its <i>cell</i>. This class encodes and decodes the key of that
 * entry in the replica: the writer ID in 8 bytes, the length of {@code key}, {@code key}, and {@code element}.
 *
 * @param element the element of a set; empty for counters and registers
 */
record Slot(Bytes key, Bytes element) {

    /** Returns the key of a writer's cell for this slot. */
    Bytes cellKey(long writer) {
        return new Packer()
                .writeFixed64(writer)
                .writeWithLength(key)
                .writeRaw(element)
                .toBytes();
    }

    /**
     * Decodes the slot from the key of a cell.
     *
     * @throws RuntimeException if the bytes are not the key of a cell
     */
    static Slot fromCellKey(Bytes cellKey) {
        Unpacker in = new Unpacker(cellKey);
        in.readFixed64(); // Skips the writer ID.
        return new Slot(in.readWithLength(), in.readRemaining());
    }

    /** Decodes the writer ID from the key of a cell, without validating the rest of the key. */
    static long writerOf(Bytes cellKey) {
        return new Unpacker(cellKey).readFixed64();
    }
}
