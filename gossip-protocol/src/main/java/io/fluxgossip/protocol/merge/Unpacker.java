package io.fluxgossip.protocol.merge;

import io.fluxgossip.model.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Decodes the numbers and byte strings that a {@link Packer} has written, in the same order. A truncated number causes
 * a {@link java.nio.BufferUnderflowException}.
 */
public final class Unpacker {

    /** The seven bits of a varint's byte that carry data. */
    private static final int DATA_BITS = 0x7F;

    private final ByteBuffer in;

    public Unpacker(Bytes bytes) {
        in = bytes.asByteBuffer();
    }

    /** Decodes a list that {@link Packer#packList} has encoded. */
    public static List<Bytes> unpackList(Bytes packed) {
        Unpacker in = new Unpacker(packed);
        List<Bytes> items = new ArrayList<>();
        while (!in.isAtEnd()) {
            items.add(in.readWithLength());
        }
        return items;
    }

    boolean isAtEnd() {
        return !in.hasRemaining();
    }

    /** Reads a varint (LEB128): seven bits per byte, the lowest first. */
    public long readVarint() {
        long value = 0;
        byte current = -1; // A negative byte has its highest bit set, which means that another byte follows.
        for (int shift = 0; current < 0 && shift < Long.SIZE; shift += Byte.SIZE - 1) {
            current = in.get();
            value |= (long) (current & DATA_BITS) << shift;
        }
        return value;
    }

    /** Reads a varint in zigzag encoding, in which 0, 1, 2, 3 stand for 0, -1, 1, -2. */
    public long readSignedVarint() {
        long value = readVarint();
        return (value >>> 1) ^ -(value & 1);
    }

    /** Reads eight bytes, the highest first. */
    long readFixed64() {
        return in.getLong();
    }

    /**
     * Reads a length as a varint, and then that many bytes.
     *
     * @throws IllegalArgumentException if the length is negative, or fewer bytes remain
     */
    public Bytes readWithLength() {
        long size = readVarint();
        if (size < 0 || size > in.remaining()) {
            throw new IllegalArgumentException(size + " bytes announced, and " + in.remaining() + " left");
        }
        return readBytes((int) size);
    }

    /** Reads all bytes that remain. */
    public Bytes readRemaining() {
        return readBytes(in.remaining());
    }

    private Bytes readBytes(int size) {
        byte[] bytes = new byte[size];
        in.get(bytes);
        return Bytes.wrap(bytes);
    }
}
