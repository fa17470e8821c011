/**
 * The open topics of the core. {@link io.fluxgossip.protocol.topic.OpenTopic} combines a replica with the state
 * that the protocol keeps for it: tombstones, lifetimes, owners, agreement, the push window, and updates that are
 * awaited.
 */
@NullMarked
package io.fluxgossip.protocol.topic;

import org.jspecify.annotations.NullMarked;
