package io.fluxgossip.rsocket.wire;

import io.fluxgossip.model.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Encodes protobuf fields into a reusable buffer, for the {@code ...Format} classes. Each method writes one field with
 * the given tag. Fields with their default value (0, false or empty) are left out, as in protobuf.
 *
 * <p>The length of a nested message precedes it, but is known only at its end. One byte is reserved for the length; a
 * message of 128 bytes or more is moved to make room for a longer one.
 *
 * <p>The buffer keeps the last frame, so that a push to many peers is encoded once. Not thread-safe:
 * {@link FrameWriter} keeps one instance for each thread.
 */
final class FieldWriter {

    private static final int INITIAL_BYTES = 1 << 10;

    /** A buffer that has grown beyond this size is not reused for the next frame. */
    private static final int MAX_KEPT_BYTES = 256 << 10;

    private static final int MAX_VARINT_BYTES = 10;
    private static final int VARINT_BITS = 7;

    private ByteBuffer out = ByteBuffer.allocate(INITIAL_BYTES);

    /** The message whose complete encoding is in the buffer; null if there is none. */
    private @Nullable Object encodedMessage;

    /** Writes the fields of one nested message. */
    interface Encoder<T> {
        void write(T message, FieldWriter out);
    }

    /** Writes the fields of a nested message that is made from an object and a number, without boxing the number. */
    interface NumberedEncoder<T> {
        void write(T message, long number, FieldWriter out);
    }

    /** Clears the buffer for the next frame. */
    FieldWriter beginFrame() {
        out.clear();
        encodedMessage = null;
        return this;
    }

    /** Records that the buffer holds the complete frame of this message, until the next frame begins. */
    void endFrame(Object message) {
        encodedMessage = message;
    }

    /** Whether the buffer holds the frame of this message, compared by identity. */
    @SuppressWarnings("ReferenceEquality") // equal messages would cost more to compare than to encode
    boolean holdsFrameOf(Object message) {
        return encodedMessage == message;
    }

    int size() {
        return out.position();
    }

    /** Copies the frame into a buffer of exactly its size, which the caller releases. */
    ByteBuf copyFrame(ByteBufAllocator allocator) {
        ByteBuf frame = allocator.buffer(size(), size()).writeBytes(out.array(), 0, size());
        if (out.capacity() > MAX_KEPT_BYTES) {
            out = ByteBuffer.allocate(INITIAL_BYTES);
            encodedMessage = null;
        }
        return frame;
    }

    FieldWriter text(int tag, String value) {
        if (!value.isEmpty()) {
            varint(tag);
            writeText(value);
        }
        return this;
    }

    FieldWriter bytes(int tag, Bytes value) {
        return value.size() == 0 ? this : bytesEvenIfEmpty(tag, value);
    }

    /** Writes bytes even if they are empty, for a field where empty and absent have different meanings. */
    FieldWriter bytesEvenIfEmpty(int tag, Bytes value) {
        varint(tag);
        varint(value.size());
        ensureRoom(value.size());
        value.writeTo(out);
        return this;
    }

    /** Writes a varint. */
    FieldWriter number(int tag, long value) {
        if (value != 0) {
            varint(tag);
            varint(value);
        }
        return this;
    }

    /** Writes a {@code fixed64}. */
    FieldWriter fixed64(int tag, long value) {
        if (value != 0) {
            varint(tag);
            ensureRoom(Long.BYTES);
            out.putLong(Long.reverseBytes(value));
        }
        return this;
    }

    FieldWriter flag(int tag, boolean value) {
        return number(tag, value ? 1 : 0);
    }

    <T> FieldWriter nested(int tag, T message, Encoder<T> encoder) {
        int start = beginNested(tag);
        encoder.write(message, this);
        endNested(start);
        return this;
    }

    <T> FieldWriter nested(int tag, T message, long number, NumberedEncoder<T> encoder) {
        int start = beginNested(tag);
        encoder.write(message, number, this);
        endNested(start);
        return this;
    }

    /** Writes the tag and reserves one byte for the length. Returns the position at which the content starts. */
    private int beginNested(int tag) {
        varint(tag);
        out.put((byte) 0);
        return out.position();
    }

    /**
     * Writes the length of the content that begins at {@code start}, and moves the content if one byte is too short.
     */
    private void endNested(int start) {
        int length = out.position() - start;
        int extraLengthBytes = (Integer.SIZE - 1 - Integer.numberOfLeadingZeros(length | 1)) / VARINT_BITS;
        if (extraLengthBytes > 0) {
            ensureRoom(extraLengthBytes);
            System.arraycopy(out.array(), start, out.array(), start + extraLengthBytes, length);
        }
        out.position(start - 1);
        varint(length);
        out.position(start + extraLengthBytes + length);
    }

    /** Writes a varint, and ensures room for one more byte, which {@link #beginNested} needs for the length. */
    private void varint(long value) {
        if (out.remaining() <= MAX_VARINT_BYTES) {
            ensureRoom(MAX_VARINT_BYTES + 1);
        }
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            out.put((byte) (rest | 0x80));
            rest >>>= VARINT_BITS;
        }
        out.put((byte) rest);
    }

    /**
     * Writes a text with its length. ASCII, the usual case, is copied without an allocation. At the first other
     * character, the method starts again with the text encoded as UTF-8.
     */
    private void writeText(String text) {
        int start = out.position();
        varint(text.length());
        ensureRoom(text.length());
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) >= 0x80) {
                out.position(start);
                writeUtf8(text.getBytes(StandardCharsets.UTF_8));
                return;
            }
            out.put((byte) text.charAt(i));
        }
    }

    private void writeUtf8(byte[] utf8) {
        varint(utf8.length);
        ensureRoom(utf8.length);
        out.put(utf8);
    }

    private void ensureRoom(int bytes) {
        if (out.remaining() < bytes) {
            int capacity = Math.max(2 * out.capacity(), Math.addExact(out.position(), bytes));
            out = ByteBuffer.wrap(Arrays.copyOf(out.array(), capacity)).position(out.position());
        }
    }
}
