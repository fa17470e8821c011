/**
 * Pushes in sync mode. A {@code Strategy} selects the peers that receive a change,
 * {@link io.fluxgossip.protocol.broadcast.PushTargets} marks their connections, and
 * {@link io.fluxgossip.protocol.broadcast.PushScheduler} computes each message when its connection can send.
 */
@NullMarked
package io.fluxgossip.protocol.broadcast;

import org.jspecify.annotations.NullMarked;
