package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.GossipMeter;
import io.fluxgossip.GossipNode;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Seeds;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.model.Address;
import io.fluxgossip.model.ConnectionRefusedException;
import io.fluxgossip.rsocket.secret.Keyring;
import io.fluxgossip.transport.Transport;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Flux;

/** A peer that stops during a TLS handshake has not refused this node, and a closed node has no open dial. */
class AbortedHandshakeTest {

    private static final int LIMIT_MILLIS = (int) Cluster.LIMIT.toMillis();
    private static final Keyring KEY = Keyring.of("the key of all nodes");
    private static final CertificateAuthority AUTHORITY = CertificateAuthority.named("authority");
    private static final X509Bundle CERTIFICATE = AUTHORITY.issue("peer");

    /** How the peer ends the connection. */
    enum Abort {
        /** It sends the closure alerts of the JDK. */
        CANCEL,
        RESET
    }

    @AutoClose
    private final Cluster cluster = new Cluster();

    @AutoClose
    private final LogLines log = new LogLines();

    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();

    static Stream<Arguments> versionsAndAborts() {
        return Stream.of("TLSv1.2", "TLSv1.3")
                .flatMap(version -> Stream.of(Abort.values()).map(abort -> Arguments.of(version, abort)));
    }

    @ParameterizedTest
    @MethodSource("versionsAndAborts")
    void dialThatThePeerAbortsAtAnyStepIsNoRefusal(String version, Abort abort) throws Exception {
        Transport.Listener dialler = new RSocketTransport(RSocketSpec.DEFAULT.secret(KEY))
                .dialOnly(NodeSpec.of("test", "dialler").visitor())
                .blockOptional(Cluster.LIMIT)
                .orElseThrow();
        try {
            boolean wasAborted = true;
            for (int steps = 0; wasAborted; steps++) {
                try (ServerSocket once = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                    CompletableFuture<?> dial = dialler.connect(addressOf(once)).toFuture();
                    wasAborted = abortAfter(steps, acceptLast(once), engine(version, /* isClient= */ false), abort);

                    assertThat(dial)
                            .as("after %d steps", steps)
                            .failsWithin(Cluster.LIMIT)
                            .withThrowableOfType(ExecutionException.class)
                            .havingCause()
                            .isNotInstanceOf(ConnectionRefusedException.class);
                }
            }
        } finally {
            dialler.close().block(Cluster.LIMIT);
        }
    }

    @ParameterizedTest
    @MethodSource("versionsAndAborts")
    void callerThatAbortsAtAnyStepIsNotRefused(String version, Abort abort) throws Exception {
        GossipNode node =
                cluster.start("a", spec -> spec.tls(AUTHORITY.tls("a")).meters(meters));
        boolean wasAborted = true;
        for (int steps = 1; wasAborted; steps++) {
            Socket socket = new Socket(node.address().host(), node.address().port());
            wasAborted = abortAfter(steps, socket, engine(version, /* isClient= */ true), abort);
        }

        // The node has read the earlier connections when it has admitted a later one.
        Cluster.awaitMet(cluster.start("b", spec -> spec.tls(AUTHORITY.tls("b"))), "a");
        assertThat(meters.get(GossipMeter.REFUSED.meterName()).functionCounter().count())
                .isZero();
        assertThat(log.warnings()).isEmpty();
    }

    @Test
    void disposedNodeClosesTheDialWhoseHandshakeIsUnanswered() throws IOException {
        cluster.start("other"); // It keeps the shared event loops running.
        ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        GossipNode node = cluster.start(
                "a",
                spec -> spec.secret(KEY)
                        .seeds(Seeds.fixed(addressOf(server)))
                        .socket(socket -> socket.withConnectTimeout(Cluster.LIMIT.multipliedBy(2))));
        try (Socket dial = acceptLast(server)) {
            dial.setSoTimeout(LIMIT_MILLIS);
            assertThat(dial.getInputStream().read())
                    .as("a record of a handshake")
                    .isEqualTo(22);

            node.dispose();
            node.onDispose().block(Cluster.LIMIT);

            assertThat(dial.getInputStream().readAllBytes()).isNotEmpty();
        }
    }

    @Test
    @Tag("long")
    void twentyStartsAndStopsOfSixNodesWithAKeyLogNoWarning() {
        for (int round = 0; round < 20; round++) {
            try (Cluster six = new Cluster()) {
                List<GossipNode> nodes = IntStream.range(0, 6)
                        .mapToObj(number -> six.start("n" + number, spec -> spec.secret(KEY)))
                        .toList();
                Cluster.awaitMet(nodes.getFirst(), "n1");
                Flux.fromIterable(nodes).concatMap(GossipNode::leave).blockLast(Cluster.LIMIT);
            }
        }
        assertThat(log.warnings()).isEmpty();
    }

    private static Address addressOf(ServerSocket server) {
        return new Address(server.getInetAddress().getHostAddress(), server.getLocalPort());
    }

    /** Accepts one connection, and closes the port as a stopping node does. */
    private static Socket acceptLast(ServerSocket server) throws IOException {
        try (server) {
            server.setSoTimeout(LIMIT_MILLIS);
            return server.accept();
        }
    }

    private static SSLEngine engine(String version, boolean isClient) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                CERTIFICATE.toKeyManagerFactory().getKeyManagers(),
                InsecureTrustManagerFactory.INSTANCE.getTrustManagers(),
                null);
        SSLEngine engine = context.createSSLEngine();
        engine.setEnabledProtocols(new String[] {version});
        engine.setUseClientMode(isClient);
        engine.setNeedClientAuth(true);
        engine.beginHandshake();
        return engine;
    }

    /** Performs so many steps of a handshake, and ends the connection. Returns false if the handshake was complete. */
    private static boolean abortAfter(int steps, Socket socket, SSLEngine engine, Abort abort) throws IOException {
        try (socket) {
            socket.setSoTimeout(LIMIT_MILLIS);
            socket.setTcpNoDelay(true);
            for (int step = 0; step < steps; step++) {
                switch (engine.getHandshakeStatus()) {
                    case NEED_WRAP -> send(engine, socket);
                    case NEED_UNWRAP -> receive(engine, socket);
                    case NEED_TASK -> engine.getDelegatedTask().run();
                    default -> {}
                }
            }
            boolean isIncomplete = engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING;
            if (abort == Abort.RESET) {
                socket.setSoLinger(true, 0);
            } else {
                cancel(engine, socket);
            }
            return isIncomplete;
        }
    }

    private static void cancel(SSLEngine engine, Socket socket) throws IOException {
        engine.closeOutbound();
        ByteBuffer alerts = ByteBuffer.allocate(4 * engine.getSession().getPacketBufferSize());
        while (!engine.isOutboundDone()) {
            engine.wrap(ByteBuffer.allocate(0), alerts);
        }
        socket.getOutputStream().write(alerts.array(), 0, alerts.position());
    }

    private static void send(SSLEngine engine, Socket socket) throws IOException {
        ByteBuffer record = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), record);
        socket.getOutputStream().write(record.array(), 0, record.position());
    }

    private static void receive(SSLEngine engine, Socket socket) throws IOException {
        ByteBuffer record = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        record.put(socket.getInputStream().readNBytes(5));
        record.put(socket.getInputStream().readNBytes(record.getChar(3)));
        engine.unwrap(record.flip(), ByteBuffer.allocate(engine.getSession().getApplicationBufferSize()));
    }
}
