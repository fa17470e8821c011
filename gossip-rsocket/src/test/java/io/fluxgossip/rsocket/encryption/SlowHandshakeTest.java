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
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;
import reactor.test.scheduler.VirtualTimeScheduler;

/**
 * The time for which a TLS handshake waits for this node's own threads neither counts against the peer nor starves it.
 */
class SlowHandshakeTest {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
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

        StepVerifier.withVirtualTime(timeout::whenExpired)
                .then(() -> runEventLoopFor(CONNECT_TIMEOUT))
                .expectNextCount(1)
                .expectComplete()
                .verify(LIMIT);
    }

    @Test
    void timeoutBeginsAgainWhenThisNodeHasAnswered() throws Exception {
        accept();
        channel.writeInbound(Unpooled.wrappedBuffer(clientHello()));
        assertThat(computations).hasSize(1);

        expectTimeoutOnlyAfter(() -> {
            runEventLoopFor(CONNECT_TIMEOUT.multipliedBy(4));
            computations.remove().run();
        });
    }

    @Test
    void timeInWhichTheEventLoopIsBusyDoesNotCount() throws Exception {
        accept();

        expectTimeoutOnlyAfter(() -> VirtualTimeScheduler.get().advanceTimeBy(CONNECT_TIMEOUT.multipliedBy(4)));
    }

    /** The timeout expires about one connect timeout after this node's own delay. */
    private void expectTimeoutOnlyAfter(Runnable ownDelay) {
        AtomicBoolean hasExpired = new AtomicBoolean();
        StepVerifier.withVirtualTime(() -> timeout.whenExpired().doOnNext(_ -> hasExpired.set(true)))
                .then(ownDelay)
                .then(() -> runEventLoopFor(CONNECT_TIMEOUT.minusSeconds(1)))
                .then(() -> assertThat(hasExpired).isFalse())
                .then(() -> runEventLoopFor(Duration.ofSeconds(2)))
                .expectNextCount(1)
                .expectComplete()
                .verify(LIMIT);
    }

    private void runEventLoopFor(Duration time) {
        for (long millis = 0; millis < time.toMillis(); millis += 100) {
            VirtualTimeScheduler.get().advanceTimeBy(Duration.ofMillis(100));
            channel.runPendingTasks();
        }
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
