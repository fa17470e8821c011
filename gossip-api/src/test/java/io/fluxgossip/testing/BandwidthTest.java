package io.fluxgossip.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.fluxgossip.Codec;
import io.fluxgossip.TopicSpec;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A line of limited bandwidth delays messages by their size, is shared by connections, and pushes back. */
class BandwidthTest {

    private static final TopicSpec<String, byte[]> FILES = TopicSpec.of("files", Codec.utf8(), Codec.bytes());
    private static final int BYTES_PER_SECOND = 500_000;

    private static SimulatedCluster settled(int nodes) {
        SimulatedCluster cluster = SimulatedCluster.of(nodes, 1);
        cluster.topics(FILES);
        cluster.advance(Duration.ofSeconds(15));
        return cluster;
    }

    private static void put(SimulatedCluster cluster, String node, String key, int bytes) {
        cluster.node(node).topic(FILES).put(key, new byte[bytes]).block(Duration.ofSeconds(1));
    }

    private static long millisUntilHeld(SimulatedCluster cluster, String node, String key) {
        return cluster.runUntil(() -> cluster.node(node).topic(FILES).containsKey(key))
                .toMillis();
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void valueTakesItsTimeOnTheLineOfEitherEnd(String limited) {
        try (SimulatedCluster cluster = settled(2).bandwidth(limited, BYTES_PER_SECOND)) {
            put(cluster, "n1", "k", 50_000);

            assertThat(millisUntilHeld(cluster, "n2", "k")).isBetween(100L, 120L);
        }
    }

    @Test
    void directionsOfALineAreIndependent() {
        try (SimulatedCluster cluster = settled(2).bandwidth("n1", BYTES_PER_SECOND)) {
            put(cluster, "n1", "out", 50_000);
            put(cluster, "n2", "in", 50_000);

            assertThat(millisUntilHeld(cluster, "n2", "out") + millisUntilHeld(cluster, "n1", "in"))
                    .isBetween(100L, 120L);
        }
    }

    @Test
    void connectionsOfANodeShareItsLine() {
        try (SimulatedCluster cluster = settled(3).bandwidth("n1", BYTES_PER_SECOND)) {
            put(cluster, "n1", "k", 25_000);

            assertThat(millisUntilHeld(cluster, "n2", "k")).isBetween(95L, 120L);
            assertThat(millisUntilHeld(cluster, "n3", "k")).isLessThanOrEqualTo(10);
        }
    }

    @Test
    void fullBufferMakesTheSenderSkipReplacedValues() {
        try (SimulatedCluster cluster = settled(2).bandwidth("n1", BYTES_PER_SECOND)) {
            for (int write = 0; write < 100; write++) {
                put(cluster, "n1", "busy", 50_000);
                cluster.advance(Duration.ofMillis(5));
            }
            put(cluster, "n1", "last", 1);

            assertThat(millisUntilHeld(cluster, "n2", "last"))
                    .as("all values would take 10 s")
                    .isLessThan(2_000);
        }
    }

    @Test
    void limitBelowOneAndUnknownNodeAreRefused() {
        try (SimulatedCluster cluster = SimulatedCluster.of(1, 1)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> cluster.bandwidth("n1", 0))
                    .withMessageContaining("was 0");
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> cluster.bandwidth("n9", 1))
                    .withMessageContaining("n9");
        }
    }
}
