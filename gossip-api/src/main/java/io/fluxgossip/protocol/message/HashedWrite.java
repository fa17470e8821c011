package io.fluxgossip.protocol.message;

import io.fluxgossip.model.Version;
import java.util.Objects;

/**
 * A write, named by the hash of its key and its version. Part of the protocol, not for applications.
 *
 * @param keyHash by {@link io.fluxgossip.model.Bytes#longHash}, or {@link #UNKNOWN_KEY}
 * @param ended whether the key has no value on the sending node, so that the receiver may have purged the write
 */
public record HashedWrite(long keyHash, Version version, boolean ended) {

    /** In place of a hash: only this very version counts as held, since newer writes of its key cannot be found. */
    public static final long UNKNOWN_KEY = 0;

    /** Bytes on the wire, without the origin. */
    public static final int BYTES = 2 * Long.BYTES;

    public HashedWrite {
        Objects.requireNonNull(version, "version");
    }
}
