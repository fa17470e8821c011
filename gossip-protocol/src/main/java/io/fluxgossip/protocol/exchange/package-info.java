/**
 * Exchanges (anti-entropy), and the processing of received messages. {@link io.fluxgossip.protocol.exchange.PeerSync}
 * owns the conversation with a peer, and is the class to read first.
 */
@NullMarked
package io.fluxgossip.protocol.exchange;

import org.jspecify.annotations.NullMarked;
