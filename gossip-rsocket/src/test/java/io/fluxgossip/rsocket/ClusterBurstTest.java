package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipMeter;
import io.fluxgossip.GossipNode;
import io.fluxgossip.MemberEvent;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.model.OverloadedException;
import io.fluxgossip.model.Version;
import io.fluxgossip.storm.SampleSize;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.util.retry.Retry;

/**
 * Writes a burst at one of sixteen real nodes, which pushes it directly to all others. {@code -Dgossip.puts=1000000}
 * runs a longer burst.
 */
@Tag("long")
class ClusterBurstTest implements SampledLeaks {

    private static final int NODES = 16;
    private static final int PEERS = NODES - 1;
    private static final int PUTS = Integer.getInteger("gossip.puts", SampleSize.of(100_000, 300_000));
    private static final int KEYS = 1_000;
    private static final int WRITERS = 2;
    private static final long COPIES = (long) PEERS * PUTS;
    private static final long LIMIT_BYTES = (128L << 20) * Math.min(PUTS, 300_000) / 300_000;

    /** How long connections must be stable; longer than the delay before an unreachable peer is dialled again. */
    private static final Duration FORMED = Duration.ofSeconds(2);

    /** Number of memory measurements during the burst. */
    private static final int MEMORY_SAMPLES = 8;

    /**
     * Maximum percentage of copies that concurrent exchanges push again or make unnecessary. The highest observed value
     * is 0.3.
     */
    private static final int REPAIRED_PERCENT = 5;

    private static final TopicSpec<String, String> SPEC = TopicSpec.of("t", Codec.utf8(), Codec.utf8());

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private long lastOpened;
    private long lastOpenedNanos;
    private final LongAdder written = new LongAdder();
    private final Queue<MemberEvent> departures = new ConcurrentLinkedQueue<>();

    @AutoClose
    private final LogLines log = LogLines.ofAll();

    @Test
    void burstAmongSixteenNodesConvergesWithBoundedMemoryAndNoLostConnection() {
        try (Cluster cluster = new Cluster()) {
            List<GossipNode> nodes = IntStream.range(0, NODES)
                    .mapToObj(i -> cluster.start("n" + i, spec -> spec.meters(registry)))
                    .toList();
            List<Topic<String, String>> topics =
                    nodes.stream().map(node -> node.topic(SPEC)).toList();
            nodes.forEach(
                    node -> node.members().filter(ClusterBurstTest::isDeparture).subscribe(departures::add));
            Await.until("each has met all others, and no connection comes or goes", this::isFormed);
            long refused = total(GossipMeter.REFUSED);
            long lost = total(GossipMeter.CONNECTIONS_LOST);
            long notReceived = pushesNotReceived();

            long before = BurstTest.usedBytes();
            long maxUsed = before;
            long begunNanos = System.nanoTime();
            CompletableFuture<@Nullable Void> burst = burst(topics.get(0)).toFuture();
            for (int sample = 1; sample <= MEMORY_SAMPLES; sample++) {
                int puts = PUTS / MEMORY_SAMPLES * sample;
                Await.until(puts + " puts", () -> written.sum() >= puts || burst.isDone());
                maxUsed = Math.max(maxUsed, BurstTest.usedBytes());
            }
            assertThat(burst).succeedsWithin(Cluster.LIMIT);
            Await.until("all hold the last values", () -> topics.stream().allMatch(ClusterBurstTest::holdsLastValues));
            long tookNanos = System.nanoTime() - begunNanos;
            maxUsed = Math.max(maxUsed, BurstTest.usedBytes());

            System.err.println(figures(tookNanos, maxUsed - before, lost));
            assertThat(maxUsed - before).isLessThan(LIMIT_BYTES);
            assertThat(total(GossipMeter.ENTRIES_APPLIED))
                    .as("nobody takes a write for news twice")
                    .isLessThanOrEqualTo(COPIES);
            assertThat(total(GossipMeter.ENTRIES_PUSHED) + total(GossipMeter.CONFLATED_FOR_PEERS))
                    .as("each peer was pushed each write, or spared it")
                    .isCloseTo(COPIES, withinPercentage(REPAIRED_PERCENT));
            assertThat(total(GossipMeter.CONNECTIONS_LOST))
                    .as("a keep-alive that is not answered in time ends its connection")
                    .isEqualTo(lost);
            Await.until(
                    "each push was received, or its refusal counted",
                    // The meter also includes connections that never sent a hello.
                    () -> pushesNotReceived() - notReceived <= total(GossipMeter.REFUSED) - refused);
            assertThat(departures).isEmpty();
            assertThat(isFullyConnected()).isTrue();
            assertThat(log.errors()).isEmpty();
        }
    }

