package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.rsocket.bounds.Bound;
import io.fluxgossip.rsocket.wire.Frame;
import io.fluxgossip.rsocket.wire.Wire;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that a healthy peer replicates within a second although another peer exceeds a bound. */
@Tag("slow")
class HealthyPeerTest {

    private static final TopicSpec<String, String> SPEC = TopicSpec.of("t", Codec.utf8(), Codec.utf8());

    @AutoClose
    private final Cluster cluster = new Cluster();

    @AutoClose
    private final LogLines log = new LogLines();

    /**
     * Asserts that one of three writes arrives within a second. The others may be delayed by a stall of the machine.
     */
    private static void assertReplicatesSoon(GossipNode healthy, GossipNode node) {
        Await.until("they have met", () -> healthy.currentMembers().size() == 1);
        assertThat(LongStream.range(0, 3).map(time -> millisUntilSeen("v" + time, healthy, node)))
                .anyMatch(millis -> millis < 1_000);
    }

    private static long millisUntilSeen(String value, GossipNode from, GossipNode to) {
        long begin = System.nanoTime();
        from.topic(SPEC).put("k", value).block(Cluster.LIMIT);
        Await.until(value, () -> value.equals(to.topic(SPEC).get("k")));
        return Duration.ofNanos(System.nanoTime() - begin).toMillis();
    }

    @Test
    void requestsFromOneAddressAreAnsweredAtABoundedRate() throws IOException {
        GossipNode node =
                cluster.start("a", spec -> spec.socket(socket -> socket.bound(Bound.REQUESTS_PER_SECOND, 20)));
        byte[] exchange = Wire.bytes(new Frame.Tell(new Message.Exchange(List.of())));
        try (RawPeer peer = new RawPeer(node.address()).greet("x")) {
            for (int i = 0; i < 100; i++) {
                peer.begin(RawPeer.REQUEST_RESPONSE, RawPeer.NO_FLAGS, exchange);
            }
            log.await("more than 20 requests a second from one address (Bound.REQUESTS_PER_SECOND)");
        }
        assertReplicatesSoon(cluster.start("b"), node);
    }

    /** Of the eight handshakes that may be in progress, two may be from one address. */
    @Test
    void unfinishedTlsHandshakeIsEvictedAndHealthyPeerReplicates() throws IOException {
        CertificateAuthority authority = CertificateAuthority.named("authority");
        GossipNode node = cluster.start(
                "a", spec -> spec.tls(authority.tls("a")).socket(socket -> socket.bound(Bound.HANDSHAKES, 8)));
        byte[] hello = PeerAttack.clientHello();
        try (RawPeer first = new RawPeer(node.address()).write(hello);
                RawPeer second = new RawPeer(node.address()).write(hello);
                RawPeer third = new RawPeer(node.address()).write(hello)) {
            log.await("connection from", "more than 8 TLS handshakes under way (Bound.HANDSHAKES)");
            assertReplicatesSoon(cluster.start("b", spec -> spec.tls(authority.tls("b"))), node);
            assertThat(List.of(first, second, third)).doesNotContainNull();
        }
    }

    /**
     * The core pushes only when the connection has room. This bound covers all data that is written without that check.
     */
    @Test
    void sendQueueForPeerThatDoesNotReadIsBounded() throws IOException {
        InspectableTransport transport = new InspectableTransport(RSocketSpec.DEFAULT.withMaxMessageBytes(128 << 10));
        GossipNode node = cluster.own(NodeSpec.of("test", "a")
                .start(transport)
                .blockOptional(Cluster.LIMIT)
                .orElseThrow());
        try (RawPeer peer = new RawPeer(node.address()).greet("x")) {
            SocketLink link = transport.links().iterator().next();
            for (int i = 0; i < 200; i++) {
                link.send(largePush());
            }
            log.await("more than 4 messages' worth of data that it does not read (Bound.QUEUED_SIZE)");
            assertReplicatesSoon(cluster.start("b"), node);
            assertThat(peer).isNotNull();
        }
    }

    private static Message.Push largePush() {
        NodeId origin = new NodeId("a", 1);
        Entry entry = new Entry(Bytes.utf8("k"), Bytes.wrap(new byte[100_000]), new Version(1, origin));
        return new Message.Push("another", Delta.of(new Segment(origin, 0, 1, List.of(entry))));
    }
}
