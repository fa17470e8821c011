package io.fluxgossip.limits;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Flux;

/** A running node that lacks entries because of a limit says so in its health, and stays up. */
class LackingEntriesTest {

    private static final TopicSpec<String, String> SPEC = TopicSpec.of("tokens", Codec.utf8(), Codec.utf8());

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(2, 1);

    private final Topic<String, String> writer = cluster.node("n1").topic(SPEC);
    private final GossipNode small = cluster.node("n2");

    private void overfill(TopicSpec<String, String> ofSmall) {
        cluster.runUntil(small.topic(ofSmall).ready().toFuture()::isDone);
        writer.putAll(Flux.range(0, 1_000).map(key -> Map.entry("k" + key, "x".repeat(100))))
                .subscribe();
        cluster.advance(ofSeconds(5));
    }

    static Stream<Arguments> limits() {
        return Stream.of(
                Arguments.of(SPEC.maxKeys(100), "100 keys (maxKeys)"),
                Arguments.of(SPEC.maxEntryBytes(200).maxBytes(10_000), "10000 bytes (maxBytes)"),
                Arguments.of(SPEC.maxEntryBytes(50), "(maxEntryBytes)"));
    }

    @ParameterizedTest
    @MethodSource("limits")
    void reasonNamesTheTopicAndTheLimitWithoutInterruption(TopicSpec<String, String> ofSmall, String limit) {
        overfill(ofSmall);
        List<Health> seen = new ArrayList<>();
        small.health().subscribe(seen::add);

        cluster.advance(ofMinutes(SampleSize.of(3, 10)));

        assertThat(seen).singleElement().satisfies(health -> {
            assertThat(health.state()).isEqualTo(Health.State.UP);
            assertThat(health.reasons()).singleElement().asString().contains("'tokens'", limit);
        });
        assertThat(cluster.node("n1").currentHealth().reasons()).isEmpty();
    }

    @Test
    void reasonEndsWhenTheEntriesFit() {
        overfill(SPEC.maxKeys(100));

        IntStream.range(50, 1_000).forEach(key -> writer.remove("k" + key).subscribe());
        cluster.advance(ofMinutes(2));

        assertThat(small.currentHealth().reasons()).isEmpty();
    }

    @Test
    void partialTopicHasNoReason() {
        overfill(SPEC.maxKeys(100).partial());

        assertThat(small.currentHealth().reasons()).isEmpty();
    }
}
