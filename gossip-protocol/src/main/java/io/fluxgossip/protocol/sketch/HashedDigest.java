package io.fluxgossip.protocol.sketch;

import io.fluxgossip.model.Digest;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.SketchKey;
import java.util.NavigableMap;
import java.util.Optional;

/**
 * The digest of a peer with hashes in place of origins. It was either decoded from a sketch or sent as a list. This
 * node can resolve only the hashes of origins that it knows, and requests the writes of the others by hash.
 */
public final class HashedDigest implements PeerDigest {

    private final String topic;
    private final SketchKey key;
    private final HashedOrigins origins;
    private final NavigableMap<Long, Long> watermarksByHash;

    /**
     * Creates a digest.
     *
     * @param key the key with which the peer has hashed its origins
     * @param origins the origins that this node knows, hashed with the same key
     * @param watermarksByHash for each hashed origin, the timestamp up to which the peer holds all of its writes
     */
    public HashedDigest(String topic, SketchKey key, HashedOrigins origins, NavigableMap<Long, Long> watermarksByHash) {
        this.topic = topic;
        this.key = key;
        this.origins = origins;
        this.watermarksByHash = watermarksByHash;
    }

    @Override
    public int size() {
        return watermarksByHash.size();
    }

    @Override
    public Digest identifiedPart() {
        return origins.resolveDigest(watermarksByHash);
    }

    @Override
    public Optional<DigestRequest> requestMissing(Digest behind) {
        NavigableMap<Long, Long> requested = origins.hashedWatermarks(behind);
        watermarksByHash.forEach((originHash, peerWatermark) -> {
            if (origins.resolveOrigin(originHash) == null) {
                requested.put(originHash, 0L); // watermark 0 requests the whole history
            }
        });
        return requested.isEmpty() ? Optional.empty() : Optional.of(new DigestRequest.Hashed(topic, key, requested));
    }
}
