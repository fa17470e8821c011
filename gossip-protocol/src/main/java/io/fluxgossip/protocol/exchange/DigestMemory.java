package io.fluxgossip.protocol.exchange;

import io.fluxgossip.protocol.context.SparseMap;
import io.fluxgossip.protocol.sketch.SketchOffer;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The digests that this node remembers for one connection, by topic: those that each end has sent, so that later
 * exchanges need only the changes, and those of which this node has begun to send a sketch.
 */
final class DigestMemory {

    private final Map<String, RememberedDigest> sent = new SparseMap<>();
    private final Map<String, RememberedDigest> received = new SparseMap<>();
    private final Map<String, SketchOffer> offers = new SparseMap<>();

    RememberedDigest sent(String topic) {
        return sent.computeIfAbsent(topic, unknown -> new RememberedDigest());
    }

    RememberedDigest received(String topic) {
        return received.computeIfAbsent(topic, unknown -> new RememberedDigest());
    }

    /** Remembers the sketch that the peer may request more of, in place of an earlier one. */
    void putOffer(String topic, SketchOffer offer) {
        offers.put(topic, offer);
    }

    @Nullable
    SketchOffer takeOffer(String topic) {
        return offers.remove(topic);
    }

    void forget(String topic) {
        sent.remove(topic);
        received.remove(topic);
        offers.remove(topic);
    }
}
