package io.fluxgossip.rsocket;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Seeds;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.model.Address;
import io.fluxgossip.rsocket.tls.Tls;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import reactor.netty.DisposableServer;
import reactor.netty.tcp.TcpServer;

/**
 * Checks that a node without a valid certificate is refused, that both sides log the reason, and that no data is
 * replicated.
 */
class TlsRefusalTest {

    private static final TopicSpec<String, String> SPEC = TopicSpec.of("t", Codec.utf8(), Codec.utf8());

    private final CertificateAuthority authority = CertificateAuthority.named("authority");
    private final CertificateAuthority stranger = CertificateAuthority.named("stranger");

    @AutoClose
    private final Cluster cluster = new Cluster();

    @AutoClose
    private final LogLines log = new LogLines();

    private GossipNode node;

    @BeforeEach
    void start() {
        node = cluster.start("a", spec -> spec.tls(authority.tls("a")));
        node.topic(SPEC).put("ours", "1").block(Cluster.LIMIT);
    }

    /** Starts a second node that dials the first one and holds an entry that must not be replicated. */
    private GossipNode intruder(UnaryOperator<RSocketGossip> change) {
        GossipNode intruder = cluster.start("b", change);
        intruder.topic(SPEC).put("theirs", "1").block(Cluster.LIMIT);
        return intruder;
    }

    private void assertNothingWasReplicated(GossipNode intruder) {
        assertThat(node.currentMembers()).isEmpty();
        assertThat(node.topic(SPEC).get("theirs")).isNull();
        assertThat(intruder.topic(SPEC).get("ours")).isNull();
    }

    @Test
    void aNodeWithACertificateOfAnotherAuthorityIsRefused() {
        GossipNode intruder = intruder(spec -> spec.tls(Tls.from(Mono.just(stranger.credentials("b", authority)))));
        log.await("connection from", "the certificate is not signed by a trusted authority");
        log.await("connection to", "the peer refuses the certificate");
        assertNothingWasReplicated(intruder);
    }

    @Test
    void aNodeThatDoesNotTrustTheOtherRefusesIt() {
        GossipNode intruder = intruder(spec -> spec.tls(stranger.tls("b")));
        log.await("connection to", "the certificate is not signed by a trusted authority");
        log.await("connection from", "the peer refuses the certificate");
        assertNothingWasReplicated(intruder);
    }

    @Test
    void aNodeWithACertificateForAnotherNameIsRefused() {
        GossipNode intruder = intruder(spec -> spec.tls(authority.tls("c")));
        log.await("connection from", "a certificate for c, leaf may not speak for b");
        log.await("connection to", "refused by the peer", "a certificate for c, leaf may not speak for b");
        assertNothingWasReplicated(intruder);
    }

    /** The listening node presents a certificate for a name other than the one in its hello. */
    @Test
    void aNodeThatIsDialledAndHasACertificateForAnotherNameIsRefused() {
        GossipNode impostor = cluster.own(RSocketGossip.cluster("test")
                .name("c")
                .tls(authority.tls("b").identity((certificate, peer) -> true))
                .startNow(Cluster.LIMIT));
        GossipNode caller = cluster.own(RSocketGossip.cluster("test")
                .name("d")
                .seeds(Seeds.fixed(impostor.address().toString()))
                .tls(authority.tls("d"))
                .startNow(Cluster.LIMIT));
        log.await("connection to", "a certificate for b, leaf may not speak for c");
        log.await("connection from", "refused by the peer", "a certificate for b, leaf may not speak for c");
        assertThat(caller.currentMembers()).isEmpty();
    }

    @Test
    void aNodeWithoutTlsIsRefused() {
        GossipNode intruder = intruder(spec -> spec);
        log.await("connection from", "it has connected without TLS");
        log.await("connection to", "it speaks TLS, and this node has neither");
        assertNothingWasReplicated(intruder);
    }

    @Test
    void nodeWithTlsCannotJoinNodeWithoutTls() {
        GossipNode plain = cluster.own(RSocketGossip.cluster("test").name("c").startNow(Cluster.LIMIT));
        GossipNode caller = cluster.own(RSocketGossip.cluster("test")
                .name("d")
                .seeds(Seeds.fixed(plain.address().toString()))
                .tls(authority.tls("d"))
                .startNow(Cluster.LIMIT));
        log.await("connection from", "it speaks TLS, and this node has neither");
        log.await("connection to", "it has neither a key nor a certificate", "ssl.optional");
        assertThat(caller.currentMembers()).isEmpty();
    }

