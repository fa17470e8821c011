package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipMeter;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.testing.MemoryStorage;
import io.fluxgossip.testing.SimulatedCluster;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.distribution.DistributionStatisticConfig;
import io.micrometer.core.instrument.internal.DefaultGauge;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;

/**
 * Checks that every documented meter exists, that meters follow the node's activity, and that none has a tag per peer.
 */
class MetersTest {

    private static final TopicSpec<String, String> SPEC = TopicSpec.of("t", Codec.utf8(), Codec.utf8());

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

    private double value(GossipMeter meter) {
        Meter found = registry.get(meter.meterName()).meter();
        return found.measure().iterator().next().getValue();
    }

    @Test
    void allDocumentedMetersExistWithoutPeerTags() {
        try (Cluster cluster = new Cluster()) {
            GossipNode a =
                    cluster.start("a", spec -> spec.meters(registry).node(with -> with.storage(new MemoryStorage(1))));
            Topic<String, String> here = a.topic(SPEC.ordered().durable());
            Topic<String, String> there = cluster.start("b").topic(SPEC.ordered());
            Cluster.awaitMet(a, "b");
            here.put("k", "1").block(Cluster.LIMIT);
            Await.until("the write has arrived", () -> "1".equals(there.get("k")));
            there.remove("k").block(Cluster.LIMIT);
            Await.until("removed", () -> here.get("k") == null);
            here.changes().subscribe();

            Await.until("pushed", () -> value(GossipMeter.PUSHES_SENT) >= 1);
            Await.until("applied", () -> value(GossipMeter.ENTRIES_APPLIED) == 1);
            // The loop records the timer after it has counted the entry.
            Await.until("timed", () -> value(GossipMeter.PROPAGATION) >= 1);
            assertThat(registry.get(GossipMeter.PROPAGATION.meterName()).timer().count())
                    .as("what b wrote took some time to a; what a wrote itself is not counted")
                    .isEqualTo(1);
            assertThat(value(GossipMeter.DUPLICATES)).isBetween(0.0, 0.5);
            assertThat(value(GossipMeter.TOMBSTONES)).isEqualTo(1);
            assertThat(value(GossipMeter.KEYS)).isZero();
            assertThat(value(GossipMeter.SUBSCRIBERS)).isEqualTo(1);
            assertThat(value(GossipMeter.MEMBERS)).isEqualTo(1);
            assertThat(value(GossipMeter.BYTES_SENT)).isPositive();
            assertThat(value(GossipMeter.BYTES_RECEIVED)).isPositive();
            Await.until("the journal has bytes", () -> value(GossipMeter.JOURNAL_BYTES) > 0);
            assertThat(Arrays.stream(GossipMeter.values())
                            .filter(meter -> registry.find(meter.meterName()).meter() == null))
                    .as("every documented meter is there")
                    .isEmpty();
            assertThat(registry.getMeters().stream()
                            .flatMap(meter -> meter.getId().getTags().stream())
                            .map(Tag::getKey))
                    .containsOnly("node", "topic", "limit", "scope", "state");

            a.dispose();
            a.onDispose().block(Cluster.LIMIT);
            assertThat(registry.getMeters())
                    .as("a closed node takes its meters with it")
                    .isEmpty();
        }
    }

    /** This happens when an application is restarted while its previous node is still closing. */
    @Test
    void theNextNodeOfTheSameNameKeepsItsMeters() {
        try (Cluster cluster = new Cluster()) {
            GossipNode old = cluster.start("a", spec -> spec.meters(registry));
            old.topic(SPEC).put("k", "1").block(Cluster.LIMIT);
            assertThat(value(GossipMeter.KEYS)).isEqualTo(1);
            GossipNode next = cluster.start("a", spec -> spec.meters(registry));
            // topic() may return before the loop has opened the topic and registered its meters; a write waits for it.
            next.topic(SPEC).put("k", "2").then(next.topic(SPEC).put("l", "2")).block(Cluster.LIMIT);
            assertThat(value(GossipMeter.KEYS)).isEqualTo(2);
            int meters = registry.getMeters().size();
            old.dispose();
            old.onDispose().block(Cluster.LIMIT);
            assertThat(registry.getMeters()).hasSize(meters);
            assertThat(value(GossipMeter.KEYS)).isEqualTo(2);
        }
    }

