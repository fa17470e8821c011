package io.fluxgossip.rsocket;

import io.fluxgossip.protocol.message.Hello;
import io.fluxgossip.rsocket.encryption.Encryption;
import io.fluxgossip.rsocket.wire.Origins;
import io.fluxgossip.transport.Transport;
import java.util.function.Supplier;

/**
 * The state that all connections of a node share. Each {@link RSocketListener} has one, and passes it to each new
 * {@link SocketLink}.
 *
 * @param ownHello returns the current hello of this node: the message with which it introduces itself to a peer
 * @param origins the cache of decoded names, keys and origins
 */
record ConnectionContext(
        RSocketSpec spec,
        Transport.Host host,
        Supplier<Hello> ownHello,
        Encryption encryption,
        MemoryBudget memory,
        Origins origins) {}
