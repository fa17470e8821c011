package io.fluxgossip.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.Hello;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.transport.internal.Handshake;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Checks that the signal that a connection can send more reaches the node, even while the node is being notified of
 * that connection.
 */
class HandshakeTest {

    private final Handshake handshake = new Handshake();
    private final AtomicInteger readySignals = new AtomicInteger();

    /** Returns a proxy that calls {@code answer} for every method. */
    private static <T> T stub(Class<T> type, Supplier<@Nullable Object> answer) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> answer.get()));
    }

    @Test
    void readySignalReachesNodeDuringAndAfterConnectedCallback() {
        Transport.Inbound node = stub(Transport.Inbound.class, () -> {
            readySignals.incrementAndGet();
            return null;
        });
        Transport.Host host = stub(Transport.Host.class, () -> {
            handshake.ready();
            return node;
        });
        Hello hello = new Hello("test", Hello.PROTOCOL, MemberState.of(new NodeId("peer", 1), "", Map.of()));
        handshake.done(hello, stub(Transport.Connection.class, () -> null), host);
        assertThat(readySignals).hasValue(1);
        handshake.ready();
        assertThat(readySignals).hasValue(2);
    }
}
