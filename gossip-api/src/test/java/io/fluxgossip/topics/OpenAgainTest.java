package io.fluxgossip.topics;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.EventSpec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.MergingSpec;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.TestNodes;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.TopicClosedException;
import io.fluxgossip.model.Topology;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The errors of opening a topic that is open with another spec, or is being closed. */
class OpenAgainTest {

    private static final TopicSpec<String, String> SPEC = TestNodes.SPEC;

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(2, 1);

    private final GossipNode node = cluster.node("n1");

    @Test
    void errorNamesEachSettingThatDiffers() {
        node.topic(SPEC);

        Map.of(
                        "mode",
                        SPEC.mode(Mode.async(ofSeconds(3))),
                        "maxKeys, and in maxBytes",
                        SPEC.maxKeys(3).maxBytes(1_000_000),
                        "tombstoneTtl",
                        SPEC.tombstoneTtl(ofHours(3)),
                        "topology",
                        SPEC.topology(Topology.ring()),
                        "durable",
                        SPEC.durable(),
                        "partial",
                        SPEC.partial(),
                        "failOnUnreadable",
                        SPEC.failOnUnreadable(),
                        "expiring",
                        SPEC.expiring(ofSeconds(3)))
                .forEach((setting, changed) -> assertThatThrownBy(() -> node.topic(changed))
                        .hasMessageContaining("they differ in " + setting + "."));
    }

    @Test
    void errorNamesTheKeepOfEvents() {
        EventSpec<String> spec = TopicSpec.events("e", Codec.utf8());
        node.topic(spec);

        assertThatThrownBy(() -> node.topic(spec.keep(ofHours(1)))).hasMessageContaining("they differ in keep.");
    }

    @Test
    void errorNamesTheSettingOfAMergingTopic() {
        MergingSpec<CounterTopic<String>> spec = TopicSpec.counter("c", Codec.utf8());
        node.topic(spec);

        assertThatThrownBy(() -> node.topic(spec.owned())).hasMessageContaining("they differ in owned.");
        assertThatThrownBy(() -> node.topic(spec.expiring(ofHours(1))))
                .hasMessageContaining("they differ in expiring.");
    }

    @Test
    void errorNamesOnlyTheKindIfThatDiffers() {
        node.topic(TopicSpec.counter("c", Codec.utf8()));

        assertThat(List.<ThrowingCallable>of(
                        () -> node.topic(TopicSpec.of("c", Codec.utf8(), Codec.utf8())),
                        () -> node.topic(TopicSpec.set("c", Codec.utf8(), Codec.utf8())),
                        () -> node.topic(TopicSpec.events("c", Codec.utf8()))))
                .allSatisfy(open -> assertThatThrownBy(open).hasMessageContaining("they differ in the kind of topic."));
    }

    @Test
    void topicCannotBeOpenedUntilItsLeaveHasEnded() {
        CompletableFuture<@Nullable Void> left = node.topic(SPEC).leave().toFuture();

        assertThatThrownBy(() -> node.topic(SPEC)).isInstanceOf(TopicClosedException.class);
        cluster.runUntil(left::isDone);
        assertThat(node.topic(SPEC).put("k", "v").block()).isNotNull();
    }
}
