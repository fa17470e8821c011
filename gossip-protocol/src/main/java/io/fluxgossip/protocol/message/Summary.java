package io.fluxgossip.protocol.message;

import io.fluxgossip.model.internal.Hashing;

/**
 * One hash over all topics that have the same exchange interval. An {@link Message.Exchange} sends it in place of a
 * fingerprint for each topic, so comparing many equal topics costs no more than comparing one.
 *
 * @param intervalMillis the exchange interval of the topics; 0 if there is no summary
 * @param hash the sum of the hashes of each topic's name and fingerprint; topics that were never written are left out
 */
public record Summary(long intervalMillis, long hash) {

    /**
     * Number of parts into which topics are divided by the first byte of the hash of their names. If a summary of more
     * topics than this differs, the answer contains a hash for each part.
     */
    public static final int PARTS = 256;

    /** The value for an exchange without a summary. */
    public static final Summary NONE = new Summary(0, 0);

    /** Returns the index of the part to which a topic belongs, from 0 to {@link #PARTS} - 1. */
    public static int partOf(String topic) {
        return (int) (Hashing.hash(topic) >>> 56);
    }

    public Summary {
        if (intervalMillis < 0) {
            throw new IllegalArgumentException("the interval of a summary must be 0 or more, was " + intervalMillis);
        }
    }
}
