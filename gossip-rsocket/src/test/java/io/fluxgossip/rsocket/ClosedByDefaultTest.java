package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.rsocket.bounds.Bound;
import io.fluxgossip.rsocket.secret.Keyring;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/** A node is open to strangers only if it was told so, and a running cluster can be closed without a loss. */
class ClosedByDefaultTest {

    private static final Duration LIMIT = Cluster.LIMIT;
    private static final TopicSpec<String, String> FLAGS = TopicSpec.of("flags", Codec.utf8(), Codec.utf8());
    private static final String OLD = "an old key of 24 letters";
    private static final String NEW = "a new key of 24 letters.";
    private final List<GossipNode> nodes = new ArrayList<>();
    private final LogLines log = new LogLines();

    @AfterEach
    void close() {
        log.close();
        nodes.forEach(GossipNode::dispose);
    }

    /** Returns settings with a new random name. */
    private static RSocketGossip open() {
        return RSocketGossip.cluster("shop");
    }

    private static RSocketGossip keyed() {
        return open().secret(Keyring.of(OLD));
    }

    private GossipNode start(RSocketGossip settings) {
        GossipNode node = settings.startNow(LIMIT);
        nodes.add(node);
        return node;
    }

    private GossipNode join(RSocketGossip settings, GossipNode seed) {
        return start(settings.seeds(Seeds.fixed("127.0.0.1:" + seed.address().port())));
    }

    private static void awaitRefusal(GossipNode node, String reason) {
        Await.until(reason, () -> node.currentHealth().reasons().toString().contains(reason));
        assertThat(node.currentHealth().state()).isEqualTo(Health.State.JOINING);
    }

    @Test
    void nodeThatWouldAdmitAnyoneBeyondLoopbackDoesNotStart() {
        RSocketGossip optionalTls = open().name("a")
                .tls(CertificateAuthority.named("authority").tls("a").optional());

        assertThat(List.of(open(), open().optionalEncryption(), optionalTls))
                .allSatisfy(settings -> assertThatThrownBy(() -> start(settings.bind("0.0.0.0", 0)))
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageContainingAll("openssl rand", "fluxgossip.keys", "--insecure"));
    }

    @Test
    void loopbackNeedsNothingAndInsecureAdmitsAnyone() {
        Cluster.awaitMet(join(open(), start(open().name("a").bind("localhost", 0))), "a");
        Cluster.awaitMet(join(open(), start(open().name("b").bind("0.0.0.0", 0).insecure())), "b");
    }

    @Test
    void keyWinsOverInsecureAndOverOptionalEncryptionAlone() {
        awaitRefusal(join(open(), start(keyed().insecure())), "it speaks TLS");
        awaitRefusal(join(open(), start(keyed().optionalEncryption())), "only the side that listens has a cluster key");
    }

