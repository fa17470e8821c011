package io.fluxgossip.rsocket.encryption;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.NodeId;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.Connection;
import reactor.netty.tcp.TcpClient;

/** How the connections of a node are encrypted: not at all, or with TLS. */
public interface Encryption extends Disposable {

    /** Dials, and shakes hands. */
    Mono<Connection> connect(TcpClient client);

    /**
     * Secures or checks a socket before anything is read.
     *
     * @param dialled whether this node has opened the connection
     * @param refused receives the reason if the two nodes cannot communicate; the socket closes by itself
     */
    void guard(Connection socket, boolean dialled, Consumer<String> refused);

    /** Why the peer at the other end may not be this member; empty if it may. */
    Optional<String> refusalOf(Connection socket, NodeId peer);

    /**
     * What both sides know of the encryption between them, and no other connection has: the certificates of the side
     * that dialled and of the other, hashed. Nothing without TLS.
     */
    Bytes binding(Connection socket, boolean dialled);

    /** Emits each time that new credentials are in use, with the connections that were made with older ones. */
    Flux<Predicate<Connection>> renewals();
}