    /** docs/spring-boot.md describes this for monitoring systems that charge for each series. */
    @Test
    void withoutHistogramsATopicHasFewSeries() {
        PrometheusMeterRegistry prometheus = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        prometheus.config().meterFilter(new MeterFilter() {
            @Override
            public DistributionStatisticConfig configure(Meter.Id id, DistributionStatisticConfig config) {
                return DistributionStatisticConfig.builder()
                        .percentilesHistogram(false)
                        .build()
                        .merge(config);
            }
        });
        try (Cluster cluster = new Cluster()) {
            GossipNode node = cluster.start(
                    "a", spec -> spec.meters(prometheus).node(with -> with.storage(new MemoryStorage(1))));
            node.topic(SPEC.durable()).put("k", "1").block(Cluster.LIMIT);
            assertThat(prometheus.scrape().lines().filter(line -> line.contains("topic=\"t\"")))
                    .hasSizeBetween(10, 26);
        }
    }

    @Test
    void closeComparesEachMeterOnlyAFewTimes() {
        AtomicInteger comparisons = new AtomicInteger();
        SimpleMeterRegistry counting = new SimpleMeterRegistry() {
            @Override
            protected <T> Gauge newGauge(Meter.Id id, @Nullable T source, ToDoubleFunction<T> value) {
                return new DefaultGauge<>(id, Objects.requireNonNull(source), value) {
                    @Override
                    public boolean equals(@Nullable Object other) {
                        comparisons.incrementAndGet();
                        return super.equals(other);
                    }

                    @Override
                    public int hashCode() {
                        return getId().hashCode();
                    }
                };
            }
        };
        int meters;
        try (SimulatedCluster simulated = SimulatedCluster.of(1, 1, node -> node.meters(counting))) {
            IntStream.range(0, 100)
                    .forEach(topic -> simulated.topics(TopicSpec.of("t" + topic, Codec.utf8(), Codec.utf8())));
            meters = counting.getMeters().size();
        }

        assertThat(counting.getMeters()).isEmpty();
        assertThat(comparisons).hasValueLessThan(3 * meters);
    }

    @Test
    void closingATopicOrASingletonReadsNoOtherMeter() {
        Set<String> read = new HashSet<>();
        SimpleMeterRegistry watching = new SimpleMeterRegistry() {
            @Override
            public List<Meter> getMeters() {
                read.add("all");
                return super.getMeters();
            }

            @Override
            protected <T> Gauge newGauge(Meter.Id id, @Nullable T source, ToDoubleFunction<T> value) {
                return new DefaultGauge<>(id, Objects.requireNonNull(source), value) {
                    @Override
                    public Id getId() {
                        read.add(String.valueOf(super.getId().getTag("topic")));
                        return super.getId();
                    }
                };
            }
        };
        try (SimulatedCluster simulated = SimulatedCluster.of(1, 1, node -> node.meters(watching))) {
            GossipNode node = simulated.node("n1");
            node.topic(TopicSpec.of("other", Codec.utf8(), Codec.utf8()));
            Topic<String, String> closing = node.topic(SPEC);
            Disposable work = node.singleton("job").run(stop -> stop).subscribe();
            simulated.advance(Duration.ofSeconds(15));
            read.clear();

            closing.leave().subscribe();
            work.dispose();
            simulated.advance(Duration.ofHours(1));

            assertThat(read).contains("t", "shards/job").doesNotContain("all", "other");
            assertThat(watching.getMeters())
                    .extracting(meter -> meter.getId().getTag("topic"))
                    .contains("other")
                    .doesNotContain("t", "shards/job");
            assertThat(watching.find(GossipMeter.WORK_RUNNING).gauges()).isEmpty();
        }
    }
}