    @Test
    void handshakeThatAProxyCutsLeadsToNoAdviceAgainstEncryption() {
        AtomicInteger connections = new AtomicInteger();
        DisposableServer cutting = TcpServer.create()
                .host("127.0.0.1")
                .handle((in, _) -> in.receive().next().then())
                .doOnConnection(connection -> connection.markPersistent(false))
                .bindNow(Cluster.LIMIT);
        try (StallingProxy proxy = new StallingProxy(
                () -> connections.incrementAndGet() == 1 ? new Address("127.0.0.1", cutting.port()) : node.address())) {
            GossipNode caller = intruder(spec -> spec.tls(authority.tls("b")).seeds(Seeds.fixed(proxy.address())));
            Cluster.awaitMet(caller, "a");

            assertThat(connections).hasValueGreaterThan(1);
            assertThat(log.all()).noneMatch(line -> line.contains("optionalEncryption"));
            assertThat(log.count("refused: connection to")).isZero();
        } finally {
            cutting.disposeNow(Cluster.LIMIT);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void aClientWithoutACertificateIsRefused(String version) throws Exception {
        assertRefused(version, new KeyManager[0]);
        log.await("connection from", "the peer has sent no certificate");
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void aClientWithAnExpiredCertificateIsRefused(String version) throws Exception {
        X509Bundle expired = authority.issue("b", Instant.now().minus(Duration.ofDays(1)));
        assertRefused(version, expired.toKeyManagerFactory().getKeyManagers());
        log.await("connection from", "the certificate has expired");
    }

    @Test
    void aClientWhoseCertificateIsNotValidYetIsRefused() throws Exception {
        Instant tomorrow = Instant.now().plus(Duration.ofDays(1));
        X509Bundle early = authority.issue("b", tomorrow, tomorrow.plus(Duration.ofDays(1)));
        assertRefused("TLSv1.3", early.toKeyManagerFactory().getKeyManagers());
        log.await("connection from", "the certificate is not valid yet");
    }

    /** A client of OpenSSL does not encrypt an alert before it has sent its own handshake. */
    @Test
    void unencryptedAlertOfAClientIsNamed() throws Exception {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), hello);
        byte[] unknownAuthority = {21, 3, 3, 0, 2, 2, 48};
        try (Socket socket = new Socket(node.address().host(), node.address().port())) {
            socket.getOutputStream().write(hello.put(unknownAuthority).array(), 0, hello.position());

            log.await("connection from", "the peer refuses the certificate", "(alert unknown_ca)");
        }
    }

    @Test
    void serverOfAnotherProtocolIsNamed() {
        dialServerThatAnswers("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(UTF_8), "it answers in another protocol");
    }

    @Test
    void overloadedServerIsNamed() {
        byte[] internalError = {21, 3, 3, 0, 2, 2, 80};
        dialServerThatAnswers(internalError, "the peer cannot take a TLS handshake at the moment");
    }

    private void dialServerThatAnswers(byte[] answer, String expectedReason) {
        DisposableServer server = TcpServer.create()
                .host("127.0.0.1")
                .handle((in, out) -> out.sendByteArray(in.receive().map(_ -> answer)))
                .bindNow(Cluster.LIMIT);
        try {
            intruder(spec -> spec.tls(authority.tls("b")).seeds(Seeds.fixed("127.0.0.1:" + server.port())));
            log.await("connection to", expectedReason);
        } finally {
            server.disposeNow(Cluster.LIMIT);
        }
    }

    /**
     * Asserts that a client receives the TLS alert although it sends data right after the handshake, as a node would.
     */
    private void assertRefused(String version, KeyManager[] keys) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys, new TrustManager[] {authority.bundle().toTrustManager()}, null);
        try (SSLSocket socket = (SSLSocket) context.getSocketFactory()
                .createSocket(node.address().host(), node.address().port())) {
            socket.setEnabledProtocols(new String[] {version});
            assertThatThrownBy(() -> speak(socket))
                    .isInstanceOf(SSLException.class)
                    .hasMessageContaining("Received fatal alert");
        }
    }

    private static void speak(SSLSocket socket) throws IOException {
        socket.startHandshake();
        socket.getOutputStream().write(new byte[10_000]);
        assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }
}