    /** Each writer has keys of its own and writes them in turn, so the last value of each key is known. */
    private Mono<Void> burst(Topic<String, String> topic) {
        return Flux.range(0, WRITERS)
                .flatMap(writer -> writes(topic, writer).subscribeOn(Schedulers.boundedElastic()))
                .doOnNext(version -> written.increment())
                .then();
    }

    private static Flux<Version> writes(Topic<String, String> topic, int writer) {
        return Flux.range(0, PUTS / WRITERS)
                .map(i -> i * WRITERS + writer)
                .concatMap(put -> topic.put(key(put), value(put)).retryWhen(retryOnOverload()));
    }

    private static Retry retryOnOverload() {
        return Retry.fixedDelay(Long.MAX_VALUE, Duration.ofMillis(1)).filter(OverloadedException.class::isInstance);
    }

    private static String key(int put) {
        return "k" + put % KEYS;
    }

    private static String value(int put) {
        return "v" + put + "-".repeat(50);
    }

    private static boolean holdsLastValues(Topic<String, String> topic) {
        return topic.size() == KEYS
                && IntStream.range(PUTS - KEYS, PUTS).allMatch(put -> value(put).equals(topic.get(key(put))));
    }

    /** Whether the event reports a member as failed or left. */
    private static boolean isDeparture(MemberEvent event) {
        return event instanceof MemberEvent.Failed || event instanceof MemberEvent.Left;
    }

    /**
     * Whether the cluster has been fully connected for {@link #FORMED}. By then, duplicate connections have been
     * closed.
     */
    private boolean isFormed() {
        long opened = total(GossipMeter.CONNECTIONS_OPENED);
        if (opened != lastOpened || !isFullyConnected()) {
            lastOpened = opened;
            lastOpenedNanos = System.nanoTime();
        }
        return System.nanoTime() - lastOpenedNanos >= FORMED.toNanos();
    }

    /** Whether all nodes know each other and each pair has exactly one connection. */
    private boolean isFullyConnected() {
        long connections = total(GossipMeter.CONNECTIONS_OPENED) - total(GossipMeter.CONNECTIONS_LOST);
        return connections == (long) NODES * PEERS && allAreMembersEverywhere();
    }

    private long pushesNotReceived() {
        return total(GossipMeter.PUSHES_SENT) - total(GossipMeter.PUSHES_RECEIVED);
    }

    private boolean allAreMembersEverywhere() {
        return registry.find(GossipMeter.MEMBERS.meterName()).gauges().stream()
                        .filter(members -> members.value() == PEERS)
                        .count()
                == NODES;
    }

    /** Returns the sum of a counter over all nodes. */
    private long total(GossipMeter meter) {
        return (long) registry.get(meter.meterName()).functionCounters().stream()
                .mapToDouble(FunctionCounter::count)
                .sum();
    }

    private String figures(long tookNanos, long growthBytes, long lostBefore) {
        return String.format(
                Locale.ROOT,
                "cluster burst: %,d puts at 1 of %d nodes, all equal after %.1f s; of %,d copies %,d pushed (in %,d pushes)"
                        + " and %,d spared by conflation; %,d received twice, %,d pushes refused; %,d KiB sent;"
                        + " growth %,d KiB; %d members failed; %d connection ends lost while the cluster formed",
                PUTS,
                NODES,
                tookNanos / 1e9,
                COPIES,
                total(GossipMeter.ENTRIES_PUSHED),
                total(GossipMeter.PUSHES_SENT),
                total(GossipMeter.CONFLATED_FOR_PEERS),
                total(GossipMeter.ENTRIES_DUPLICATE),
                total(GossipMeter.REFUSED),
                total(GossipMeter.BYTES_SENT) >> 10,
                growthBytes >> 10,
                departures.size(),
                lostBefore);
    }
}
