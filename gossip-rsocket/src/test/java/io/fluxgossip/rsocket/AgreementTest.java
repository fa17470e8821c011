package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Agreement;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.model.Mode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that sixteen real nodes detect that they all hold the same state. */
@Tag("slow")
class AgreementTest {

    private static final int NODES = 16;

    /** The interval is long, so that a short stall of the machine does not fail the test. */
    private static final Duration INTERVAL = Duration.ofSeconds(4);

    private static final TopicSpec<String, String> SPEC =
            TopicSpec.of("t", Codec.utf8(), Codec.utf8()).mode(Mode.sync().repairEvery(INTERVAL));

    @Test
    void allNodesConvergeWithinTwoIntervalsOfWrite() {
        try (Cluster cluster = new Cluster()) {
            List<GossipNode> nodes = IntStream.range(0, NODES)
                    .mapToObj(i -> cluster.start("n" + i))
                    .toList();
            List<Topic<String, String>> topics =
                    nodes.stream().map(node -> node.topic(SPEC)).toList();
            Map<Topic<String, String>, Agreement> agreements = new ConcurrentHashMap<>();
            Map<Topic<String, String>, Map<String, String>> converged = new ConcurrentHashMap<>();
            topics.forEach(topic -> topic.agreement().subscribe(agreement -> agreements.put(topic, agreement)));
            topics.forEach(topic -> topic.converged().subscribe(snapshot -> converged.put(topic, snapshot.entries())));
            Await.until("all agree on the empty topic", () -> allAgree(agreements) && converged.size() == NODES);

            topics.get(7).put("k", "v").block(Cluster.LIMIT);
            Await.until(
                    "all nodes hold the value", () -> topics.stream().allMatch(topic -> "v".equals(topic.get("k"))));
            Await.until(
                    "all emit the converged state",
                    INTERVAL.multipliedBy(2),
                    () -> topics.stream().allMatch(topic -> Map.of("k", "v").equals(converged.get(topic))));
            Await.until("all report a complete agreement", () -> allAgree(agreements));
            assertThat(agreements.get(topics.get(0))).isEqualTo(new Agreement(NODES, NODES, Duration.ZERO));
        }
    }

    private static boolean allAgree(Map<Topic<String, String>, Agreement> agreements) {
        return agreements.size() == NODES
                && agreements.values().stream()
                        .allMatch(agreement -> agreement.members() == NODES && agreement.isComplete());
    }
}
