package io.fluxgossip.protocol.message;

/**
 * The version of a write, with a hash in place of its origin. A node gets such versions by decoding a sketch of a
 * peer's state, which contains no names, and requests the writes with {@link DigestRequest.Writes}.
 *
 * @param origin the {@linkplain SketchKey.Hash#of hash} of the origin
 * @param timestamp the timestamp of the write, positive
 */
public record HashedVersion(long origin, long timestamp) {

    public HashedVersion {
        if (timestamp <= 0) {
            throw new IllegalArgumentException("timestamp must be positive, was " + timestamp);
        }
    }
}
