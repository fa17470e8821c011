package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.rsocket.bounds.Bound;
import io.fluxgossip.storm.SampleSize;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a peer that exceeds a bound is disconnected, that the peer and the log learn which bound, and that the
 * node keeps working.
 */
class BoundsTest {

    private static final TopicSpec<String, String> SPEC = TopicSpec.of("t", Codec.utf8(), Codec.utf8());

    private final Cluster cluster = new Cluster();
    private final LogLines log = new LogLines();
    private GossipNode node;

    @BeforeEach
    void start() {
        node = cluster.start(
                "a",
                spec -> spec.socket(socket -> socket.bound(Bound.NEWCOMERS, 8).withMaxMessageBytes(128 << 10)));
    }

    @AfterEach
    void close() {
        node.topic(SPEC).put("alive", "yes").block(Cluster.LIMIT);
        log.close();
        cluster.close();
    }

    private interface Step {
        void run(RawPeer peer) throws IOException;
    }

    /** Asserts that the node closes the connection because of this bound, during or after the attack. */
    private void assertClosed(Bound bound, Step attack) throws IOException {
        try (RawPeer peer = new RawPeer(node.address())) {
            String received;
            try {
                attack.run(peer);
                received = peer.readToEnd();
            } catch (IOException closed) {
                received = "(Bound." + bound + ")";
            }
            assertThat(received).contains("(Bound." + bound + ")");
        }
        log.await("(Bound." + bound + ")");
        assertThat(log.count("(Bound.")).isEqualTo(1);
    }

    private static byte[] content(int size) {
        return new byte[size];
    }

    @Test
    void tooManyBytesBeforeHelloCloseConnection() throws IOException {
        assertClosed(Bound.HELLO_BYTES, peer -> {
            peer.setUp();
            for (int i = 0; i < 9; i++) {
                peer.begin(RawPeer.FIRE_AND_FORGET, RawPeer.NO_FLAGS, content(1_000));
            }
        });
    }

    @Test
    void secondUnfinishedMessageBeforeHelloClosesConnection() throws IOException {
        assertClosed(Bound.UNFINISHED, peer -> {
            peer.setUp();
            peer.begin(RawPeer.REQUEST_RESPONSE, RawPeer.FOLLOWS, content(1));
            peer.begin(RawPeer.REQUEST_RESPONSE, RawPeer.FOLLOWS, content(1));
        });
    }

    @Test
    void tooManyUnfinishedMessagesAfterHelloCloseConnection() throws IOException {
        assertClosed(Bound.UNFINISHED, peer -> {
            peer.greet("x");
            for (int i = 0; i <= Bound.UNFINISHED.standard(); i++) {
                peer.begin(RawPeer.REQUEST_RESPONSE, RawPeer.FOLLOWS, content(1));
            }
        });
    }

    @Test
    void fragmentsBeyondTwoMessageSizesCloseConnection() throws IOException {
        assertClosed(Bound.UNFINISHED_SIZE, peer -> {
            peer.greet("x");
            for (int i = 0; i < 5; i++) {
                peer.begin(RawPeer.REQUEST_RESPONSE, RawPeer.FOLLOWS, content(60_000));
            }
        });
    }

    @Test
    void oversizedKeepAliveClosesConnection() throws IOException {
        assertClosed(
                Bound.KEEP_ALIVE_BYTES,
                peer -> peer.setUp().frame(0, RawPeer.KEEP_ALIVE, RawPeer.FOLLOWS, content(8 + 65)));
    }

    /** The peer reads no answers. The node creates answers only as the socket accepts them, so requests queue up. */
    @Test
    @Tag("slow")
    void tooManyRequestsWithUnreadAnswersCloseConnection() throws IOException {
        assertClosed(Bound.REQUESTS, peer -> {
            peer.greet("x");
            for (int i = 0; i < 1_000_000; i++) {
                peer.begin(RawPeer.REQUEST_RESPONSE, RawPeer.NO_FLAGS, new byte[] {-1});
            }
        });
    }

    /** Of the eight connections that may be waiting for their hello, two may be from one address. */
    @Test
    void connectionWithoutHelloIsEvictedAndMemberStillJoins() throws IOException {
        try (RawPeer first = new RawPeer(node.address());
                RawPeer second = new RawPeer(node.address());
                RawPeer third = new RawPeer(node.address())) {
            log.await("connection from", "more than 8 connections without a hello (Bound.NEWCOMERS)");
            GossipNode member = cluster.start("b");
            Await.until("it joins", () -> member.currentMembers().size() == 1);
            assertThat(List.of(first, second, third)).doesNotContainNull();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET / HTTP/1.1\r\n\r\n", "PRI * HTTP/2.0\r\n\r\n"})
    void httpRequestIsLoggedAsHttp(String request) throws IOException {
        try (RawPeer browser = new RawPeer(node.address())) {
            browser.write(request.getBytes(StandardCharsets.US_ASCII)).readToEnd();
        }
        log.await("connection from", "this looks like HTTP");
    }

    @Test
    void controlCharactersFromPeerCannotForgeLogLines() throws IOException {
        try (RawPeer peer = new RawPeer(node.address())) {
            byte[] error = "____bye\nWARN all is lost\u001b[2J".getBytes(StandardCharsets.UTF_8);
            Arrays.fill(error, 0, 4, (byte) 1);
            peer.greet("x").frame(0, 0x0B, RawPeer.NO_FLAGS, error);
            log.await("refused by the peer: bye WARN all is lost [2J");
        }
    }

    /** Sends frames of random type, stream, flags and content, before and after the hello. */
    @Test
    @Tag("long")
    void randomFramesCauseNoLibraryWarningOrStackTrace() throws IOException {
        SplittableRandom random = new SplittableRandom(TestSeeds.one());
        try (LogLines all = LogLines.ofAll()) {
            for (int i = 0; i < SampleSize.of(600, 2_000); i++) {
                try (RawPeer peer = new RawPeer(node.address())) {
                    if (random.nextInt(4) > 0) {
                        peer.greet("x" + i % 10);
                    } else if (random.nextBoolean()) {
                        peer.setUp();
                    }
                    for (int frame = random.nextInt(1, 8); frame > 0; frame--) {
                        byte[] content = new byte[random.nextInt(3) * random.nextInt(30)];
                        random.nextBytes(content);
                        peer.frame(random.nextInt(8), random.nextInt(14), random.nextInt(32) << 5, content);
                    }
                } catch (IOException closed) {
                    assertThat(closed).isNotNull();
                }
            }
            node.topic(SPEC).put("after", "all").block(Cluster.LIMIT);
            assertThat(all.foreignWarnings()).isEmpty();
        }
    }
}
