package io.fluxgossip.rsocket;

import io.fluxgossip.GossipNode;
import io.fluxgossip.model.Address;
import io.fluxgossip.model.ConnectionRefusedException;
import io.fluxgossip.protocol.message.Hello;
import io.fluxgossip.rsocket.bounds.Bound;
import io.fluxgossip.rsocket.bounds.Rates;
import io.fluxgossip.rsocket.bounds.WaitingRoom;
import io.fluxgossip.rsocket.encryption.Encryption;
import io.fluxgossip.rsocket.tls.Tls;
import io.fluxgossip.rsocket.wire.Origins;
import io.fluxgossip.transport.TokenBucket;
import io.fluxgossip.transport.Transport;
import io.netty.resolver.NoopAddressResolverGroup;
import io.netty.util.NetUtil;
import io.rsocket.DuplexConnection;
import io.rsocket.core.RSocketConnector;
import io.rsocket.core.RSocketServer;
import io.rsocket.frame.decoder.PayloadDecoder;
import io.rsocket.transport.ClientTransport;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.netty.Connection;
import reactor.netty.DisposableServer;
import reactor.netty.tcp.TcpClient;
import reactor.util.Logger;
import reactor.util.Loggers;

/** Accepts connections of peers and opens connections to them. */
final class RSocketListener implements Transport.Listener {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    private static final Duration SEARCH_AGAIN = Duration.ofSeconds(5);

    private final RSocketSpec spec;
    private final Transport.Host host;
    private final OneEventLoop eventLoop = new OneEventLoop();
    private final FatalErrors fatal = new FatalErrors();
    private final Encryption encryption;
    private final ConnectionContext shared;
    private final WaitingRoom newcomers;
    private final Rates rates;
    private final Disposable.Composite renewing = Disposables.composite();

    /** All open sockets, whether or not the peer has said hello. */
    private final Set<SocketLink> links = ConcurrentHashMap.newKeySet();

    private volatile Address address;

    /** Looks for an address that others can reach; over if there is one. */
    private volatile Disposable searching = Disposables.disposed();

    private volatile @Nullable DisposableServer server;

    RSocketListener(RSocketSpec spec, Transport.Host host, Encryption encryption) {
        this.spec = spec;
        this.host = host;
        this.encryption = encryption;
        this.shared = new ConnectionContext(
                spec, host, this::hello, new Origins(), encryption, new MemoryBudget(links, spec));
        this.newcomers = new WaitingRoom(spec.bounds().of(Bound.NEWCOMERS));
        this.rates = new Rates(spec.bounds().of(Bound.REQUESTS_PER_SECOND));
        this.address = spec.advertised().orElse(spec.bind());
    }

    OneEventLoop eventLoop() {
        return eventLoop;
    }

    Transport.Listener opened(DisposableServer bound) {
        server = bound;
        int port = ((InetSocketAddress) bound.address()).getPort();
        address = spec.advertised()
                .orElseGet(() -> reachable(new Address(spec.bind().host(), port)));
        spec.tls().ifPresent(this::keepFresh);
        KeepAlive.explain(spec);
        return this;
    }

    /** A node that is bound to all interfaces publishes the address from which it reaches others. */
    private Address reachable(Address bound) {
        if (!bound.isUnspecified()) {
            return bound;
        }
        Optional<String> own = OwnAddress.find();
        if (own.isEmpty()) {
            LOG.warn(
                    "{} listens at {} but has found no address that others can reach; it tries again every {}."
                            + " Set an address to advertise",
                    host.id(),
                    bound,
                    SEARCH_AGAIN);
            searching = Flux.interval(SEARCH_AGAIN, Schedulers.boundedElastic())
                    .concatMapIterable(again -> OwnAddress.find().stream().toList())
                    .subscribe(this::found);
            return bound;
        }
        return told(own.get(), bound);
    }

    private Address told(String own, Address bound) {
        Address found = new Address(own, bound.port());
        LOG.info(
                "{} listens at {} and advertises {}; set another address if others cannot reach that one",
                host.id(),
                bound,
                found);
        return found;
    }

    /** An address has come up, or a connection has shown it. */
    private void found(String own) {
        searching.dispose();
        if (address.isUnspecified()) {
            address = told(own, address);
        }
    }

    private void keepFresh(Tls tls) {
        Renewal renewal = new Renewal(links, this::connect);
        renewing.add(encryption
                .renewals()
                .flatMap(isOld -> renewal.replace(link -> isOld.test(link.socket()), tls.replaceWithin()))
                .subscribe());
    }

    /** All open sockets, at this moment. */
    Set<SocketLink> links() {
        return Set.copyOf(links);
    }

