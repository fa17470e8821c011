package io.fluxgossip.protocol.sketch;

import io.fluxgossip.model.Digest;
import io.fluxgossip.protocol.message.DigestRequest;
import java.util.Optional;

/**
 * The digest that a peer has sent for one topic: for each origin the <i>watermark</i>, which is the timestamp up to
 * which the peer holds all writes of that origin. With this interface an exchange compares digests in the same way,
 * whether the peer has identified the origins by name or {@linkplain HashedDigest by hash}.
 */
public interface PeerDigest {

    /** Returns the number of origins, including those that this node cannot identify. */
    int size();

    /** Returns the digest without the hashed origins that this node cannot identify. */
    Digest identifiedPart();

    /**
     * Returns the request for the writes that this node lacks; empty if there is nothing to request.
     *
     * @param behind the identified origins in which this node is behind the peer, with the watermarks of this node
     */
    Optional<DigestRequest> requestMissing(Digest behind);

    /** Wraps a digest that identifies all origins by name. */
    static PeerDigest of(String topic, Digest digest) {
        return new PeerDigest() {
            @Override
            public int size() {
                return digest.watermarks().size();
            }

            @Override
            public Digest identifiedPart() {
                return digest;
            }

            @Override
            public Optional<DigestRequest> requestMissing(Digest behind) {
                return behind.isEmpty() ? Optional.empty() : Optional.of(new DigestRequest.Fragment(topic, behind));
            }
        };
    }
}
