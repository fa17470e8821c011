package io.fluxgossip.views;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.LiveMap;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.View;
import io.fluxgossip.node.topic.LocalTopic;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A {@link LiveMap} follows its view after {@code completeStreams}, while the streams of that view complete. */
class LiveMapAtShutdownTest {

    private static View<String, String> viewOf(Topic<String, String> keys, String kind) {
        return switch (kind) {
            case "converged" -> keys.convergedView(Ack.holders());
            case "joined" -> keys.view().join(keys.view(), (key, tenant) -> key, (tenant, same) -> tenant);
            default -> keys.view();
        };
    }

    @ParameterizedTest
    @CsvSource({"plain, false", "plain, true", "converged, false", "converged, true", "joined, false", "joined, true"})
    void mapLosesARevokedKey(String kind, boolean isKeptAfterCompletion) {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
            List<Topic<String, String>> keys = cluster.topics(TopicSpec.of("keys", Codec.utf8(), Codec.utf8()));
            keys.get(0).put("key-1", "tenant-1").block();
            View<String, String> view = viewOf(keys.get(1), kind);
            CompletableFuture<@Nullable Void> stream = view.states().then().toFuture();
            cluster.advance(ofSeconds(10));
            if (isKeptAfterCompletion) {
                cluster.node("n2").completeStreams();
            }
            CompletableFuture<@Nullable LiveMap<String, String>> kept =
                    view.keep().toFuture();
            cluster.runUntil(kept::isDone);
            cluster.node("n2").completeStreams();
            cluster.advance(ofSeconds(2));

            keys.get(0)
                    .remove("key-1")
                    .then(keys.get(0).put("key-2", "tenant-2"))
                    .block();
            cluster.advance(ofSeconds(2));

            assertThat(stream).isCompleted();
            assertThat(kept.join().rows()).isEqualTo(Map.of("key-2", "tenant-2"));
            kept.join().dispose();
            cluster.advance(ofSeconds(1));
            assertThat(((LocalTopic<?, ?>) keys.get(1)).subscriberCount()).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "converged"})
    void mapKeepsItsLastRowsIfTheNodeClosesAtOnce(String kind) {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1).latency(ofMillis(50))) {
            List<Topic<String, String>> keys = cluster.topics(TopicSpec.of("keys", Codec.utf8(), Codec.utf8()));
            keys.get(0).put("key-1", "tenant-1").block();
            CompletableFuture<@Nullable LiveMap<String, String>> kept =
                    viewOf(keys.get(1), kind).keep().toFuture();
            cluster.advance(ofSeconds(15));

            cluster.node("n2").completeStreams();
            cluster.advance(ofMillis(1));
            cluster.node("n2").dispose();
            cluster.advance(ofSeconds(1));

            assertThat(kept.join().get("key-1")).isEqualTo("tenant-1");
        }
    }
}
