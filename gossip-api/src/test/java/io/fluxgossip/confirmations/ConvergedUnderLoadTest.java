package io.fluxgossip.confirmations;

import static io.fluxgossip.fixtures.TestNodes.SPEC;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Snapshot;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeClosedException;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that {@code converged()} advances during continuous writes. Time is virtual; each test prints its row for
 * benchmarks/results/costs.md.
 */
@Tag("virtual-time")
class ConvergedUnderLoadTest {

    private static final int KEYS = 500;

    /** The numbers of nodes and of writes per second. The first three run in every build. */
    static Stream<Arguments> loads() {
        return Stream.of(
                        Arguments.of(5, 1),
                        Arguments.of(5, 1_000),
                        Arguments.of(50, 10),
                        Arguments.of(5, 10),
                        Arguments.of(50, 1),
                        Arguments.of(50, 1_000))
                .limit(SampleSize.of(3, 6));
    }

    @ParameterizedTest
    @MethodSource("loads")
    @Tag("long")
    void pausesBetweenConvergedStatesAreBounded(int nodes, int rate) {
        assertThat(measure(nodes, rate, Mode.sync(), 0).silenceMillis).isLessThanOrEqualTo(1_500);
        assertThat(measure(nodes, rate, Mode.sync(), 0.1).silenceMillis).isLessThanOrEqualTo(5_000);
        Load async = measure(nodes, rate, Mode.async(ofSeconds(1)), 0);
        assertThat(async.silenceMillis).isLessThanOrEqualTo(2 * (long) async.spreadMillis.getAverage() + 1_000);
    }

    @Test
    @Tag("long")
    @EnabledIfSystemProperty(named = "gossip.thorough", matches = "true")
    void convergedStateAdvancesAmongTwoHundredNodes() {
        assertThat(measure(200, 10, Mode.sync(), 0).silenceMillis).isLessThanOrEqualTo(5_000);
    }

    @Test
    @Tag("slow")
    void convergedStateAdvancesDuringRollingUpdate() {
        try (SimulatedCluster cluster = SimulatedCluster.of(5, 1).latency(ofMillis(1), ofMillis(5))) {
            Load load = new Load(cluster, SPEC);
            for (String name : List.of("n2", "n3", "n4", "n5")) {
                cluster.node(name).leave().subscribe();
                load.write(10, 5);
                cluster.restart(name).topic(SPEC);
                load.write(10, 10);
            }
            System.out.println("rolling update: longest silence " + load.silenceMillis + " ms");
            assertThat(load.silenceMillis).isLessThanOrEqualTo(1_500);
        }
    }

    private static Load measure(int nodes, int rate, Mode mode, double loss) {
        try (SimulatedCluster cluster =
                SimulatedCluster.of(nodes, TestSeeds.one()).latency(ofMillis(1), ofMillis(5))) {
            Load load = new Load(cluster, SPEC.mode(mode));
            cluster.loss(loss);
            load.write(rate, nodes * rate > 10_000 ? 20 : 60);
            System.out.println(nodes + " nodes, " + rate + "/s, " + mode + ", loss " + loss + ": " + load);
            return load;
        }
    }

    /** All nodes write in turn, and the first one subscribes. A value is the time of its write. */
    private static final class Load {
        private final SimulatedCluster cluster;
        private final TopicSpec<String, String> spec;
        private final LongSummaryStatistics ageMillis = new LongSummaryStatistics();
        private final LongSummaryStatistics spreadMillis = new LongSummaryStatistics();

        /** The keys of sampled writes that have not reached all nodes yet, by time of write. */
        private final Map<Long, String> spreading = new HashMap<>();

        private long newest;
        private long lastMillis;
        private long silenceMillis;
        private int writes;

        Load(SimulatedCluster cluster, TopicSpec<String, String> spec) {
            this.cluster = cluster;
            this.spec = spec;
            cluster.topics(spec);
            cluster.advance(ofSeconds(10));
            lastMillis = now();
            cluster.node("n1").topic(spec).converged().subscribe(this::recordState);
        }

        private long now() {
            return cluster.time().toMillis();
        }

        /** Records a state only if it contains a newer write. The age of a state is the age of its newest write. */
        private void recordState(Snapshot<String, String> state) {
            long written = state.entries().values().stream()
                    .mapToLong(Long::parseLong)
                    .max()
                    .orElse(0);
            if (written > newest) {
                newest = written;
                ageMillis.accept(now() - written);
                silenceMillis = Math.max(silenceMillis, now() - lastMillis);
                lastMillis = now();
            }
        }

        void write(int rate, int seconds) {
            List<Topic<String, String>> topics = cluster.topics(spec);
            for (int millis = 0; millis < seconds * 1_000; millis++) {
                if (millis % (1_000 / rate) == 0) {
                    String key = "k" + writes % KEYS;
                    topics.get(writes++ % topics.size())
                            .put(key, "" + now())
                            .onErrorComplete(NodeClosedException.class)
                            .block();
                    if (rate < 100 || writes % 101 == 0) {
                        spreading.put(now(), key);
                    }
                }
                cluster.advance(ofMillis(1));
                if (millis % 10 == 0) {
                    spreading.entrySet().removeIf(write -> hasSpread(write.getKey(), write.getValue(), topics));
                }
            }
            silenceMillis = Math.max(silenceMillis, now() - lastMillis);
        }

        private boolean hasSpread(long written, String key, List<Topic<String, String>> topics) {
            boolean isEverywhere = topics.stream()
                    .map(topic -> topic.get(key))
                    .allMatch(value -> value != null && Long.parseLong(value) >= written);
            if (isEverywhere) {
                spreadMillis.accept(now() - written);
            }
            return isEverywhere;
        }

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "%d elements, longest silence %d ms, mean age %.0f ms, a write spreads in %.0f ms on average, %d ms at most",
                    ageMillis.getCount(),
                    silenceMillis,
                    ageMillis.getAverage(),
                    spreadMillis.getAverage(),
                    spreadMillis.getMax());
        }
    }
}
