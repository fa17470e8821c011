package io.fluxgossip.protocol.message;

import io.fluxgossip.model.Version;
import java.util.Objects;

/**
 * A write, identified by the hash of its key and its version. A {@link Message.ReceiptRequest} lists such writes to ask
 * whether a member holds them, or newer writes of their keys. Part of the protocol, not for applications.
 *
 * @param keyHash the {@link io.fluxgossip.model.Bytes#longHash} of the key, or {@link #UNKNOWN_KEY}
 * @param ended whether the key is deleted or expired on the sending node; then a receiver that may have purged the
 *     write can confirm it without holding it
 */
public record HashedWrite(long keyHash, Version version, boolean ended) {

    /**
     * The hash for a write whose key the sender does not know. The receiver must then hold exactly this version, since
     * it cannot find newer writes of the key.
     */
    public static final long UNKNOWN_KEY = 0;

    /** Size of a write on the wire, in bytes, without its origin. */
    public static final int BYTES = 2 * Long.BYTES;

    public HashedWrite {
        Objects.requireNonNull(version, "version");
    }
}
