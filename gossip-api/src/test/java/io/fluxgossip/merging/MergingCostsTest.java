package io.fluxgossip.merging;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.GossipMeter;
import io.fluxgossip.MergingSpec;
import io.fluxgossip.SetTopic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Dissemination;
import io.fluxgossip.model.Mode;
import io.fluxgossip.node.topic.LocalTopic;
import io.fluxgossip.protocol.store.Replica;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.testing.SimulatedCluster;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the number of pushes and cells that merging topics need. */
@Tag("slow")
@Tag("virtual-time")
class MergingCostsTest {

    private static final Duration WINDOW = Duration.ofMillis(100);

    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();

    private SimulatedCluster cluster(int nodes) {
        return SimulatedCluster.of(nodes, 1, spec -> spec.meters(meters));
    }

    private double count(GossipMeter meter) {
        return meters.find(meter.meterName()).counters().stream()
                .mapToDouble(counter -> Objects.requireNonNull(counter).count())
                .sum();
    }

    @Test
    void addingOneElementCostsOnePushPerMember() {
        try (SimulatedCluster cluster = cluster(16)) {
            List<SetTopic<String, String>> sets = cluster.topics(TopicSpec.set("s", Codec.utf8(), Codec.utf8()));
            for (int i = 0; i < SampleSize.of(200, 1_000); i++) {
                sets.get(0).add("all", "element " + i).block();
            }
            cluster.runUntilConverged();
            cluster.advance(Duration.ofSeconds(30));
            double pushes = count(GossipMeter.PUSHES_SENT);
            double entries = count(GossipMeter.ENTRIES_PUSHED);
            sets.get(3).add("all", "one more").block();
            cluster.advance(Duration.ofSeconds(30));
            assertThat(sets).allMatch(set -> set.contains("all", "one more"));
            assertThat(count(GossipMeter.PUSHES_SENT) - pushes).isLessThanOrEqualTo(15);
            assertThat(count(GossipMeter.ENTRIES_PUSHED) - entries).isLessThanOrEqualTo(15);
        }
    }

    @Test
    void busyCounterPushesOneCellPerConnectionAndWindow() {
        try (SimulatedCluster cluster = cluster(16)) {
            List<CounterTopic<String>> counters = cluster.topics(TopicSpec.counter("c", Codec.utf8())
                    .dissemination(Dissemination.direct())
                    .mode(Mode.sync(WINDOW)));
            cluster.advance(Duration.ofSeconds(30));
            double pushes = count(GossipMeter.PUSHES_SENT);
            double entries = count(GossipMeter.ENTRIES_PUSHED);
            int windows = 4;
            for (int i = 0; i < windows * 50; i++) {
                for (CounterTopic<String> counter : counters) {
                    for (int many = 0; many < 3; many++) {
                        counter.add("hits", 1).subscribe();
                    }
                }
                cluster.advance(WINDOW.dividedBy(50));
            }
            cluster.advance(Duration.ofSeconds(5));
            assertThat(counters).allMatch(counter -> counter.get("hits") == 16L * windows * 150);
            assertThat(count(GossipMeter.PUSHES_SENT) - pushes).isLessThanOrEqualTo(16 * 15 * (windows + 1));
            assertThat(count(GossipMeter.ENTRIES_PUSHED) - entries).isLessThanOrEqualTo(16 * 15 * (windows + 1));
        }
    }

    /**
     * Crashes and restarts a node that increments the counter, as often as {@code -Dgossip.restarts} says.
     */
    @Test
    @Tag("long")
    void restartsKeepCounterExactAndCellCountBounded() {
        int restarts = Integer.getInteger("gossip.restarts", SampleSize.of(70, 100));
        MergingSpec<CounterTopic<String>> spec = TopicSpec.counter("c", Codec.utf8());
        try (SimulatedCluster cluster = SimulatedCluster.of(4, 1)) {
            cluster.topics(spec).forEach(counter -> counter.add("hits", 1).block());
            for (int i = 1; i <= restarts; i++) {
                int sum = 4 + i;
                cluster.node("n2").topic(spec).add("hits", 1).block();
                cluster.runUntil(() -> cluster.topics(spec).stream().allMatch(counter -> counter.get("hits") == sum));
                cluster.crash("n2");
                cluster.restart("n2").topic(spec);
                cluster.runUntil(() -> cluster.node("n2").topic(spec).get("hits") == sum);
                for (int step = 0; step < 40; step++) {
                    cluster.advance(Duration.ofMillis(100));
                    assertThat(cluster.topics(spec)).allMatch(counter -> counter.get("hits") == sum);
                }
                cluster.topics(spec)
                        .forEach(counter -> assertThat(cells(counter)).isLessThanOrEqualTo(4 + 2));
            }
        }
    }

    private static int cells(CounterTopic<String> counter) {
        Replica replica = ((LocalTopic<?, ?>) counter).replica();
        return replica.size();
    }
}
