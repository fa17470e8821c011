package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.Fingerprint;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.message.CodedSymbol;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.SketchKey;
import io.fluxgossip.protocol.sketch.DigestSketchReader;
import io.fluxgossip.protocol.sketch.HashedOrigins;
import io.fluxgossip.protocol.sketch.Sketch;
import io.fluxgossip.protocol.sketch.SketchOffer;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.List;

/**
 * Sends a sketch of this node's digest: the answer to an exchange contains its first symbols, and a stream the further
 * ones. Also defines the number of symbols after which both sides give up a sketch.
 *
 * <p>The first symbol contains every item, so all differences are found when nothing is left of it. If the digest
 * changes meanwhile, the sketch starts again, once. The receiver accepts at most as many differences as there are
 * symbols, and gives up at four symbols for each origin. With {@code auto} it does so at three tenths, because a symbol
 * is about as long as a watermark, and earlier if the numbers of origins or the counts in the symbols show that it will
 * not succeed: {@code d} differences increase the variance of the count at place {@code i} by {@code d p (1 - p)} with
 * {@code p = 1 / (1 + i/2)}.
 */
final class SketchOffers {

    /** Number of symbols in the answer. They are usually enough if one origin differs. */
    static final int FIRST_SYMBOLS = 5;

    /** A digest with at most this many origins fits into a packet, and is sent instead of a sketch. */
    static final int MAX_DIGEST_ORIGINS = 50;

    private static final int MAX_SYMBOLS_PER_ORIGIN = 4;

    /** A sketch that fails may waste this share of the size of the digest that then replaces it. */
    private static final int MAX_WASTE_PERCENT = 30;

    private SketchOffers() {}

    /** Returns the response that begins a sketch. A peer that holds nothing gets no symbols; it fetches everything. */
    static DigestResponse begin(OpenTopic topic, DigestMemory memory, Fingerprint theirs, CoreContext context) {
        SketchKey key = randomKey(context);
        boolean isPeerEmpty = theirs.equals(Fingerprint.EMPTY);
        List<CodedSymbol> symbols = isPeerEmpty ? List.of() : sketch(topic, key).next(FIRST_SYMBOLS);
        memory.putOffer(topic.name(), new SketchOffer(key, digestHash(topic)));
        return new DigestResponse.Sketched(
                topic.name(),
                key,
                topic.replica().histories().size(),
                symbols,
                topic.fingerprints().stateSum().wire());
    }

    /**
     * Returns the further symbols of the last sketch that was begun. They start at the first symbol again if the digest
     * has changed since, and are empty if the request belongs to no such sketch.
     */
    static DigestSketchReader resume(OpenTopic topic, PeerSync sync, Message.SketchRequest request) {
        SketchOffer begun = sync.digests().takeOffer(topic.name());
        if (begun == null || !begun.key().equals(request.key())) {
            return DigestSketchReader.empty(topic.name());
        }
        int limit = maxSymbols(topic.replica().histories().size());
        Sketch sketch = sketch(topic, request.key());
        if (begun.digestHash() == digestHash(topic)) {
            sketch.next(Math.min(limit, request.from())); // skips the symbols that the peer has
        }
        return new DigestSketchReader(topic.name(), sketch, limit, sync.lastRoundTripMillis());
    }

    /** Returns the greatest length of a sketch over this many origins. */
    static int maxSymbols(int origins) {
        return 2 * FIRST_SYMBOLS + MAX_SYMBOLS_PER_ORIGIN * origins;
    }

    /**
     * Returns the number of symbols after which the whole digest is requested instead; 0 if the numbers of origins show
     * that more symbols would be needed. A symbol is about as long as a watermark of the digest.
     */
    static int maxSymbolsCheaperThanDigest(int ownOrigins, int peerOrigins) {
        int limit = peerOrigins * MAX_WASTE_PERCENT / 100;
        int minDifferences = Math.abs(peerOrigins - ownOrigins);
        return minDifferences > limit ? 0 : Math.max(FIRST_SYMBOLS, limit);
    }

    /** Each sketch hashes with a new key, so that no choice of names makes all sketches fail. */
    static SketchKey randomKey(CoreContext context) {
        return new SketchKey(context.random().nextLong(), context.random().nextLong());
    }

    private static long digestHash(OpenTopic topic) {
        return topic.replica().fingerprint().digest();
    }

    private static Sketch sketch(OpenTopic topic, SketchKey key) {
        Sketch sketch = new Sketch();
        new HashedOrigins(key, topic.replica())
                .digestItems(topic.replica().digest())
                .forEach(sketch::add);
        return sketch;
    }
}
