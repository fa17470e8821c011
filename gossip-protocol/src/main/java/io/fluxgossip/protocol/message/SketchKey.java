package io.fluxgossip.protocol.message;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.internal.Hashing;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The 128-bit key under which origins are hashed in one sketch (see {@link CodedSymbol}), and in the requests that
 * follow from it. It is new for each sketch, so an attacker cannot choose names and timestamps whose hashes collide and
 * make the sketch impossible to decode.
 *
 * @param first the first 64 bits of the key
 * @param second the last 64 bits of the key
 */
public record SketchKey(long first, long second) {

    // The size of a block of SHA-256 in bytes, and the two constants of HMAC (RFC 2104).
    private static final int BLOCK_BYTES = 64;
    private static final int INNER_PAD = 0x36;
    private static final int OUTER_PAD = 0x5c;

    /** The hash functions for one key. An instance is not thread-safe. */
    public interface Hash {

        /** Returns the first 8 bytes of the HMAC-SHA256 of the origin's generation (8 bytes) and name (UTF-8). */
        long of(NodeId origin);

        /** Returns the checksum of an item of a sketch, given the {@linkplain #of hash} of its origin. */
        long check(long origin, long watermark);
    }

    /** Creates the hash functions for this key. */
    public Hash hash() {
        MessageDigest sha256 = createSha256();
        byte[] innerKey = paddedKey(INNER_PAD);
        byte[] outerKey = paddedKey(OUTER_PAD);
        return new Hash() {
            @Override
            public long of(NodeId origin) {
                sha256.update(innerKey);
                sha256.update(ByteBuffer.allocate(Long.BYTES)
                        .putLong(origin.generation())
                        .array());
                byte[] inner = sha256.digest(origin.name().getBytes(StandardCharsets.UTF_8));
                sha256.update(outerKey);
                return ByteBuffer.wrap(sha256.digest(inner)).getLong();
            }

            @Override
            public long check(long origin, long watermark) {
                return Hashing.hash(origin ^ first, watermark ^ second);
            }
        };
    }

    /** Returns an unmodifiable copy of watermarks by hashed origin, after checking that none is negative. */
    static NavigableMap<Long, Long> copyOfWatermarks(NavigableMap<Long, Long> held) {
        held.forEach((hash, watermark) -> {
            if (watermark < 0) {
                throw new IllegalArgumentException("the watermark of " + hash + " is " + watermark);
            }
        });
        return Collections.unmodifiableNavigableMap(new TreeMap<>(held));
    }

    private byte[] paddedKey(int pad) {
        byte[] block =
                ByteBuffer.allocate(BLOCK_BYTES).putLong(first).putLong(second).array();
        for (int i = 0; i < block.length; i++) {
            block[i] = (byte) (block[i] ^ pad);
        }
        return block;
    }

    /**
     * The JDK's own HMAC is in its fifth provider. Loading that and the policy files can take half a second, while the
     * first provider has SHA-256.
     */
    private static MessageDigest createSha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            // Every JVM is required to provide SHA-256.
            throw new IllegalStateException(impossible);
        }
    }
}
