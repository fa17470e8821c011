package io.fluxgossip.rsocket.encryption;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.NodeId;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.Connection;
import reactor.netty.tcp.TcpClient;

/**
 * The {@link Encryption} of a node without a key or a certificate. A peer that uses TLS is detected and refused with a
 * reason.
 */
public final class PlainSockets implements Encryption {

    @Override
    public Mono<Connection> connect(TcpClient client) {
        return client.connect().cast(Connection.class);
    }

    @Override
    public void installHandlers(Connection socket, boolean dialled, Consumer<String> refused) {
        socket.addHandlerFirst(TlsDetector.refusing(
                () -> refused.accept("it speaks TLS, and this node has neither a cluster key nor a certificate"
                        + " (RSocketSpec.secret, RSocketSpec.tls)")));
    }

    @Override
    public boolean isEncrypted(Connection socket) {
        return false;
    }

    @Override
    public Optional<String> refusalOf(Connection socket, NodeId peer) {
        return Optional.empty();
    }

    @Override
    public Bytes channelBinding(Connection socket, boolean dialled) {
        return Bytes.EMPTY;
    }

    @Override
    public Flux<Predicate<Connection>> renewals() {
        return Flux.empty();
    }

    @Override
    public void dispose() {}
}
