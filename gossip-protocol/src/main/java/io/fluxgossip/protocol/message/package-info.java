/**
 * The messages between nodes, with their deltas, digests and sketches. Not for applications: only transports and the
 * core need them.
 */
@NullMarked
package io.fluxgossip.protocol.message;

import org.jspecify.annotations.NullMarked;
