package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipMeter;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Rights;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Hello;
import io.fluxgossip.protocol.message.MemberState;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.rsocket.wire.Frame;
import io.fluxgossip.rsocket.wire.FrameReader;
import io.fluxgossip.rsocket.wire.FrameWriter;
import io.fluxgossip.rsocket.wire.Origins;
import io.fluxgossip.rsocket.wire.Wire;
import io.fluxgossip.storm.SampleSize;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.buffer.ByteBufAllocator;
import io.rsocket.Payload;
import io.rsocket.RSocket;
import io.rsocket.core.RSocketConnector;
import io.rsocket.transport.netty.client.TcpClientTransport;
import io.rsocket.util.ByteBufPayload;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;

/**
 * Checks that foreign nodes and malformed or oversized input are refused with a reason and counted, and that the node
 * keeps working.
 */
@Tag("slow")
class RefusalTest {

    private static final TopicSpec<String, String> SPEC = TopicSpec.of("t", Codec.utf8(), Codec.utf8());

    @AutoClose
    private final Cluster cluster = new Cluster();

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

    @AutoClose
    private final LogLines log = new LogLines();

    private GossipNode node() {
        return cluster.start("a", spec -> spec.meters(registry));
    }

    private double refused() {
        return registry.get(GossipMeter.REFUSED.meterName()).functionCounter().count();
    }

    private boolean isLogged(String... parts) {
        return log.countAtAnyLevel(parts) > 0;
    }

    /** Asserts that the node still accepts a connection and replicates over it. */
    private void assertAlive(GossipNode node) {
        node.topic(SPEC).put("alive", "yes").block(Cluster.LIMIT);
        Topic<String, String> copy = cluster.start("witness", spec -> spec.seeds(Seeds.fixed(node.address())))
                .topic(SPEC);
        Await.until("the write on a new peer", () -> "yes".equals(copy.get("alive")));
    }

    @Test
    void streamIdsOutOfOrderAndIgnorableFramesAreAcceptedButNoIdTwice() throws IOException {
        GossipNode a = node();
        Topic<String, String> topic = a.topic(SPEC);
        try (RawPeer peer = new RawPeer(a.address()).greet("raw")) {
            peer.frame(0, 0x30, 0x200, new byte[8]);
            for (int stream : List.of(9, 3, 7, 5)) {
                Entry entry =
                        new Entry(Bytes.utf8("k" + stream), Bytes.utf8("v"), new Version(stream, new NodeId("raw", 1)));
                Segment segment = new Segment(entry.origin(), stream - 1, stream, List.of(entry));
                peer.frame(
                        stream,
                        RawPeer.FIRE_AND_FORGET,
                        RawPeer.NO_FLAGS,
                        Wire.bytes(new Frame.Tell(new Message.Push("t", Delta.of(segment)))));
            }
            Await.until("four writes", () -> topic.size() == 4);
            assertThat(refused()).isZero();

            assertThat(peer.frame(7, RawPeer.FIRE_AND_FORGET, RawPeer.NO_FLAGS, new byte[1])
                            .readToEnd())
                    .contains("out of order");
        }
    }

    @Test
    void nodeThatFetchesManyTopicsStaysWithinTheLimitsOfItsPeer() {
        GossipNode a = node();
        List<TopicSpec<String, String>> specs = IntStream.range(0, 200)
                .mapToObj(i -> TopicSpec.of("t" + i, Codec.utf8(), Codec.utf8()))
                .toList();
        specs.forEach(spec -> a.topic(spec)
                .putAll(Flux.range(0, 100).map(i -> Map.entry("k" + i, "v".repeat(1_000))))
                .block(Cluster.LIMIT));

        GossipNode b = cluster.start("b");
        specs.forEach(b::topic);
        b.ready().block(Cluster.LIMIT);

        assertThat(specs).allMatch(spec -> b.topic(spec).size() == 100);
        assertThat(refused()).isZero();
        assertThat(isLogged("requests")).isFalse();
    }

    @Test
    void nodesOfTwoClustersRefuseEachOtherAndEachSaysWhy() {
        GossipNode a = node();
        cluster.own(RSocketGossip.cluster("other")
                .name("b")
                .seeds(Seeds.fixed(a.address().toString()))
                .startNow(Cluster.LIMIT));
        Await.until(
                "said by the one called",
                () -> isLogged("connection from", "this is cluster 'test', b belongs to cluster 'other'"));
        Await.until(
                "said by the caller",
                () -> isLogged(
                        "connection to",
                        "refused by the peer",
                        "this is cluster 'test', b belongs to cluster 'other'"));
        assertAlive(a);
    }

    @Test
    void nodeWithoutMembershipRightIsRefusedWhicheverSideDials() {
        cluster.start("listening");
        GossipNode node = cluster.start("a", spec -> spec.rights(Rights.ALL.among("b"::equals)));
        Await.until(
                "said to the one called",
                () -> isLogged("connection to", "its rights do not allow listening to be a member"));
        cluster.start("calling");
        Await.until(
                "said to the caller",
                () -> isLogged("refused by the peer", "its rights do not allow calling to be a member"));
        assertThat(node.currentMembers()).isEmpty();
    }

