package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Fsync;
import io.fluxgossip.model.OverloadedException;
import io.fluxgossip.testing.MemoryStorage;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.netty.tcp.TcpResources;

/** A node neither blocks the event loops of the application nor depends on them. */
@Tag("slow")
class EventLoopsTest {

    private static final TopicSpec<String, String> SPEC = TopicSpec.of("t", Codec.utf8(), Codec.utf8());

    private final Cluster cluster = new Cluster();
    private final CompletableFuture<Void> end = new CompletableFuture<>();

    @AfterEach
    void close() {
        end.complete(null);
        cluster.close();
    }

    @Test
    void writesAndClosingDoNotBlockAnEventLoopOfPlainNetty() {
        MemoryStorage disk = new MemoryStorage(1);
        GossipNode node = RSocketGossip.cluster("test").name("a").storage(disk).startNow(Cluster.LIMIT);
        Topic<String, String> durable = node.topic(SPEC.durable(Fsync.eachWrite()));
        disk.latency("a", Duration.ofMinutes(5), Schedulers.parallel());
        AtomicInteger refused = new AtomicInteger();
        EventLoop loop = new DefaultEventLoop();

        Future<?> work = loop.submit(() -> {
            for (int i = 0; i < 70_000; i++) {
                durable.put("k", "v")
                        .doOnError(OverloadedException.class, full -> refused.incrementAndGet())
                        .onErrorComplete()
                        .subscribe();
            }
            node.close();
        });

        assertThat(work).succeedsWithin(Cluster.LIMIT);
        assertThat(refused).hasPositiveValue();
        assertThat(node.onDispose().toFuture()).isNotDone();
        var _ = loop.shutdownGracefully();
    }

    @Test
    void nodesGoOnWhenTheApplicationReplacesTheSharedEventLoops() {
        Topic<String, String> a = cluster.start("a").topic(SPEC);
        Topic<String, String> b = cluster.start("b").topic(SPEC);
        b.ready().block(Cluster.LIMIT);

        TcpResources.disposeLoopsAndConnectionsLater(Duration.ZERO, Cluster.LIMIT)
                .block(Cluster.LIMIT);

        a.put("k", "v", Put.heldBy(Ack.of(2), Cluster.LIMIT)).block(Cluster.LIMIT);
        assertThat(b.get("k")).isEqualTo("v");
    }

    @Test
    void callerThatBlocksWhenItsNodeHasStartedDoesNotStopThatNode() {
        CompletableFuture<GossipNode> started = new CompletableFuture<>();
        RSocketGossip.cluster("test").name("a").start().subscribe(node -> {
            started.complete(node);
            end.join();
        });
        cluster.own(Mono.fromFuture(started).blockOptional(Cluster.LIMIT).orElseThrow());

        Cluster.awaitMet(cluster.start("b"), "a");
    }

    @Test
    void manyNodesShareFewThreads() {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        IntStream.range(0, 100)
                .forEach(i ->
                        cluster.own(RSocketGossip.cluster("test").name("n" + i).startNow(Cluster.LIMIT)));

        assertThat(Thread.getAllStackTraces().keySet())
                .filteredOn(thread -> !before.contains(thread))
                .hasSizeLessThan(10 + 3 * Runtime.getRuntime().availableProcessors());
    }
}
