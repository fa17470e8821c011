package io.fluxgossip.rsocket;

import io.fluxgossip.model.Address;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import reactor.netty.Connection;
import reactor.netty.DisposableServer;
import reactor.netty.tcp.TcpClient;
import reactor.netty.tcp.TcpServer;

/** A TCP proxy between two nodes that can stop reading or cut its connections, to simulate a peer that hangs. */
final class StallingProxy implements AutoCloseable {

    private static final Duration LIMIT = Duration.ofSeconds(20);

    /** Size of the receive buffers. It is small, so that the socket of a stalled peer is soon full. */
    private static final int BUFFER_BYTES = 32 << 10;

    private final DisposableServer server;
    private final List<Connection> connections = new CopyOnWriteArrayList<>();

    StallingProxy(Address target) {
        this(() -> target);
    }

    /** Creates a load balancer, which asks for the target of each connection. */
    StallingProxy(Supplier<Address> targets) {
        this(targets, Duration.ZERO);
    }

    /** @param delay the time for which each new connection waits before it is passed on */
    StallingProxy(Supplier<Address> targets, Duration delay) {
        server = TcpServer.create()
                .host("127.0.0.1")
                .port(0)
                .childOption(ChannelOption.SO_RCVBUF, BUFFER_BYTES)
                .doOnConnection(inbound -> pair(inbound, targets.get(), delay))
                .bindNow(LIMIT);
    }

    Address address() {
        return new Address("127.0.0.1", ((InetSocketAddress) server.address()).getPort());
    }

    private void pair(Connection inbound, Address target, Duration delay) {
        inbound.channel().config().setAutoRead(false);
        TcpClient.newConnection()
                .host(target.host())
                .port(target.port())
                .option(ChannelOption.SO_RCVBUF, BUFFER_BYTES)
                .connect()
                .transform(connect -> delay.isZero() ? connect : connect.delaySubscription(delay))
                .subscribe(
                        outbound -> {
                            forward(inbound, outbound);
                            forward(outbound, inbound);
                            inbound.channel().config().setAutoRead(true);
                            outbound.channel().config().setAutoRead(true);
                        },
                        failed -> inbound.dispose());
    }

    private void forward(Connection from, Connection to) {
        connections.add(from);
        from.addHandlerFirst("forward", new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                to.channel().writeAndFlush(message).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
            }

            @Override
            public void exceptionCaught(ChannelHandlerContext context, Throwable reset) {
                from.dispose();
            }
        });
        from.onDispose(to);
    }

    /** Stops reading from both sides. */
    void stall() {
        connections.forEach(connection -> connection.channel().config().setAutoRead(false));
    }

    void resume() {
        connections.forEach(connection -> connection.channel().config().setAutoRead(true));
    }

    void cut() {
        connections.forEach(Connection::dispose);
        connections.clear();
    }

    @Override
    public void close() {
        cut();
        server.disposeNow(LIMIT);
    }
}