    /** Connects a plain RSocket client and sends a hello, so that the test can send arbitrary frames. */
    private static RSocket stranger(GossipNode node, String name) {
        RSocket rsocket = RSocketConnector.create()
                .fragment(FrameFilter.FRAGMENT_BYTES)
                .connect(TcpClientTransport.create(
                        node.address().host(), node.address().port()))
                .blockOptional(Cluster.LIMIT)
                .orElseThrow();
        Frame welcome = ask(
                rsocket, new Frame.Greeting(new Hello("test", 1, MemberState.of(new NodeId(name, 1), "", Map.of()))));
        assertThat(welcome).isInstanceOf(Frame.Welcome.class);
        return rsocket;
    }

    private static Frame ask(RSocket rsocket, Frame frame) {
        return ask(rsocket, ByteBufPayload.create(new FrameWriter(frame).write(ByteBufAllocator.DEFAULT)));
    }

    private static Frame ask(RSocket rsocket, Payload payload) {
        Payload answer =
                rsocket.requestResponse(payload).blockOptional(Cluster.LIMIT).orElseThrow();
        try {
            return FrameReader.read(answer.sliceData(), new Origins());
        } finally {
            answer.release();
        }
    }

    @Test
    void malformedFramesAreRefusedAndConnectionStaysOpen() {
        GossipNode a = node();
        RSocket stranger = stranger(a, "stranger");
        SplittableRandom random = new SplittableRandom(1);
        int rounds = SampleSize.of(300, 1_000);
        for (int i = 0; i < rounds; i++) {
            byte[] noise = new byte[random.nextInt(1, 200)];
            random.nextBytes(noise);
            noise[0] = (byte) 0xFF;
            assertThat(ask(stranger, ByteBufPayload.create(noise))).isInstanceOf(Frame.Refusal.class);
            stranger.fireAndForget(ByteBufPayload.create(noise)).block(Cluster.LIMIT);
            Payload piece = stranger.requestStream(ByteBufPayload.create(noise)).blockLast(Cluster.LIMIT);
            Objects.requireNonNull(piece).release();
        }
        Await.until("all are counted", () -> refused() >= 3 * rounds);
        assertThat(ask(stranger, new Frame.Tell(new Message.Exchange(List.of()))))
                .isInstanceOf(Frame.Tell.class);
        stranger.dispose();
        assertAlive(a);
    }

    @Test
    void requestBeforeHelloIsRefused() {
        GossipNode a = node();
        RSocket rude = RSocketConnector.create()
                .connect(TcpClientTransport.create(
                        a.address().host(), a.address().port()))
                .blockOptional(Cluster.LIMIT)
                .orElseThrow();
        Frame answer = ask(rude, new Frame.Tell(new Message.Exchange(List.of())));
        assertThat(answer)
                .isInstanceOfSatisfying(
                        Frame.Refusal.class,
                        refusal -> assertThat(refusal.reason()).contains("the first thing to say is hello"));
        rude.dispose();
    }

    @Test
    void oversizedMessageIsRefusedAndNodeKeepsServing() {
        GossipNode a = node();
        RSocket stranger = stranger(a, "stranger");
        byte[] tooLarge = new byte[(1 << 20) + 100];
        assertThatThrownBy(() -> stranger.requestResponse(ByteBufPayload.create(tooLarge))
                        .block(Cluster.LIMIT))
                .hasMessageContaining("1048576");
        stranger.fireAndForget(ByteBufPayload.create(tooLarge)).block(Cluster.LIMIT);
        Await.until("both are counted", () -> refused() == 2);
        assertThat(isLogged("the limit is 1048576 bytes (RSocketSpec.maxMessageBytes)"))
                .isTrue();
        assertAlive(a);
        RSocket another = stranger(a, "another");
        assertThat(ask(another, new Frame.Tell(new Message.Exchange(List.of()))))
                .isInstanceOf(Frame.Tell.class);
        stranger.dispose();
        another.dispose();
    }

    @Test
    void oversizedFrameClosesConnectionAndLogsLimit() throws IOException {
        GossipNode a = node();
        try (Socket raw = new Socket(a.address().host(), a.address().port())) {
            OutputStream out = raw.getOutputStream();
            out.write(new byte[] {(byte) 0xFF, (byte) 0xFF, (byte) 0xFF});
            out.write(new byte[100]);
            out.flush();
            Await.until("refused", () -> isLogged("a frame of 16777215 bytes, limit 8192"));
            assertThat(isClosed(raw)).isTrue();
        }
        assertAlive(a);
    }

    /**
     * Whether the node closed the socket after sending a reason, or reset it, which happens if input was still unread.
     */
    private static boolean isClosed(Socket raw) throws IOException {
        try {
            return raw.getInputStream().readAllBytes().length > 0;
        } catch (SocketException reset) {
            return true;
        }
    }
}
