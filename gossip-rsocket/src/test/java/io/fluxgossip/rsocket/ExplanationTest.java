package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.Explanation;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Held;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.model.Version;
import io.fluxgossip.testing.FaultyNetwork;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@code whenHeldBy} and {@code explain} over real connections. */
@Tag("slow")
class ExplanationTest {

    private static final TopicSpec<String, String> SPEC = TopicSpec.of("topic", Codec.utf8(), Codec.utf8());

    @AutoClose
    private final Cluster cluster = new Cluster();

    private final FaultyNetwork network = new FaultyNetwork();

    private GossipNode start(String name) {
        return cluster.start(name, spec -> spec.transport(network::over));
    }

    @Test
    void explanationListsHoldersAndReasonsOfOtherMembers() {
        GossipNode first = start("a");
        Topic<String, String> topic = first.topic(SPEC);
        start("holds").topic(SPEC);
        start("paused").topic(SPEC);
        start("closed");
        start("full").topic(SPEC.maxKeys(1).partial());
        Await.until("all have met", () -> first.currentMembers().size() == 4);
        Version before = topic.put("first", "v").blockOptional(Cluster.LIMIT).orElseThrow();
        Held held = topic.whenHeldBy(before, Ack.of(4), Cluster.LIMIT)
                .blockOptional(Cluster.LIMIT)
                .orElseThrow();
        assertThat(held.by()).containsExactlyInAnyOrder("a", "holds", "paused", "full");

        network.pause("paused");
        Version version = topic.put("second", "v").blockOptional(Cluster.LIMIT).orElseThrow();
        Explanation explanation =
                topic.explain(version).next().blockOptional(Cluster.LIMIT).orElseThrow();
        Map<String, Receipt> receipts = explanation.members().stream()
                .collect(Collectors.toMap(Explanation.Holder::name, Explanation.Holder::receipt));
        assertThat(receipts)
                .containsEntry("holds", Receipt.HELD)
                .containsEntry("closed", Receipt.NOT_OPEN)
                .containsEntry("full", Receipt.FULL)
                .containsEntry("paused", Receipt.NO_ANSWER);
    }
}
