package io.fluxgossip.topics;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Allocations;
import io.fluxgossip.fixtures.ForwardingJournal;
import io.fluxgossip.testing.MemoryStorage;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What durable topics cost a node as their number grows, and while the disk is slow. */
class DurableCostsTest {

    private final MemoryStorage disk = new MemoryStorage(1);

    /** Each visit of a topic's writer asks for room. */
    private final AtomicLong visits = new AtomicLong();

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(
            1,
            1,
            node -> node.storage((name, id) -> disk.open(name, id).map(journal -> new ForwardingJournal(journal) {
                @Override
                public boolean hasRoom(long dataBytes) {
                    visits.incrementAndGet();
                    return true;
                }
            })));

    private static List<Topic<String, String>> open(GossipNode node, int topics) {
        return IntStream.range(0, topics)
                .mapToObj(i -> node.topic(
                        TopicSpec.of("tenant-" + i, Codec.utf8(), Codec.utf8()).durable()))
                .toList();
    }

    @Test
    void openingIsLinearAndAWriteVisitsNoOtherTopic() {
        Topic<String, String> busy = open(cluster.node("n1"), 500).getFirst();
        cluster.advance(ofSeconds(2));
        assertThat(visits.getAndSet(0)).isLessThan(20 * 500);

        IntStream.range(0, 100).forEach(i -> {
            busy.put("k" + i, "v").block();
            cluster.advance(ofMillis(1));
        });

        assertThat(visits.get()).isBetween(100L, 100L * 10 + 2 * 500);
    }

    private long bytesOfClosingEachOf(int topics) {
        GossipNode node = cluster.add("of-" + topics, spec -> spec.seeds(Seeds.none()));
        open(node, topics).forEach(topic -> topic.put("k", "v").block());
        long before = Allocations.soFar();
        node.close();
        return (Allocations.soFar() - before) / topics;
    }

    @Test
    void closingIsLinear() {
        cluster.crash("n1");
        bytesOfClosingEachOf(10); // loads the classes

        assertThat(bytesOfClosingEachOf(500)).isLessThan(2 * bytesOfClosingEachOf(50));
    }

    @Test
    @Tag("slow")
    void allTopicsShareOneLimitForWritesThatWaitForTheDisk() {
        List<Topic<String, String>> topics = open(cluster.node("n1"), 24);
        cluster.advance(ofSeconds(2));
        disk.latency("n1", ofSeconds(20), cluster.scheduler());
        String value = "x".repeat(50_000);
        long fitting = Runtime.getRuntime().maxMemory() / 16 / value.length();

        long accepted = IntStream.range(0, 2 * (int) fitting)
                .mapToObj(i -> topics.get(i % topics.size()).put("k", value).toFuture())
                .takeWhile(write -> !write.isCompletedExceptionally())
                .count();

        assertThat(accepted).isBetween(fitting / 4, fitting + topics.size());
        disk.latency("n1", Duration.ZERO, cluster.scheduler());
    }

    @Test
    void pauseOfTheProcessIsNotBlamedOnTheDisk() {
        Topic<String, String> topic = open(cluster.node("n1"), 1).getFirst();
        cluster.advance(ofSeconds(2));
        disk.latency("n1", ofSeconds(35), cluster.scheduler());
        CompletableFuture<?> write = topic.put("k", "v").toFuture();

        cluster.pause("n1", ofSeconds(33));
        cluster.runUntil(write::isDone);

        assertThat(write).isCompleted().isNotCompletedExceptionally();
        disk.latency("n1", Duration.ZERO, cluster.scheduler());
    }
}
