package io.fluxgossip.rsocket.encryption;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.ConnectionRefusedException;
import io.fluxgossip.model.ConnectionRefusedException.Reason;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.rsocket.admission.WaitingRoom;
import io.fluxgossip.rsocket.bounds.Bound;
import io.fluxgossip.rsocket.bounds.Bounds;
import io.fluxgossip.rsocket.tls.Tls;
import io.fluxgossip.transport.Transport;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.Connection;
import reactor.netty.tcp.SslProvider;
import reactor.netty.tcp.TcpClient;

/**
 * The {@link Encryption} of a node with mutual TLS. Each handshake uses the newest credentials.
 *
 * <p>On an outbound connection, TLS starts at once. On an inbound one, the first bytes show whether the peer uses TLS,
 * and only a limited number of handshakes may be in progress. A peer without TLS is refused, unless TLS is
 * {@linkplain Tls#optional() optional}: then it is accepted, and an outbound connection that the peer closes during the
 * handshake is opened again without TLS.
 */
public final class TlsSockets implements Encryption {

    /** The channel attribute with the credentials of its handshake; not set on a connection without TLS. */
    private static final AttributeKey<ActiveCredentials> CREDENTIALS = AttributeKey.valueOf(TlsSockets.class, "keys");

    /**
     * A fatal {@code handshake_failure} alert of TLS 1.2, which shows a peer without TLS that this node requires it.
     */
    private static final byte[] HANDSHAKE_FAILURE_ALERT = {21, 3, 3, 0, 2, 2, 40};

    private final Tls tls;
    private final Transport.Host host;
    private final CredentialRotation rotation;
    private final Bounds bounds;
    private final WaitingRoom handshakes;

    private TlsSockets(Tls tls, Bounds bounds, Transport.Host host) {
        this.bounds = bounds;
        this.handshakes = new WaitingRoom(bounds.of(Bound.HANDSHAKES));
        this.tls = tls;
        this.host = host;
        this.rotation = new CredentialRotation(tls, host);
    }

    /** Emits the encryption when the credentials have been read. */
    public static Mono<Encryption> start(Tls tls, Bounds bounds, Transport.Host host) {
        return Mono.defer(() -> {
            TlsSockets sockets = new TlsSockets(tls, bounds, host);
            return sockets.rotation.start().<Encryption>thenReturn(sockets);
        });
    }

    @Override
    public Mono<Connection> connect(TcpClient client) {
        return Mono.defer(() -> connectWithTls(client))
                .onErrorResume(
                        failure -> tls.takesPlain() && TlsErrorText.isClosedByPeer(failure),
                        closedByPeer -> connectPlain(client))
                .onErrorMap(
                        failure -> TlsErrorText.isTlsError(failure) || TlsErrorText.isClosedByPeer(failure),
                        failure -> new ConnectionRefusedException(
                                TlsErrorText.isTlsError(failure) ? Reason.NOT_ADMITTED : Reason.OTHER,
                                TlsErrorText.of(failure)));
    }

