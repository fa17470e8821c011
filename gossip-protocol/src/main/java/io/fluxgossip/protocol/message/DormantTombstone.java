package io.fluxgossip.protocol.message;

/**
 * An old tombstone that has been reduced to 16 bytes: the hash of its key, and its timestamp (a dormant death
 * certificate in Demers et al. 1987). It still supersedes older values of the key on every node that receives it.
 *
 * @param keyHash the {@link io.fluxgossip.model.Bytes#longHash} of the deleted key
 * @param timestamp the timestamp of the delete, positive; its origin is that of the {@link Segment} that contains it
 */
public record DormantTombstone(long keyHash, long timestamp) {

    public DormantTombstone {
        if (timestamp <= 0) {
            throw new IllegalArgumentException("timestamp must be positive, was " + timestamp);
        }
    }
}
