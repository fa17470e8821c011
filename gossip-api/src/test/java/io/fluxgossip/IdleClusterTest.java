package io.fluxgossip;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.testing.SimulatedCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the holders of a topic keep exchanging digests while there are no writes. */
class IdleClusterTest {

    private static final TopicSpec<String, String> SPEC = TopicSpec.of("t", Codec.utf8(), Codec.utf8());
    private static final TopicSpec<String, String> OTHER = TopicSpec.of("other", Codec.utf8(), Codec.utf8());

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void aLostPushIsRepairedAmongThreeOfTwelveNodes(boolean writerCrashes) {
        for (int seed = 0; seed < 20; seed++) {
            try (SimulatedCluster cluster = SimulatedCluster.of(12, seed)) {
                for (GossipNode node : cluster.nodes()) {
                    node.topic(List.of("n2", "n5", "n8").contains(node.id().name()) ? SPEC : OTHER)
                            .put("k", "old")
                            .block();
                }
                cluster.advance(ofMinutes(1));
                cluster.partition("n8");
                cluster.node("n2").topic(SPEC).put("k", "new").block();
                cluster.advance(ofMillis(100));
                if (writerCrashes) {
                    cluster.crash("n2");
                } else {
                    cluster.loss(1).heal();
                    cluster.advance(ofMillis(1_400));
                }
                cluster.loss(0).heal();
                cluster.advance(ofSeconds(30));
                assertThat(cluster.node("n8").topic(SPEC).get("k"))
                        .as("seed %d", seed)
                        .isEqualTo("new");
            }
        }
    }
}
