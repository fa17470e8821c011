package io.fluxgossip.protocol.table;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.internal.Hashing;
import io.fluxgossip.protocol.message.DigestRequest;

/**
 * A Bloom filter (Bloom, CACM 1970) over the versions that a replica holds. With {@code Reconciliation.bloom()}, a node
 * sends it in an exchange, and the peer answers with the entries that are not in it.
 *
 * <p>About one in a hundred missing versions is a false positive, so its entry is not sent. Each exchange uses another
 * salt and therefore has other false positives.
 *
 * <p>The segments of the answer cover everything that the peer holds between two of their entries, so watermarks
 * advance as usual. None covers a delete that the peer has forgotten. Digests are compared instead if the peer finds
 * nothing although the fingerprints differ, if the entries do not fit into one answer, or if the filters of an exchange
 * would take more than 256 KiB.
 */
public final class VersionFilter {

    /** Together with {@link #HASH_COUNT}, this gives a theoretical false positive rate of 0.8%. */
    private static final int BITS_PER_ENTRY = 10;

    private static final int HASH_COUNT = 7;

    /** Largest size of a filter, and of all filters of an exchange together, since they must fit into one message. */
    public static final int MAX_BYTES = 256 << 10;

    private final long salt;
    private final int hashCount;
    private final byte[] bits;

    private VersionFilter(long salt, int hashCount, byte[] bits) {
        this.salt = salt;
        this.hashCount = hashCount;
        this.bits = bits;
    }

    /** Returns the filter that a peer has sent. */
    public static VersionFilter of(DigestRequest.Filter filter) {
        return new VersionFilter(filter.salt(), filter.hashes(), filter.bits().toArray());
    }

    /** Returns whether a filter for this number of entries stays within {@link #MAX_BYTES}. */
    public static boolean fitsMaxBytes(int entryCount) {
        return bytesFor(entryCount) <= MAX_BYTES;
    }

    /** Returns an empty filter that is sized for this number of entries, up to {@link #MAX_BYTES}. */
    public static VersionFilter sizedFor(int entryCount, long salt) {
        return new VersionFilter(salt, HASH_COUNT, new byte[(int) Math.min(MAX_BYTES, bytesFor(entryCount))]);
    }

    private static long bytesFor(int entryCount) {
        return (long) entryCount * BITS_PER_ENTRY / Byte.SIZE + 1;
    }

    /** Returns the number of bits that are set for each version. */
    public int hashCount() {
        return hashCount;
    }

    public Bytes bits() {
        return Bytes.copyOf(bits);
    }

    public void add(long versionHash) {
        long saltedHash = Hashing.mix(versionHash ^ salt);
        for (int i = 0; i < hashCount; i++) {
            int bit = bitIndex(saltedHash, i);
            bits[bit >>> 3] |= (byte) (1 << (bit & 7));
        }
    }

    /** Returns false if this version was certainly not added. A filter of length 0 contains nothing. */
    public boolean mayContain(long versionHash) {
        if (bits.length == 0) {
            return false;
        }
        long saltedHash = Hashing.mix(versionHash ^ salt);
        for (int i = 0; i < hashCount; i++) {
            int bit = bitIndex(saltedHash, i);
            if ((bits[bit >>> 3] & 1 << (bit & 7)) == 0) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns the bit that the i-th hash function selects. All functions are derived from the two halves of one hash
     * (double hashing: Kirsch and Mitzenmacher, ESA 2006).
     */
    private int bitIndex(long saltedHash, int i) {
        int first = (int) saltedHash;
        int second = (int) (saltedHash >>> 32) | 1;
        return (int) (Integer.toUnsignedLong(first + i * second) % (bits.length * (long) Byte.SIZE));
    }
}
