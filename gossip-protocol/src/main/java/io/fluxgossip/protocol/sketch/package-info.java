/**
 * Rateless sketches (Yang, Gilad and Alizadeh, SIGCOMM 2024), with which two nodes find the difference between two
 * large sets at a cost that depends on the size of the difference only. {@code Sketch} encodes a set, and {@code
 * SketchDecoder} finds the difference.
 *
 * <p>Exchanges compare <i>digests</i>, which are sets of (origin, watermark): {@code DigestSketchReader} sends, and
 * {@code IncomingDigestSketch} receives. Replicas that have diverged compare <i>states</i>, which are sets of the
 * versions of the last write to each key: {@code StateSketchReader} sends, and {@code IncomingStateSketch} receives.
 */
@NullMarked
package io.fluxgossip.protocol.sketch;

import org.jspecify.annotations.NullMarked;
