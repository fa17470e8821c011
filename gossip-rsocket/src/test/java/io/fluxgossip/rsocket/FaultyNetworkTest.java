package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.model.Detection;
import io.fluxgossip.testing.FaultyNetwork;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the injection of network faults between nodes on real sockets. */
class FaultyNetworkTest {

    private static final TopicSpec<String, String> SPEC = TopicSpec.of("topic", Codec.utf8(), Codec.utf8());

    @AutoClose
    private final Cluster cluster = new Cluster();

    private final FaultyNetwork network = new FaultyNetwork();
    private final GossipNode nodeA = cluster.start("a", this::faulty);
    private final GossipNode nodeB = cluster.start("b", this::faulty);
    private final Topic<String, String> a = nodeA.topic(SPEC);
    private final Topic<String, String> b = nodeB.topic(SPEC);

    private RSocketGossip faulty(RSocketGossip spec) {
        return spec.transport(network::over)
                .node(node -> node.detection(Detection.probing().every(Duration.ofMillis(100))));
    }

    @BeforeEach
    void meet() {
        a.put("first", "a").block(Cluster.LIMIT);
        Await.until("they have met", () -> b.containsKey("first"));
    }

    @Test
    @Tag("long")
    void nothingGetsAcrossACutUntilItIsHealed() {
        network.cut(List.of("a"), List.of("b"));
        a.put("k", "of a").block(Cluster.LIMIT);
        b.put("l", "of b").block(Cluster.LIMIT);
        Await.until(
                "both have noticed",
                () -> nodeA.currentMembers().isEmpty() && nodeB.currentMembers().isEmpty());
        assertThat(a.keys()).containsOnly("first", "k");
        assertThat(b.keys()).containsOnly("first", "l");
        network.heal();
        Await.until("both writes have arrived", () -> b.containsKey("k") && a.containsKey("l"));
    }

    @Test
    @Tag("slow")
    void writesArriveDespiteLossAndLatency() {
        network.loss(0.5);
        network.latency(Duration.ofMillis(20));
        for (int i = 0; i < 50; i++) {
            a.put("k" + i, "v").block(Cluster.LIMIT);
        }
        network.loss(0); // with half of the probes lost for longer, the nodes would declare each other failed
        Await.until("all keys have arrived", () -> b.size() == 51);
        assertThat(network.links()).extracting(FaultyNetwork.Link::from).contains("a", "b");
    }

    @Test
    @Tag("slow")
    void pausedNodeNeitherSendsNorReceivesAndCatchesUpAfterResume() {
        network.pause("b");
        a.put("k", "of a").block(Cluster.LIMIT);
        b.put("l", "of b").block(Cluster.LIMIT);
        Await.until(
                "the member is no longer listed", () -> nodeA.currentMembers().isEmpty());
        assertThat(a.keys()).containsOnly("first", "k");
        assertThat(b.keys()).containsOnly("first", "l");
        network.resume("b");
        Await.until("both writes have arrived", () -> b.containsKey("k") && a.containsKey("l"));
        network.resume("b");
    }
}