    @Test
    void observerListensOnLoopbackWhateverItsSettingsSay() {
        GossipNode observer = join(keyed().bind("0.0.0.0", 0).observer(), start(keyed()));

        observer.topic(FLAGS).ready().block(LIMIT);
        assertThat(observer.address().host()).isEqualTo("127.0.0.1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "${SHOP_GOSSIP_CLUSTER_KEY}", "$(SHOP_GOSSIP_CLUSTER_KEY)"})
    void keyThatHasNotArrivedIsRefused(String key) {
        assertThatThrownBy(() -> Keyring.of(key)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void proxyBetweenNodesWithAKeyReadsNothing() throws IOException {
        ByteArrayOutputStream seen = new ByteArrayOutputStream();
        GossipNode member = start(keyed().name("confidential-member"));
        try (ServerSocket proxy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            GossipNode reader = start(keyed().observer().seeds(Seeds.fixed("127.0.0.1:" + proxy.getLocalPort())));
            member.topic(FLAGS).put("session", "confidential-value").block(LIMIT);
            try (Socket from = proxy.accept();
                    Socket to = new Socket(
                            InetAddress.getLoopbackAddress(), member.address().port())) {
                new Thread(() -> forward(from, to, seen)).start();
                new Thread(() -> forward(to, from, seen)).start();
                Await.until("the value", () -> reader.topic(FLAGS).containsKey("session"));
            }
        }

        assertThat(seen.toString(StandardCharsets.ISO_8859_1)).isNotEmpty().doesNotContain("confidential", "shop");
    }

    private static void forward(Socket from, Socket to, ByteArrayOutputStream seen) {
        byte[] buffer = new byte[4_096];
        try {
            for (int count = from.getInputStream().read(buffer);
                    count > 0;
                    count = from.getInputStream().read(buffer)) {
                seen.write(buffer, 0, count);
                to.getOutputStream().write(buffer, 0, count);
            }
        } catch (IOException closed) {
            // The test has ended.
        }
    }

    @Test
    void nodeThatEncryptsInOneStepStaysJoiningAndNamesTheStep() {
        RSocketGossip withTls =
                open().name("b").tls(CertificateAuthority.named("authority").tls("b"));
        GossipNode old = start(open());

        for (RSocketGossip settings : List.of(keyed(), withTls)) {
            awaitRefusal(join(settings, old), "fluxgossip.ssl.optional");
        }
    }

    @Test
    @Tag("slow")
    void openClusterGetsAKeyAndThenCertificatesWithoutAStop() {
        CertificateAuthority authority = CertificateAuthority.named("authority");
        RSocketGossip certified = keyed().tls(authority.tls("shop").identity((certificate, node) -> true));
        GossipNode running = start(open());
        running.topic(FLAGS).put("search", "on").block(LIMIT);

        for (RSocketGossip step :
                List.of(keyed().optionalEncryption().insecure(), keyed(), certified.optionalEncryption(), certified)) {
            GossipNode next = join(step.name("step-" + nodes.size()), running);
            next.topic(FLAGS).ready().then(running.leave()).block(LIMIT);
            running = next;
        }

        assertThat(running.topic(FLAGS).get("search")).isEqualTo("on");
        awaitRefusal(join(keyed(), running), "refuses the certificate");
    }

    @Test
    @Tag("slow")
    void connectionEndsWhenItsKeyIsWithdrawn() {
        Keyring keys = Keyring.of(OLD);
        GossipNode member = start(open().name("a").secret(keys));
        GossipNode outdated = join(keyed().name("b"), member);
        Topic<String, String> copy = outdated.topic(FLAGS);
        copy.ready().block(LIMIT);

        keys.replace(NEW);

        log.await("b@", "made with another cluster key");
        Await.until("the end of the connection", () -> member.currentMembers().isEmpty());
        member.topic(FLAGS).put("search", "on").block(LIMIT);
        assertThat(copy.size()).isZero();
    }

    @Test
    @Tag("slow")
    void outdatedConnectionIsClosedAtTheDeadlineAlthoughItsPeerDoesNotRead() {
        InspectableTransport transport = new InspectableTransport(
                RSocketSpec.DEFAULT.secret(Keyring.of(OLD)).bound(Bound.QUEUED_SIZE, 1_000));
        GossipNode member =
                NodeSpec.of("shop", "a").start(transport).blockOptional(LIMIT).orElseThrow();
        nodes.add(member);
        try (StallingProxy proxy = new StallingProxy(member.address())) {
            start(keyed().name("b").seeds(Seeds.fixed(proxy.address())));
            Await.until("the join", () -> !member.currentMembers().isEmpty());
            SocketLink link = transport.links().iterator().next();
            Channel channel = link.socket().channel();
            proxy.stall();
            ChannelFuture backlog = channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[16 << 20]));

            new ConnectionRenewal(List.of(link), address -> Mono.empty())
                    .replace(outdated -> true, Duration.ofMillis(16))
                    .block(LIMIT);

            assertThat(Mono.fromCallable(channel::isOpen)
                            .subscribeOn(link.eventLoop())
                            .block(LIMIT))
                    .isFalse();
            assertThat(backlog.isSuccess()).isFalse();
        }
    }

    @Test
    @Tag("slow")
    void handshakesBeyondTheRateAreRefusedBeforeAnyComputation() throws IOException {
        GossipNode node = start(keyed().socket(socket -> socket.bound(Bound.HANDSHAKES_PER_SECOND, 1)));

        for (int i = 0; i < 20; i++) {
            try (Socket stranger =
                    new Socket(InetAddress.getLoopbackAddress(), node.address().port())) {
                stranger.getOutputStream().write(new byte[] {22, 3, 3});
            }
        }

        log.await("Bound.HANDSHAKES_PER_SECOND");
        join(keyed(), node).topic(FLAGS).ready().block(LIMIT);
    }
}
