package io.fluxgossip.testing;

import io.fluxgossip.model.Address;
import io.fluxgossip.model.ConnectionRefusedException;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.Hello;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.testing.FaultyNetwork.Sent;
import io.fluxgossip.testing.FaultyNetwork.Way;
import io.fluxgossip.transport.Transport;
import java.net.NoRouteToHostException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Wraps the transport of one node, and injects the faults of a {@link FaultyNetwork}: it loses or delays the messages
 * of this node, and refuses connections across a cut.
 */
final class FaultyTransport implements Transport {

    private static final String CUT = " is cut by the test";

    private final Transport real;
    private final FaultyNetwork network;

    FaultyTransport(Transport real, FaultyNetwork network) {
        this.real = real;
        this.network = network;
    }

    @Override
    public int maxMessageBytes() {
        return real.maxMessageBytes();
    }

    @Override
    public Mono<Listener> listen(Host host) {
        return real.listen(new FaultyHost(host)).map(FaultyListener::new);
    }

    /** Reports a connection that is refused because of a cut as "no route to host", as a real network would. */
    private record FaultyListener(Listener real) implements Listener {

        @Override
        public Address address() {
            return real.address();
        }

        @Override
        public Address boundAddress() {
            return real.boundAddress();
        }

        @Override
        public Mono<Connection> connect(Address to) {
            return real.connect(to)
                    .onErrorMap(
                            refused -> refused instanceof ConnectionRefusedException
                                    && String.valueOf(refused.getMessage()).contains(CUT),
                            cut -> new NoRouteToHostException(cut.getMessage()));
        }

        @Override
        public Mono<List<Address>> resolve(Address named) {
            return real.resolve(named);
        }

        @Override
        public void afterReading(Runnable task) {
            real.afterReading(task);
        }

        @Override
        public Mono<Void> close() {
            return real.close();
        }
    }

    private Way wayTo(NodeId self, NodeId peer) {
        return new Way(self.name(), peer.name());
    }

    /** Wraps each new connection in a {@link FaultyConnection} before the node receives it. */
    private final class FaultyHost implements Host {
        private final Host node;

        FaultyHost(Host node) {
            this.node = node;
        }

        @Override
        public NodeId id() {
            return node.id();
        }

        @Override
        public Hello hello(Address own) {
            return node.hello(own);
        }

        @Override
        public Optional<String> refusalOf(Hello peer) {
            Way way = wayTo(id(), peer.node());
            return network.isCut(way) || network.isCut(way.back())
                    ? Optional.of("the network between " + way.from() + " and " + way.to() + CUT)
                    : node.refusalOf(peer);
        }

        @Override
        public Inbound connected(Connection connection) {
            FaultyConnection faulty = new FaultyConnection(
                    connection, wayTo(id(), connection.peer().node()));
            Inbound inbound = node.connected(faulty);
            faulty.inbound.emitValue(inbound, Sinks.EmitFailureHandler.FAIL_FAST);
            return inbound;
        }

        @Override
        public Traffic traffic() {
            return node.traffic();
        }

        @Override
        public Certificate certificate() {
            return node.certificate();
        }
    }

    private final class FaultyConnection implements Connection {
        private final Connection connection;
        private final Way way;
        private final Sent sent;

        /**
         * The node's receiver for this connection, which is notified when the next message may be sent after a lost
         * one.
         */
        private final Sinks.One<Inbound> inbound = Sinks.one();

        FaultyConnection(Connection connection, Way way) {
            this.connection = connection;
            this.way = way;
            this.sent = network.up(way);
            connection.onClose().doFinally(end -> network.down(way, sent)).subscribe(closed -> {}, broken -> {});
        }

        @Override
        public Hello peer() {
            return connection.peer();
        }

        @Override
        public boolean isOutbound() {
            return connection.isOutbound();
        }

        @Override
        public Duration age() {
            return connection.age();
        }

        /** Sends, delays or loses a message. A lost one blocks the next for as long as a delivered one would. */
        @Override
        public void send(Message.Notice notice) {
            if (network.isPaused(way)) {
                network.awake(way).subscribe(awake -> {}, never -> {}, () -> send(notice));
                return;
            }
            if (network.loses(way)) {
                network.later(() -> inbound.asMono().subscribe(Inbound::ready));
                return;
            }
            count(notice);
            if (network.latency().isZero()) {
                connection.send(notice);
            } else {
                network.later(() -> connection.send(notice));
            }
        }

        private void count(Message.Notice notice) {
            if (notice instanceof Message.Push) {
                sent.pushes().increment();
            } else if (notice instanceof Message.Announce) {
                sent.announcements().increment();
            }
        }

        @Override
        public Mono<Message.Answer> exchange(Message.Exchange exchange) {
            return Mono.defer(() -> {
                        if (network.loses(way)) {
                            return Mono.never();
                        }
                        return network.awake(way)
                                .then(connection.exchange(exchange))
                                .filter(answer -> !network.loses(way.back()))
                                .delayUntil(answer -> network.awake(way));
                    })
                    .switchIfEmpty(Mono.never())
                    .transform(this::late);
        }

        private <T> Mono<T> late(Mono<T> message) {
            return Mono.defer(() -> network.latency().isZero()
                    ? message
                    : message.delaySubscription(network.latency(), network.timers())
                            .delayElement(network.latency(), network.timers()));
        }

        @Override
        public Flux<Message.Piece> pieces(Message.Request request) {
            return Flux.defer(() -> network.loses(way)
                    ? Flux.error(new ConnectionRefusedException("the request was lost"))
                    : network.awake(way)
                            .thenMany(connection.pieces(request))
                            .takeWhile(piece -> !network.isCut(way.back()))
                            .delayUntil(piece -> network.awake(way)));
        }

        @Override
        public void close(String reason) {
            connection.close(reason);
        }

        @Override
        public void finish(String reason) {
            connection.finish(reason);
        }

        @Override
        public Mono<Void> onClose() {
            return connection.onClose();
        }
    }
}
