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

/**
 * The way in which the connections of a node are encrypted: not at all ({@link PlainSockets}), or with mutual TLS
 * ({@link TlsSockets}). Disposing it stops the reloading of credentials.
 */
public interface Encryption extends Disposable {

    /**
     * Opens a connection, and emits it after the TLS handshake if there is one. If the peer ends that handshake, it
     * emits a connection without TLS, whether or not the node may use one.
     */
    Mono<Connection> connect(TcpClient client);

    /**
     * Adds the handlers that detect and set up TLS to a new socket, before anything is read from it.
     *
     * @param dialled whether this node has opened the connection
     * @param refused receives the reason if the two nodes cannot communicate; the socket closes by itself
     */
    void installHandlers(Connection socket, boolean dialled, Consumer<String> refused);

    /** Returns whether a connection uses TLS. */
    boolean isEncrypted(Connection socket);

    /** Returns why the certificate on this connection is not valid for this member; empty if it is, or without TLS. */
    Optional<String> refusalOf(Connection socket, NodeId peer);

    /**
     * Returns bytes that bind the proof of a cluster key to the two ends of this connection: the SHA-256 of the
     * certificate of the node that has opened it, then that of the other node. Empty without TLS.
     */
    Bytes channelBinding(Connection socket, boolean dialled);

    /**
     * Emits an element for the current credentials and for each replacement: a predicate that matches the connections
     * that were opened with older credentials.
     */
    Flux<Predicate<Connection>> renewals();
}
