package io.fluxgossip.protocol.message;

import java.util.List;

/**
 * Checksums over adjacent ranges of keys, with which two nodes find the keys in which they differ. Keys are ordered by
 * their {@linkplain #positionOf position}, a 32-bit number derived from their hash. Range {@code i} consists of the
 * {@code width} positions that begin at {@code from + i * width}. Part of the protocol, not for applications.
 *
 * @param state the checksum over all keys, as in {@link io.fluxgossip.model.Fingerprint#state}
 * @param from the first position of the first range
 * @param width number of positions in each range, 1 or more
 * @param sums the checksum of each range; empty to compare {@code state} alone
 */
public record KeyRanges(long state, long from, long width, List<Long> sums) {

    /** Number of positions; the first one is 0. */
    public static final long POSITIONS = 1L << Integer.SIZE;

    /** Largest number of ranges in one message. */
    public static final int MAX_RANGES = 256;

    /** 2^32 divided by the golden ratio, for multiplicative hashing (Knuth, volume 3, section 6.4). */
    private static final int FIBONACCI = 0x9E3779B9;

    public KeyRanges {
        sums = List.copyOf(sums);
        if (from < 0 || from >= POSITIONS || width < 1 || width > POSITIONS || sums.size() > MAX_RANGES) {
            throw new IllegalArgumentException(
                    "at most " + MAX_RANGES + " key ranges must begin within 32 bits and not be empty, were "
                            + sums.size() + " of width " + width + " from " + from);
        }
    }

    /** Returns the position of the key with this hash. */
    public static long positionOf(long keyHash) {
        return Integer.toUnsignedLong((int) (keyHash >>> Integer.SIZE) * FIBONACCI);
    }

    /** Returns the position after the last range. */
    public long end() {
        return Math.min(POSITIONS, from + width * sums.size());
    }

    /** Returns the index of the range that contains the key with this hash. */
    public int indexOf(long keyHash) {
        return (int) ((positionOf(keyHash) - from) / width);
    }
}
