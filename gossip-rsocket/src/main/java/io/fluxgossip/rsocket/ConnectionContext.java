package io.fluxgossip.rsocket;

import io.fluxgossip.protocol.message.Hello;
import io.fluxgossip.rsocket.encryption.Encryption;
import io.fluxgossip.rsocket.wire.Origins;
import io.fluxgossip.transport.Transport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import reactor.netty.Connection;

/**
 * Holds the state that all connections of a node share, and creates the parts of a connection that use this state. Each
 * {@link RSocketListener} has one, and passes it to each new {@link SocketLink}.
 */
final class ConnectionContext {

    private final RSocketSpec spec;
    private final Transport.Host host;
    private final Supplier<Hello> ownHello;
    private final Origins origins = new Origins();
    private final Encryption encryption;
    private final MemoryBudget memory;

    /** @param ownHello returns the current hello of this node: the message with which it introduces itself to a peer */
    ConnectionContext(
            RSocketSpec spec,
            Transport.Host host,
            Supplier<Hello> ownHello,
            Encryption encryption,
            MemoryBudget memory) {
        this.spec = spec;
        this.host = host;
        this.ownHello = ownHello;
        this.encryption = encryption;
        this.memory = memory;
    }

    /** Creates the codec of a connection. All codecs of a node share one cache of decoded names, keys and origins. */
    PayloadCodec newCodec(Connection socket, Transport.Traffic traffic) {
        return new PayloadCodec(socket.channel().alloc(), traffic, origins, spec.maxMessageBytes());
    }

    HelloHandshake newHelloHandshake(PayloadCodec codec, Connection socket) {
        return new HelloHandshake(host, ownHello, codec, encryption, spec, socket);
    }

    FrameFilter newFrameFilter(FrameFilter.Peer peer) {
        return new FrameFilter(spec, memory, peer);
    }

    /** Enforces the memory limits of the node after a connection has queued data that its peer has yet to read. */
    void onDataQueued(MemoryBudget.Holder connection) {
        memory.onDataQueued(connection);
    }

    /** Adds the handlers that detect and set up TLS to a new socket: see {@link Encryption#installHandlers}. */
    void installTlsHandlers(Connection socket, boolean outbound, Consumer<String> onRefused) {
        encryption.installHandlers(socket, outbound, onRefused);
    }
}
