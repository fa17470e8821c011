package io.fluxgossip.protocol.sketch;

import io.fluxgossip.model.Fingerprint;
import io.fluxgossip.protocol.message.SketchKey;

/**
 * The record that a node keeps after it has answered an exchange with the first symbols of a {@link Sketch} of its
 * digest. The sketch itself is not kept. If the peer requests more symbols, the node builds it again: it continues
 * where the peer stopped if the digest is unchanged, and starts from the first symbol otherwise.
 *
 * @param key the key with which origins are hashed in the sketch
 * @param digestHash the {@linkplain Fingerprint#digest() hash of the digest} when the first symbols were sent
 */
public record SketchOffer(SketchKey key, long digestHash) {}
