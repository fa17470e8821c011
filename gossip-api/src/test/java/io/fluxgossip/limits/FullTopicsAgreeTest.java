package io.fluxgossip.limits;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.WriteRefusedException;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The limits of a topic refuse local writes, and a write that has succeeded reaches all members. */
class FullTopicsAgreeTest {

    private static final TopicSpec<String, String> SPEC = TopicSpec.of("t", Codec.utf8(), Codec.utf8());

    /** Writes entries of ten bytes. */
    private static void write(Topic<String, String> topic, int from, int count) {
        IntStream.range(from, from + count)
                .forEach(i -> topic.put("" + (10_000 + i), "value").block());
    }

    @ParameterizedTest
    @CsvSource({"2, true", "2, false", "5, true"})
    void writesOfAllSidesOfAPartitionReachAllMembersAndANewOne(int size, boolean limitsKeys) {
        TopicSpec<String, String> spec = limitsKeys ? SPEC.maxKeys(100) : SPEC.maxBytes(1_000);
        try (SimulatedCluster cluster = SimulatedCluster.of(size, 1)) {
            List<Topic<String, String>> topics = cluster.topics(spec);
            cluster.partition(IntStream.rangeClosed(1, size)
                    .mapToObj(i -> List.of("n" + i))
                    .toList());
            IntStream.range(0, size).forEach(i -> write(topics.get(i), 100 * i, 100));
            cluster.advance(ofSeconds(30));

            cluster.heal();
            cluster.advance(ofMinutes(2));
            cluster.await(cluster.add("new").topic(spec).ready());

            assertThat(cluster.topics(spec)).extracting(Topic::size).containsOnly(100 * size);
            assertThatThrownBy(() -> write(topics.get(0), 1_000, 1)).isInstanceOf(WriteRefusedException.class);
        }
    }

    @Test
    void peerWithAHigherLimitInALargeClusterLeavesRoomForOtherTopics() {
        try (SimulatedCluster cluster = SimulatedCluster.of(20, 1)) {
            GossipNode small = cluster.add("small", node -> node.heapBudget(2_000_000));
            Topic<String, String> flooded = small.topic(SPEC.maxBytes(200_000));
            Topic<String, String> other = small.topic(TopicSpec.of("other", Codec.utf8(), Codec.utf8()));
            Topic<String, String> writer = cluster.node("n1").topic(SPEC);
            String large = "x".repeat(10_000);
            cluster.advance(ofSeconds(10));

            IntStream.range(0, 400).forEach(i -> writer.put("k" + i, large).block());
            cluster.advance(ofSeconds(10));
            IntStream.range(0, 60).forEach(i -> other.put("k" + i, large).block());

            assertThat(flooded.size()).isBetween(40, 100);
            assertThat(other.size()).isEqualTo(60);
        }
    }

    @Test
    void peerWithAHigherLimitFillsAMultipleOfTheLimitAndAPartialTopicNoMore() {
        try (SimulatedCluster cluster = SimulatedCluster.of(3, 1)) {
            Topic<String, String> whole = cluster.node("n2").topic(SPEC.maxKeys(10));
            Topic<String, String> partial =
                    cluster.node("n3").topic(SPEC.maxKeys(10).partial());

            write(cluster.node("n1").topic(SPEC), 0, 1_000);
            cluster.advance(ofSeconds(10));

            assertThat(whole.size()).isEqualTo(40);
            assertThat(partial.size()).isEqualTo(10);
        }
    }
}
