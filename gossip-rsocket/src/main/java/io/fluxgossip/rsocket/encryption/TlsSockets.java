package io.fluxgossip.rsocket.encryption;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.ConnectionRefusedException;
import io.fluxgossip.model.ConnectionRefusedException.Reason;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.rsocket.bounds.Bound;
import io.fluxgossip.rsocket.bounds.Bounds;
import io.fluxgossip.rsocket.bounds.WaitingRoom;
import io.fluxgossip.rsocket.tls.Tls;
import io.fluxgossip.transport.Transport;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.util.Optional;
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

/** Connections with TLS, which use the newest credentials for each handshake. */
public final class TlsSockets implements Encryption {

    private static final AttributeKey<ActiveCredentials> KEYS = AttributeKey.valueOf(TlsSockets.class, "keys");

    /** A fatal alert of TLS 1.2, {@code handshake_failure}: by this a peer without TLS sees what it has dialled. */
    private static final byte[] ALERT = {21, 3, 3, 0, 2, 2, 40};

    private final Tls tls;
    private final Transport.Host host;
    private final Rotation rotation;
    private final Bounds bounds;
    private final WaitingRoom handshakes;

    private TlsSockets(Tls tls, Bounds bounds, Transport.Host host) {
        this.bounds = bounds;
        this.handshakes = new WaitingRoom(bounds.of(Bound.HANDSHAKES));
        this.tls = tls;
        this.host = host;
        this.rotation = new Rotation(tls, host);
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
        return client.doOnChannelInit((observer, channel, remote) -> shakeHands(channel))
                .connect()
                .cast(Connection.class)
                .onErrorResume(
                        failure -> tls.takesPlain() && TlsErrorText.isSilence(failure), silent -> connectPlain(client))
                .onErrorMap(
                        failure -> TlsErrorText.isOfTls(failure) || TlsErrorText.isSilence(failure),
                        failure -> new ConnectionRefusedException(
                                TlsErrorText.isOfTls(failure) ? Reason.NOT_ADMITTED : Reason.OTHER,
                                TlsErrorText.of(failure)));
    }

    /** Without the host's name: so each connection shows certificates anew, and none is resumed. */
    private void shakeHands(Channel channel) {
        ActiveCredentials newest = rotation.newest();
        channel.attr(KEYS).set(newest);
        SslProvider.builder().sslContext(newest.client()).build().addSslHandler(channel, null, false);
    }

    private Mono<Connection> connectPlain(TcpClient client) {
        return client.connect()
                .cast(Connection.class)
                .doOnNext(socket -> host.traffic().plain());
    }

    @Override
    public void guard(Connection socket, boolean dialled, Consumer<String> refused) {
        socket.addHandlerLast(new TlsFailures(refused));
        if (!dialled) {
            socket.addHandlerFirst(
                    new TlsDetector(context -> accept(context, refused), context -> acceptPlain(context, refused)));
        }
    }

    private void accept(ChannelHandlerContext context, Consumer<String> refused) {
        ActiveCredentials newest = rotation.newest();
        context.channel().attr(KEYS).set(newest);
        SslHandler handler = newest.server().newHandler(context.alloc());
        Channel channel = context.channel();
        Disposable place = handshakes.enter(channel.remoteAddress(), () -> {
            refused.accept(bounds.exceeded(Bound.HANDSHAKES));
            channel.close().addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        });
        handler.handshakeFuture().addListener(done -> {
            place.dispose();
            if (!done.isSuccess()) {
                context.pipeline().addFirst(new GracefulClose());
                refused.accept(TlsErrorText.of(done.cause()));
            }
        });
        context.pipeline().replace(TlsDetector.class, "tls", handler);
    }

    private void acceptPlain(ChannelHandlerContext context, Consumer<String> refused) {
        if (tls.takesPlain()) {
            host.traffic().plain();
            context.pipeline().remove(TlsDetector.class);
        } else {
            refused.accept("it does not use TLS, which this node requires (RSocketSpec.tls)");
            GracefulClose.say(context, Unpooled.wrappedBuffer(ALERT));
        }
    }

    @Override
    public Optional<String> refusalOf(Connection socket, NodeId peer) {
        if (socket.channel().attr(KEYS).get() == null) {
            return Optional.empty();
        }
        SslHandler handler = socket.channel().pipeline().get(SslHandler.class);
        try {
            return handler == null
                    ? Optional.of("the connection is closed")
                    : tls.refusalOf(certificateOf(handler), peer);
        } catch (SSLPeerUnverifiedException unfinished) {
            return Optional.of("the peer has sent no certificate");
        }
    }

    private static X509Certificate certificateOf(SslHandler handler) throws SSLPeerUnverifiedException {
        return (X509Certificate) handler.engine().getSession().getPeerCertificates()[0];
    }

    @Override
    public Bytes binding(Connection socket, boolean dialled) {
        SslHandler handler = socket.channel().pipeline().get(SslHandler.class);
        if (handler == null) {
            return Bytes.EMPTY;
        }
        SSLSession session = handler.engine().getSession();
        try {
            MessageDigest hash = MessageDigest.getInstance("SHA-256");
            byte[] ours = hash.digest(session.getLocalCertificates()[0].getEncoded());
            byte[] theirs = hash.digest(session.getPeerCertificates()[0].getEncoded());
            return Bytes.wrap(ByteBuffer.allocate(ours.length + theirs.length)
                    .put(dialled ? ours : theirs)
                    .put(dialled ? theirs : ours)
                    .array());
        } catch (GeneralSecurityException | SSLPeerUnverifiedException unfinished) {
            return Bytes.EMPTY;
        }
    }

    @Override
    public Flux<Predicate<Connection>> renewals() {
        return rotation.renewals().map(newest -> socket -> {
            ActiveCredentials used = socket.channel().attr(KEYS).get();
            return used != null && used.number() < newest.number();
        });
    }

    @Override
    public void dispose() {
        rotation.dispose();
    }
}
