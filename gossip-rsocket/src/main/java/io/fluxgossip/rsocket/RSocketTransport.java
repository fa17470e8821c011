package io.fluxgossip.rsocket;

import io.fluxgossip.model.CannotListenException;
import io.fluxgossip.rsocket.admission.MutualProof;
import io.fluxgossip.rsocket.encryption.Encryption;
import io.fluxgossip.rsocket.encryption.PlainSockets;
import io.fluxgossip.rsocket.encryption.TlsSockets;
import io.fluxgossip.transport.Transport;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.regex.Pattern;
import reactor.core.publisher.Mono;
import reactor.netty.tcp.TcpServer;

/**
 * The {@link Transport} for RSocket over TCP. It checks the versions of Netty, loads or creates the TLS credentials,
 * and binds the port; an {@link RSocketListener} then handles the connections. All sockets of a node run on
 * {@linkplain OneEventLoop one event loop}.
 */
final class RSocketTransport implements Transport {

    /** The names that RFC 6761 reserves for loopback. */
    private static final Pattern LOCALHOST = Pattern.compile("(?i)(.+\\.)?localhost\\.?");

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
        return Mono.fromRunnable(NettyVersions::check)
                .then(Mono.defer(() -> safeSpec(host)))
                .flatMap(safe -> startEncryption(host).flatMap(encryption -> listen(safe, host, encryption)))
                .doOnNext(listener -> WarmUp.startOnce());
    }

    /** Emits the settings to listen with, and fails if they would admit anyone by accident. */
    private Mono<RSocketSpec> safeSpec(Host host) {
        return HostAddresses.resolve(spec.bind().host())
                .onErrorMap(failure -> new CannotListenException(spec.bind(), failure))
                .map(addresses -> addresses.stream().allMatch(InetAddress::isLoopbackAddress)
                        ? onLoopback(host, addresses.getFirst())
                        : beyondLoopback(host));
    }

    /** A key or a certificate shows that other machines are expected, unless the bound host itself says loopback. */
    private RSocketSpec onLoopback(Host host, InetAddress address) {
        String name = spec.bind().host();
        boolean saysLoopback =
                LOCALHOST.matcher(name).matches() || NetUtil.createInetAddressFromIpAddressString(name) != null;
        boolean isSecured = spec.secret().isPresent() || spec.tls().isPresent();
        if (isSecured && !saysLoopback && !host.hello(spec.bind()).speaker().isObserver()) {
            throw new IllegalArgumentException(name + " resolves to " + address.getHostAddress()
                    + ", which no other machine can reach. Listen on 0.0.0.0, or on localhost if all nodes run on this"
                    + " machine (bind, fluxgossip.bind, --bind)");
        }
        return spec;
    }

    private RSocketSpec beyondLoopback(Host host) {
        if (host.hello(spec.bind()).speaker().isObserver()) {
            return spec.withBind(RSocketSpec.DEFAULT.bind());
        }
        if (spec.takesPlain() && !spec.requiresKey() && !spec.isInsecure()) {
            throw new IllegalArgumentException("anyone who reaches " + spec.bind()
                    + " could read and write all topics. Make a key with 'openssl rand -base64 32',"
                    + " and give it to all nodes (secret, fluxgossip.keys, --secret-file). While nodes without a key still run, "
                    + HelloHandshake.FIRST_ROLLOUT + " To stay open, set only insecure");
        }
        return spec;
    }

    /** Emits a listener that binds no port and only opens connections, for diagnosing an address. */
    Mono<Listener> dialOnly(Host host) {
        return Mono.fromRunnable(NettyVersions::check)
                .then(startEncryption(host))
                .map(encryption -> new RSocketListener(spec, host, encryption));
    }

    private Mono<Encryption> startEncryption(Host host) {
        return Mono.defer(() -> {
            if (spec.tls().isEmpty() && spec.secret().isEmpty()) {
                return Mono.just(new PlainSockets());
            }
            return Mono.fromRunnable(MutualProof::prepare)
                    .subscribeOn(OneEventLoop.NEW_THREAD)
                    .then(TlsSockets.start(spec.tls(), spec.takesPlain(), spec.bounds(), host));
        });
    }

    private static Mono<Listener> listen(RSocketSpec spec, Host host, Encryption encryption) {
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
