package io.fluxgossip.protocol.sketch;

import io.fluxgossip.model.Digest;
import io.fluxgossip.protocol.message.CodedSymbol;
import io.fluxgossip.protocol.message.DigestRequest;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.SketchKey;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.protocol.store.StateSum;
import java.util.List;
import java.util.NavigableMap;

/**
 * The receiving side of a comparison of digests: reconstructs a peer's digest of one topic from a {@link Sketch}. A
 * digest has a <i>watermark</i> for each origin, which is the timestamp up to which all writes of that origin are held.
 *
 * <p>The peer sends the first symbols in its answer to an exchange, and streams more on {@linkplain #requestForMore
 * request}. This node decodes them against its own digest, as it was when the sketch began. The caller adds symbols
 * until the sketch is {@linkplain #isDecoded decoded} and yields the {@linkplain #peerDigest digest of the peer}, or
 * until it is {@linkplain #isHopeless hopeless} and the caller {@linkplain #fallbackRequest requests the whole digest}.
 */
public final class IncomingDigestSketch {

    /** Number of symbols after which the number of differences can be estimated. */
    private static final int MIN_SYMBOLS_FOR_ESTIMATE = 8;

    private final String topic;
    private final boolean initialSync;
    private final SketchKey key;
    private final StateSum peerStateSum;
    private final int maxSymbols;
    private final HashedOrigins origins;
    private final Digest localDigest;
    private SketchDecoder decoder;
    private boolean hasRestarted;

    /**
     * Prepares to decode the sketch that an answer begins. The caller still has to {@link #add} the symbols of the
     * answer.
     *
     * @param initialSync whether the exchange takes place because the topic is new on one of the two nodes, rather than
     *     at the regular interval
     * @param maxSymbols number of symbols from which on the whole digest is cheaper than the sketch
     */
    public IncomingDigestSketch(boolean initialSync, DigestResponse.Sketched answer, Replica replica, int maxSymbols) {
        this.topic = answer.topic();
        this.initialSync = initialSync;
        this.key = answer.key();
        this.peerStateSum = new StateSum(answer.state());
        this.maxSymbols = maxSymbols;
        this.origins = new HashedOrigins(key, replica);
        this.localDigest = replica.digest();
        this.decoder = newDecoder();
    }

    private SketchDecoder newDecoder() {
        return new SketchDecoder(origins.hashFunction(), origins.digestItems(localDigest));
    }

    /**
     * Decodes further symbols. They are ignored unless they directly follow the previous ones. As an exception, the
     * peer may start again from index 0 once, which it does if its digest has changed meanwhile.
     *
     * @param firstIndex the index of the first of these symbols in the sketch
     * @return whether at least one symbol was accepted
     */
    public boolean add(int firstIndex, List<CodedSymbol> symbols) {
        boolean isRestart = firstIndex == 0 && decoder.symbolCount() > 0;
        if (isRestart && !hasRestarted) {
            hasRestarted = true;
            decoder = newDecoder();
        }
        if (firstIndex != decoder.symbolCount()) {
            return false;
        }
        decoder.add(symbols);
        return !symbols.isEmpty();
    }

    public boolean isInitialSync() {
        return initialSync;
    }

    /**
     * Returns the checksum of the peer's entries that was sent with the sketch, as in {@link DigestResponse.Differs}.
     */
    public StateSum peerStateSum() {
        return peerStateSum;
    }

    /** Returns whether all differences between the two digests have been found. */
    public boolean isDecoded() {
        return decoder.isDecoded();
    }

    /** Returns whether to give up, because the limit of symbols is reached or would certainly not be enough. */
    public boolean isHopeless() {
        return decoder.isHopeless(MIN_SYMBOLS_FOR_ESTIMATE, maxSymbols);
    }

    /** Returns whether a request for more symbols belongs to this sketch. */
    public boolean isFor(Message.SketchRequest request) {
        return key.equals(request.key());
    }

    /** Returns the request for the symbols that follow those received so far. */
    public Message.SketchRequest requestForMore() {
        return new Message.SketchRequest(topic, key, decoder.symbolCount());
    }

    /**
     * Returns the digest of the peer, once the sketch is decoded: the local digest, without the watermarks that only
     * this node has, and with those that only the peer has.
     */
    public HashedDigest peerDigest() {
        NavigableMap<Long, Long> watermarksByHash = origins.hashedWatermarks(localDigest);
        for (CodedSymbol difference : decoder.differences()) {
            boolean isOnlyLocal = difference.count() < 0;
            if (isOnlyLocal) {
                watermarksByHash.remove(difference.origins(), difference.watermarks());
            }
        }
        for (CodedSymbol difference : decoder.differences()) {
            boolean isOnlyOnPeer = difference.count() > 0;
            if (isOnlyOnPeer && difference.watermarks() > 0) {
                watermarksByHash.put(difference.origins(), difference.watermarks());
            }
        }
        return new HashedDigest(topic, key, origins, watermarksByHash);
    }

    /** Returns the request for the whole digest with hashed origins, which replaces a sketch that has failed. */
    public DigestRequest.Listing fallbackRequest() {
        return new DigestRequest.Listing(topic, key);
    }
}
