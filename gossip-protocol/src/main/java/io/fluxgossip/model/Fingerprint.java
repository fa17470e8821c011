package io.fluxgossip.model;

import io.fluxgossip.model.internal.Hashing;

/**
 * A hash of 16 bytes of a node's copy of a topic. Nodes with equal fingerprints hold the same.
 *
 * <p>Both parts are sums of mixed 64-bit hashes, and are updated with each change. Two nodes can have equal digests but
 * different states in two cases, in both of which the only node that held a write has crashed. Either that node had
 * already reported to other members that an older write was superseded, or only a later write of it had reached them.
 * The replicas then find the differing entries with a sketch.
 *
 * @param digest the sum over all origins of a hash of the origin and its watermark, which is the timestamp up to which
 *     its history is held without a gap
 * @param state the sum of the hashed versions of the last writes to all keys, including deletes and values with a
 *     lifetime
 */
public record Fingerprint(long digest, long state) {

    /** The fingerprint of a topic without any writes. */
    public static final Fingerprint EMPTY = new Fingerprint(0, 0);

    /**
     * Returns the term that one watermark adds to {@link #digest()}.
     *
     * @param origin a hash of the origin
     * @param watermark 0 if nothing of that history is held; the term is then 0
     */
    public static long shareOf(long origin, long watermark) {
        return watermark == 0 ? 0 : Hashing.hash(origin, watermark);
    }
}
