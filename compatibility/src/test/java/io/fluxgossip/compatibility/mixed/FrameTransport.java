package io.fluxgossip.compatibility.mixed;

import io.fluxgossip.model.Address;
import io.fluxgossip.protocol.message.Hello;
import io.fluxgossip.rsocket.wire.Frame;
import io.fluxgossip.rsocket.wire.FrameReader;
import io.fluxgossip.rsocket.wire.FrameWriter;
import io.fluxgossip.rsocket.wire.Origins;
import io.fluxgossip.transport.Transport;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Connects a node to the {@link Wire}, with the frames of the node's own version. */
final class FrameTransport implements Transport, Transport.Listener {

    private static final int MAX_MESSAGE_BYTES = 1 << 20;

    private final String name;
    private final Wire wire;
    private final Origins origins = new Origins();
    private final Set<FrameConnection> connections = new LinkedHashSet<>();
    private @Nullable Host host;

    FrameTransport(String name, Wire wire) {
        this.name = name;
        this.wire = wire;
    }

    @Override
    public int maxMessageBytes() {
        return MAX_MESSAGE_BYTES;
    }

    @Override
    public Mono<Listener> listen(Host node) {
        return Mono.fromSupplier(() -> {
            host = node;
            wire.listen(name, back -> {
                FrameConnection connection = new FrameConnection(this, null);
                connection.begin(back);
                return connection;
            });
            return this;
        });
    }

    Host host() {
        return Objects.requireNonNull(host, "a node listens before it dials");
    }

    @Override
    public Address address() {
        return new Address(name, 1);
    }

    Hello hello() {
        return host().hello(address());
    }

    /** Returns the reason why this node refuses the peer, or empty if it accepts the peer. */
    Optional<String> refusalOf(Hello other) {
        return hello().refusalOf(other).or(() -> host().refusalOf(other));
    }

    @Override
    public Mono<Connection> connect(Address to) {
        return Mono.create(sink -> {
            FrameConnection connection = new FrameConnection(this, sink);
            connection.begin(wire.dial(name, to.host(), connection));
            connection.sendHello();
        });
    }

    @Override
    public Mono<Void> close() {
        return Mono.fromRunnable(() -> {
            wire.stopListening(name);
            List.copyOf(connections).forEach(connection -> connection.close("the node is closing"));
        });
    }

    void opened(FrameConnection connection) {
        connections.add(connection);
    }

    void closed(FrameConnection connection) {
        connections.remove(connection);
    }

    byte[] bytes(Frame frame) {
        ByteBuf written = new FrameWriter(frame).write(UnpooledByteBufAllocator.DEFAULT);
        try {
            return ByteBufUtil.getBytes(written);
        } finally {
            written.release();
        }
    }

    Frame frame(byte[] bytes) {
        return FrameReader.read(Unpooled.wrappedBuffer(bytes), origins);
    }
}
