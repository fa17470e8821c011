package io.fluxgossip.benchmarks.jvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;

/** The measured heap is that of one node, without its peers. */
class RetainedHeapTest {

    @Test
    void valueCountsOnlyForTheNodeThatHoldsIt() {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
            Topic<String, byte[]> files = cluster.node("n1").topic(TopicSpec.of("files", Codec.utf8(), Codec.bytes()));
            cluster.advance(Duration.ofSeconds(15));
            long ofHolder = RetainedHeap.bytesOf(cluster.node("n1"));
            long ofPeer = RetainedHeap.bytesOf(cluster.node("n2"));

            files.putAll(Flux.range(0, 10).map(key -> Map.entry("k" + key, new byte[50_000])))
                    .subscribe();
            cluster.advance(Duration.ofSeconds(15));

            assertThat(RetainedHeap.bytesOf(cluster.node("n1")) - ofHolder).isBetween(490_000L, 520_000L);
            assertThat(RetainedHeap.bytesOf(cluster.node("n2")) - ofPeer).isLessThan(20_000);
        }
    }
}
