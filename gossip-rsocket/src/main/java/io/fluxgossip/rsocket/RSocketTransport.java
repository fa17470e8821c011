package io.fluxgossip.rsocket;

import io.fluxgossip.model.CannotListenException;
import io.fluxgossip.rsocket.encryption.Encryption;
import io.fluxgossip.rsocket.encryption.PlainSockets;
import io.fluxgossip.rsocket.encryption.TlsSockets;
import io.fluxgossip.transport.Transport;
import reactor.core.publisher.Mono;
import reactor.netty.tcp.TcpServer;

/**
 * The {@link Transport} for RSocket over TCP. It checks the versions of Netty, loads the TLS credentials if there are
 * any, and binds the port; an {@link RSocketListener} then handles the connections. All sockets of a node run on
 * {@linkplain OneEventLoop one event loop}.
 */
final class RSocketTransport implements Transport {

    private final RSocketSpec spec;

    RSocketTransport(RSocketSpec spec) {
        this.spec = spec;
    }

    @Override
    public int maxMessageBytes() {
        return spec.maxMessageBytes();
    }

    @Override
    public Mono<Listener> listen(Host host) {
        return startEncryption(host)
                .flatMap(encryption -> listen(host, encryption))
                .doOnNext(listener -> WarmUp.startOnce());
    }

    /** Emits a listener that binds no port and only opens connections, for diagnosing an address. */
    Mono<Listener> dialOnly(Host host) {
        return startEncryption(host).map(encryption -> new RSocketListener(spec, host, encryption));
    }

    private Mono<Encryption> startEncryption(Host host) {
        return Mono.defer(() -> {
            NettyVersions.check();
            return spec.tls()
                    .map(tls -> TlsSockets.start(tls, spec.bounds(), host))
                    .orElseGet(() -> Mono.just(new PlainSockets()));
        });
    }

    private Mono<Listener> listen(Host host, Encryption encryption) {
        RSocketListener listener = new RSocketListener(spec, host, encryption);
        return TcpServer.create()
                .runOn(listener.eventLoop())
                .host(spec.bind().host())
                .port(spec.bind().port())
                .doOnConnection(listener::accept)
                .bind()
                .subscribeOn(OneEventLoop.NEW_THREAD)
                .publishOn(OneEventLoop.NEW_THREAD)
                .onErrorMap(failure -> new CannotListenException(spec.bind(), failure))
                .map(listener::onBound)
                .doOnError(failure -> listener.close().subscribe())
                .doOnCancel(() -> listener.close().subscribe());
    }
}
