package io.fluxgossip.rsocket.wire;

import io.fluxgossip.model.Bytes;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A small cache of recently decoded values, which are found by their encoded bytes. When the same bytes arrive again,
 * the decoder returns the existing object and allocates nothing.
 *
 * <p>The cache is two-way set-associative: a hash of the bytes selects a pair of adjacent slots. A new value takes the
 * first slot, and moves its occupant to the second one. Safe from any thread without locks, since values are immutable,
 * and a value that is lost in a race is only decoded again.
 *
 * @param <T> an immutable type
 */
abstract class InternCache<T> {

    /** Values with a longer encoding are not cached. */
    private static final int MAX_CACHED_BYTES = 128;

    /** 2^64 divided by the golden ratio. */
    private static final long FIBONACCI = 0x9E3779B97F4A7C15L;

    private final @Nullable Object[] values;

    /** The hash of each slot's encoding, so that a miss does not load the values, which are rarely in a CPU cache. */
    private final int[] hashes;

    private final int shift;

    /** @param bits the binary logarithm of the number of slots */
    InternCache(int bits) {
        values = new @Nullable Object[1 << bits];
        hashes = new int[1 << bits];
        shift = Integer.SIZE - bits;
    }

    /** Consumes the next {@code length} bytes, and creates their value; returns null if they are invalid. */
    abstract @Nullable T decode(ByteBuffer in, int length);

    /** Whether the next {@code length} bytes are the encoding of this value. Does not consume them. */
    abstract boolean matches(T value, ByteBuffer in, int length);

    /** Consumes the next {@code length} bytes, which must exist, and returns their value; null if they are invalid. */
    @SuppressWarnings("unchecked") // only values of decode() are in the array
    @Nullable
    T read(ByteBuffer in, int length) {
        if (length > MAX_CACHED_BYTES) {
            return decode(in, length);
        }
        int hash = hashOf(in, length);
        int slot = hash >>> shift;
        for (int way = 0; way < 2; way++) {
            T cached = hashes[slot ^ way] == hash ? (T) values[slot ^ way] : null;
            if (cached != null && matches(cached, in, length)) {
                in.position(in.position() + length);
                return cached;
            }
        }
        T value = decode(in, length);
        if (values[slot] != null) {
            values[slot ^ 1] = values[slot];
            hashes[slot ^ 1] = hashes[slot];
        }
        values[slot] = value;
        hashes[slot] = hash;
        return value;
    }

    /**
     * Returns the hash of the next {@code length} bytes, by Fibonacci hashing (Knuth, <i>The Art of Computer
     * Programming</i>, volume 3, section 6.4) of eight bytes at a time.
     */
    private static int hashOf(ByteBuffer in, int length) {
        int end = in.position() + length;
        long hash = length;
        int index = in.position();
        for (; index + Long.BYTES <= end; index += Long.BYTES) {
            hash = (hash ^ in.getLong(index)) * FIBONACCI;
        }
        for (; index < end; index++) {
            hash = (hash ^ in.get(index)) * FIBONACCI;
        }
        return (int) (hash >>> Integer.SIZE);
    }

    /** Consumes the next {@code length} bytes, which must exist, and returns a copy of them. */
    static byte[] copyBytes(ByteBuffer in, int length) {
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }

    /**
     * Caches the keys of entries. Most updates are for keys that a node already holds, so their entries share one key
     * object. That saves a quarter of the memory that is allocated for an update, and a comparison byte by byte when it
     * is applied.
     */
    static final class Keys extends InternCache<Bytes> {

        Keys() {
            super(12);
        }

        @Override
        Bytes decode(ByteBuffer in, int length) {
            return Bytes.wrap(copyBytes(in, length));
        }

        @Override
        boolean matches(Bytes key, ByteBuffer in, int length) {
            int start = in.position();
            boolean isSame = key.size() == length;
            for (int i = 0; isSame && i < length; i++) {
                isSame = key.at(i) == in.get(start + i);
            }
            return isSame;
        }
    }

    /** Caches the names of nodes and topics, which every message contains. Only ASCII names are ever matched. */
    static final class Names extends InternCache<String> {

        Names() {
            super(8);
        }

        @Override
        @Nullable
        String decode(ByteBuffer in, int length) {
            return Utf8.decode(copyBytes(in, length));
        }

        @Override
        boolean matches(String name, ByteBuffer in, int length) {
            int start = in.position();
            boolean isSame = name.length() == length;
            for (int i = 0; isSame && i < length; i++) {
                isSame = name.charAt(i) == in.get(start + i);
            }
            return isSame;
        }
    }
}
