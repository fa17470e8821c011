package io.fluxgossip.rsocket.encryption;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.Await;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.rsocket.CertificateAuthority;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/**
 * The time for which a TLS handshake waits for this node's own thread neither counts against the peer nor starves it.
 */
class SlowHandshakeTest {

    private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(50);
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final Queue<Runnable> computations = new ArrayDeque<>();
    private final HandshakeTimeout timeout = new HandshakeTimeout(CONNECT_TIMEOUT);

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    @Test
    void silentPeerTimesOut() throws Exception {
        accept();

        assertThat(timeout.whenExpired().toFuture()).succeedsWithin(LIMIT);
    }

    @Test
    void timeoutBeginsAgainWhenThisNodeHasAnswered() throws Exception {
        accept();
        channel.writeInbound(Unpooled.wrappedBuffer(clientHello()));
        assertThat(computations).hasSize(1);

        CompletableFuture<?> expiry = timeout.whenExpired().toFuture();
        Mono.delay(CONNECT_TIMEOUT.multipliedBy(4)).block(LIMIT);
        assertThat(expiry).isNotDone();

        computations.remove().run();
        assertThat(expiry).succeedsWithin(LIMIT);
    }

    @Test
    void computationsRunInTheirOrder() {
        assertThat(orderAfterAStallOf(Duration.ZERO)).containsExactly(1, 2, 3);
    }

    @Test
    @Tag("slow")
    void overloadedThreadRunsTheNewestComputationFirst() {
        assertThat(orderAfterAStallOf(Duration.ofMillis(2_100))).containsExactly(3, 2, 1);
    }

    private Queue<Integer> orderAfterAStallOf(Duration stall) {
        Executor thread = new HandshakeThread(new NodeId("a", 1)).executorFor(channel);
        CompletableFuture<Boolean> isStalled = new CompletableFuture<>();
        CompletableFuture<Boolean> mayGoOn = new CompletableFuture<>();
        thread.execute(() -> {
            isStalled.complete(true);
            mayGoOn.join();
        });
        assertThat(isStalled).succeedsWithin(LIMIT);

        Queue<Integer> order = new ConcurrentLinkedQueue<>();
        thread.execute(() -> order.add(1));
        thread.execute(() -> order.add(2));
        thread.execute(() -> order.add(3));
        Mono.delay(stall).block(LIMIT);
        mayGoOn.complete(true);
        Await.until("all have run", () -> order.size() == 3);
        return order;
    }

    private void accept() throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                CertificateAuthority.named("authority")
                        .issue("a")
                        .toKeyManagerFactory()
                        .getKeyManagers(),
                null,
                null);
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(false);
        channel.pipeline().addLast(new TlsHandler(engine, channel, computations::add));
        timeout.watch(channel);
    }

    private static ByteBuffer clientHello() throws Exception {
        SSLEngine client = SSLContext.getDefault().createSSLEngine();
        client.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
        client.wrap(ByteBuffer.allocate(0), hello);
        return hello.flip();
    }
}
