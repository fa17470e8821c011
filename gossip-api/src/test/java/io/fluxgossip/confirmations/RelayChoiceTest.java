package io.fluxgossip.confirmations;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.fixtures.TestNodes;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Acknowledgements among about as many members as the relays of one node can be connected to. */
@Tag("slow")
class RelayChoiceTest {

    @Test
    void steadyWritesThatAllMustHoldMakeNoRelayOpenConnections() {
        try (SimulatedCluster cluster = SimulatedCluster.of(60, 1, node -> node.maxLinks(8))) {
            Topic<String, String> topic = cluster.topics(TestNodes.SPEC).get(30);
            cluster.advance(ofSeconds(90));
            long before = dialsAfterWrites(cluster, topic, 5);

            long after = dialsAfterWrites(cluster, topic, 10);

            assertThat(after - before)
                    .as("only the rare rounds with distant peers dial")
                    .isLessThan(10);
        }
    }

    private static long dialsAfterWrites(SimulatedCluster cluster, Topic<String, String> topic, int writes) {
        for (int i = 0; i < writes; i++) {
            CompletableFuture<?> held =
                    topic.put("k", "v", Put.heldBy(Ack.all(), ofSeconds(1))).toFuture();
            cluster.advance(ofSeconds(1));
            assertThat(held).isCompleted();
        }
        return cluster.nodes().stream()
                .mapToLong(node -> cluster.counts(node.id().name()).dials())
                .sum();
    }
}