    /**
     * Connects and performs the handshake. An I/O error on the established socket, such as a reset, becomes a {@link
     * ClosedChannelException}: its own type and text depend on the transport and the language of the system.
     */
    private Mono<Connection> connectWithTls(TcpClient client) {
        AtomicBoolean wasEstablished = new AtomicBoolean();
        return client.doOnChannelInit((observer, channel, remote) -> {
                    addClientHandler(channel);
                    channel.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
                        @Override
                        public void channelActive(ChannelHandlerContext context) {
                            wasEstablished.set(true);
                            context.fireChannelActive();
                        }
                    });
                })
                .connect()
                .cast(Connection.class)
                .onErrorMap(
                        failure -> wasEstablished.get()
                                && failure instanceof IOException
                                && !TlsErrorText.isTlsError(failure),
                        failure -> new ClosedChannelException().initCause(failure));
    }

    /**
     * Adds the client's TLS handler. It gets no host name, so no session is resumed, and both sides present their
     * current certificates on each connection.
     */
    private void addClientHandler(Channel channel) {
        ActiveCredentials newest = rotation.newest();
        channel.attr(CREDENTIALS).set(newest);
        SslProvider.builder().sslContext(newest.client()).build().addSslHandler(channel, null, false);
    }

    private Mono<Connection> connectPlain(TcpClient client) {
        return client.connect()
                .cast(Connection.class)
                .doOnNext(socket -> host.traffic().plain());
    }

    @Override
    public void installHandlers(Connection socket, boolean dialled, Consumer<String> refused) {
        socket.addHandlerLast(new TlsFailures(refused));
        if (!dialled) {
            socket.addHandlerFirst(
                    new TlsDetector(context -> acceptTls(context, refused), context -> acceptPlain(context, refused)));
        }
    }

    /** Starts the server's side of a TLS handshake, after the first bytes have shown that the peer uses TLS. */
    private void acceptTls(ChannelHandlerContext context, Consumer<String> refused) {
        ActiveCredentials newest = rotation.newest();
        context.channel().attr(CREDENTIALS).set(newest);
        SslHandler handler = newest.server().newHandler(context.alloc());
        Channel channel = context.channel();
        Disposable slot = handshakes.enter(channel.remoteAddress(), () -> {
            refused.accept(bounds.exceeded(Bound.HANDSHAKES));
            channel.close().addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        });
        handler.handshakeFuture().addListener(done -> {
            slot.dispose();
            if (!done.isSuccess()) {
                context.pipeline().addFirst(new GracefulClose());
                refused.accept(TlsErrorText.of(done.cause()));
            }
        });
        context.pipeline().replace(TlsDetector.class, "tls", handler);
    }

    /** Continues without TLS if that is allowed, and otherwise refuses the peer. */
    private void acceptPlain(ChannelHandlerContext context, Consumer<String> refused) {
        if (tls.takesPlain()) {
            host.traffic().plain();
            context.pipeline().remove(TlsDetector.class);
        } else {
            refused.accept("it does not use TLS, which this node requires (RSocketSpec.tls)");
            GracefulClose.writeAndClose(context, Unpooled.wrappedBuffer(HANDSHAKE_FAILURE_ALERT));
        }
    }

    @Override
    public Optional<String> refusalOf(Connection socket, NodeId peer) {
        if (socket.channel().attr(CREDENTIALS).get() == null) {
            return Optional.empty();
        }
        SslHandler handler = socket.channel().pipeline().get(SslHandler.class);
        try {
            return handler == null
                    ? Optional.of("the connection is closed")
                    : tls.refusalOf(peerCertificate(handler), peer);
        } catch (SSLPeerUnverifiedException unverified) {
            return Optional.of("the peer has sent no certificate");
        }
    }

    private static X509Certificate peerCertificate(SslHandler handler) throws SSLPeerUnverifiedException {
        return (X509Certificate) handler.engine().getSession().getPeerCertificates()[0];
    }

    @Override
    public Bytes channelBinding(Connection socket, boolean dialled) {
        SslHandler handler = socket.channel().pipeline().get(SslHandler.class);
        if (handler == null) {
            return Bytes.EMPTY;
        }
        SSLSession session = handler.engine().getSession();
        try {
            MessageDigest hash = MessageDigest.getInstance("SHA-256");
            byte[] ownHash = hash.digest(session.getLocalCertificates()[0].getEncoded());
            byte[] peerHash = hash.digest(session.getPeerCertificates()[0].getEncoded());
            return Bytes.wrap(ByteBuffer.allocate(ownHash.length + peerHash.length)
                    .put(dialled ? ownHash : peerHash)
                    .put(dialled ? peerHash : ownHash)
                    .array());
        } catch (GeneralSecurityException | SSLPeerUnverifiedException unverified) {
            return Bytes.EMPTY;
        }
    }

    @Override
    public Flux<Predicate<Connection>> renewals() {
        return rotation.renewals().map(newest -> socket -> {
            ActiveCredentials used = socket.channel().attr(CREDENTIALS).get();
            return used != null && used.number() < newest.number();
        });
    }

    @Override
    public void dispose() {
        rotation.dispose();
    }
}
