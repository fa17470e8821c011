package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipMeter;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.model.Mode;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/** Checks that no message exceeds the peer's size limit, however many topics two nodes share. */
@Tag("long")
class ManyTopicsTest {

    private static final int TOPICS = 1_000;
    private static final int MAX_MESSAGE_BYTES = 128 << 10;

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

    private static List<Topic<String, String>> open(GossipNode node) {
        return IntStream.range(0, TOPICS)
                .mapToObj(i -> TopicSpec.of(i + "-" + "n".repeat(195), Codec.utf8(), Codec.utf8())
                        .mode(Mode.async(Duration.ofMillis(200))))
                .map(node::topic)
                .toList();
    }

    private GossipNode start(Cluster cluster, String name) {
        return cluster.start(
                name,
                spec -> spec.socket(socket -> socket.withMaxMessageBytes(MAX_MESSAGE_BYTES))
                        .meters(registry));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1_000})
    void joiningNodeReceivesAllTopics(int valueChars) {
        try (Cluster cluster = new Cluster()) {
            List<Topic<String, String>> there = open(start(cluster, "a"));
            Flux.fromIterable(there)
                    .concatMap(topic -> topic.put("k", "v".repeat(valueChars)))
                    .blockLast(Cluster.LIMIT);
            List<Topic<String, String>> here = open(start(cluster, "b"));
            Await.until("each topic has its key", () -> here.stream().allMatch(topic -> topic.containsKey("k")));
            there.get(7).put("later", "v").block(Cluster.LIMIT);
            Await.until("the later write has arrived", () -> here.get(7).containsKey("later"));
            assertThat(registry.get(GossipMeter.REFUSED.meterName()).functionCounters())
                    .allMatch(refused -> refused.count() == 0);
        }
    }
}
