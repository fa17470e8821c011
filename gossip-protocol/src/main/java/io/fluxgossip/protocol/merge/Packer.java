package io.fluxgossip.protocol.merge;

import io.fluxgossip.model.Bytes;
import java.io.ByteArrayOutputStream;
import java.util.List;

/**
 * Encodes numbers and byte strings in a compact binary format that {@link Unpacker} reads. It is used for the keys and
 * values of merging topics, and for the values of events. The format has no tags: fields are read in the order in which
 * they were written.
 */
public final class Packer {

    /** The seven bits of a varint's byte that carry data. */
    private static final int DATA_BITS = 0x7F;

    /** The bit of a varint's byte that is set if another byte follows. */
    private static final int CONTINUATION_BIT = 0x80;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    /** Writes a varint (LEB128): seven bits per byte, the lowest first. Small non-negative numbers are short. */
    Packer writeVarint(long value) {
        long remaining = value;
        for (; (remaining & ~DATA_BITS) != 0; remaining >>>= Byte.SIZE - 1) {
            out.write((int) (remaining & DATA_BITS) | CONTINUATION_BIT);
        }
        out.write((int) remaining);
        return this;
    }

    /** Writes a varint in zigzag encoding, in which numbers near 0 are short whatever their sign. */
    Packer writeSignedVarint(long value) {
        return writeVarint((value << 1) ^ (value >> (Long.SIZE - 1)));
    }

    /** Writes eight bytes, the highest first. This suits hashes, which a varint would make longer. */
    Packer writeFixed64(long value) {
        for (int shift = Long.SIZE - Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
            out.write((int) (value >>> shift));
        }
        return this;
    }

    /** Encodes a list as its items, each prefixed with its length. {@link Unpacker#unpackList} decodes it. */
    public static Bytes packList(List<Bytes> items) {
        Packer out = new Packer();
        items.forEach(out::writeWithLength);
        return out.toBytes();
    }

    /** Writes the number of bytes as a varint, and then the bytes. */
    public Packer writeWithLength(Bytes bytes) {
        return writeVarint(bytes.size()).writeRaw(bytes);
    }

    /** Writes bytes without their length. This must be the last field, since the reader takes all that remains. */
    public Packer writeRaw(Bytes bytes) {
        out.writeBytes(bytes.toArray());
        return this;
    }

    /** Returns all bytes written so far. */
    public Bytes toBytes() {
        return Bytes.wrap(out.toByteArray());
    }
}
