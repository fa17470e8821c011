package io.fluxgossip.confirmations;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeClosedException;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests {@link Topic#await}, which waits until the write with a given version has arrived on this node. */
class AwaitTest {

    private static final TopicSpec<String, String> WORDS =
            TopicSpec.of("words", Codec.utf8(), Codec.utf8()).mode(Mode.async(Duration.ofSeconds(1)));

    private final SimulatedCluster cluster = SimulatedCluster.of(2, 3);
    private final Topic<String, String> here = cluster.nodes().get(0).topic(WORDS);
    private final GossipNode other = cluster.nodes().get(1);
    private final Topic<String, String> there = other.topic(WORDS);
    private final List<String> results = new ArrayList<>();

    private void awaitThere(Version version) {
        there.await(version)
                .subscribe(
                        arrived -> results.add("come: " + there.get("k")),
                        failure -> results.add("failed: " + failure));
    }

    @Test
    void awaitCompletesAfterRemoteWriteArrives() {
        cluster.advance(Duration.ofSeconds(10));
        here.put("k", "v").subscribe(this::awaitThere);
        cluster.advance(Duration.ofMillis(1));
        assertThat(results).isEmpty();
        cluster.advance(Duration.ofSeconds(5));
        assertThat(results).containsExactly("come: v");
    }

    @Test
    void awaitOfHeldWriteCompletesImmediately() {
        there.put("k", "v").subscribe(this::awaitThere);
        cluster.advance(Duration.ofMillis(1));
        assertThat(results).containsExactly("come: v");
    }

    @Test
    void pendingAwaitFailsWhenNodeIsClosed() {
        awaitThere(new Version(Long.MAX_VALUE, new NodeId("nobody", 1)));
        cluster.advance(Duration.ofSeconds(1));
        other.dispose();
        cluster.advance(Duration.ofSeconds(1));
        assertThat(results).singleElement().asString().startsWith("failed: " + NodeClosedException.class.getName());
    }
}