    @Override
    public Address address() {
        return address;
    }

    private Hello hello() {
        return host.hello(address);
    }

    /** A socket that a peer opened: it has to say hello soon. */
    void accept(Connection socket) {
        try {
            awaitHello(socket);
        } catch (Throwable thrown) {
            host.traffic()
                    .refused("connection from " + socket.address() + ": "
                            + fatal.failure(thrown).getMessage());
            socket.dispose();
        }
    }

    private void awaitHello(Connection socket) {
        SocketLink link = link(socket, false);
        link.waitsAt(newcomers.enter(
                socket.channel().remoteAddress(),
                () -> link.closeUnlessGreeted(spec.bounds().exceeded(Bound.NEWCOMERS))));
        RSocketServer.create((setup, rsocket) -> Mono.just(link.accepted(rsocket)))
                .interceptors(registry -> registry.forRequestsInResponder(link.requests()::of))
                .fragment(SocketLink.FRAGMENT_BYTES)
                .maxInboundPayloadSize(spec.maxMessageBytes())
                .payloadDecoder(PayloadDecoder.ZERO_COPY)
                .asConnectionAcceptor(SocketLink.FRAGMENT_BYTES)
                .apply(link.framed())
                .subscribe(null, failure -> link.close(failure.toString()));
        Mono.delay(spec.connectTimeout())
                .takeUntilOther(socket.onDispose())
                .subscribe(late -> link.closeUnlessGreeted("no hello within " + spec.connectTimeout()), gone -> {});
    }

    @Override
    public Mono<Transport.Connection> connect(Address to) {
        return HostAddresses.tryEach(to.host(), spec.connectTimeout(), at -> connect(to, at));
    }

    @Override
    public Mono<List<Address>> resolve(Address named) {
        return HostAddresses.of(named.host())
                .map(all -> all.stream()
                        .map(one -> new Address(NetUtil.toAddressString(one), named.port()))
                        .toList());
    }

    private Mono<Transport.Connection> connect(Address to, InetAddress at) {
        TcpClient client = TcpClient.newConnection()
                .runOn(eventLoop)
                .resolver(
                        NoopAddressResolverGroup.INSTANCE) // The address is resolved; Netty's DNS client is not loaded.
                .remoteAddress(() -> new InetSocketAddress(at, to.port()));
        return encryption
                .connect(client)
                .doOnError(
                        ConnectionRefusedException.class,
                        refused -> host.traffic().refused("connection to " + to + ": " + refused.getMessage()))
                .flatMap(socket -> fatal.signalled(greet(socket)));
    }

    private Mono<Transport.Connection> greet(Connection socket) {
        SocketLink link = link(socket, true);
        return RSocketConnector.create()
                .keepAlive(spec.keepAlive(), KeepAlive.NEVER) // see KeepAlive
                .interceptors(registry -> registry.forRequestsInResponder(link.requests()::of))
                .fragment(SocketLink.FRAGMENT_BYTES)
                .maxInboundPayloadSize(spec.maxMessageBytes())
                .payloadDecoder(PayloadDecoder.ZERO_COPY)
                .acceptor((setup, rsocket) -> Mono.just(link.responder()))
                .connect(new Opened(link.framed()))
                .flatMap(link::sayHello)
                .doOnError(failure -> link.close(failure.toString()))
                .doOnCancel(() -> link.close("the attempt to connect was cancelled"));
    }

    private SocketLink link(Connection socket, boolean outbound) {
        TokenBucket rate = rates.of(socket.channel().remoteAddress());
        SocketLink link = new SocketLink(shared, rate, socket, outbound);
        links.add(link);
        socket.onDispose(() -> links.remove(link));
        if (address.isUnspecified() && socket.channel().localAddress() instanceof InetSocketAddress local) {
            OwnAddress.of(local.getAddress()).ifPresent(this::found);
        }
        return link;
    }

    @Override
    public Mono<Void> close() {
        renewing.dispose();
        searching.dispose();
        encryption.dispose();
        DisposableServer open = server;
        Mono<Void> shut =
                open == null ? Mono.empty() : Mono.fromRunnable(open::dispose).then(open.onDispose());
        return shut.thenMany(Flux.fromIterable(links))
                .doOnNext(link -> link.close("the node is closing"))
                .then();
    }

    /** A transport whose connection is open already. */
    private record Opened(DuplexConnection connection) implements ClientTransport {

        @Override
        public Mono<DuplexConnection> connect() {
            return Mono.just(connection);
        }

        @Override
        public int maxFrameLength() {
            return SocketLink.MAX_FRAME_BYTES;
        }
    }
}
