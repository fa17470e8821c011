package io.fluxgossip.node.shard;

import io.fluxgossip.Shards;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.internal.Hashing;
import io.fluxgossip.model.internal.Names;
import java.time.Duration;

/** The settings of {@link Shards}. */
public record WorkSettings(String name, boolean isSingleton, int atLeast, Duration stopLimit) {
    public WorkSettings {
        if (name.isEmpty() || Names.bytes(name) > Candidacy.MAX_NAME_BYTES) {
            throw new IllegalArgumentException("the name of a singleton or of shards must have 1 to "
                    + Candidacy.MAX_NAME_BYTES + " bytes of UTF-8");
        }
        if (atLeast < 1) {
            throw new IllegalArgumentException(
                    "the number of candidates must be at least 1, was " + atLeast + " (atLeast)");
        }
        if (stopLimit.isNegative()) {
            throw new IllegalArgumentException(
                    "the time limit must not be negative, was " + stopLimit + " (stopWithin)");
        }
    }

    /** Returns the hash of the row with this key. */
    long hash(Bytes key) {
        return Hashing.hash(Hashing.hash(name), key.longHash());
    }
}
