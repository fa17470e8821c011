package io.fluxgossip.topics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Scope;
import io.fluxgossip.model.TopicClosedException;
import io.fluxgossip.model.Version;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** Checks that a node can close one topic and open it again, while the other members keep using it. */
class LeaveTopicTest {

    /** The interval is so long that no periodic exchange happens during a test. */
    private static final TopicSpec<String, String> WORDS =
            TopicSpec.of("words", Codec.utf8(), Codec.utf8()).mode(Mode.async(Duration.ofHours(1)));

    private final SimulatedCluster cluster = SimulatedCluster.of(3, 5);
    private final GossipNode leaver = cluster.nodes().get(0);
    private final Topic<String, String> left = leaver.topic(WORDS);
    private final Topic<String, String> kept = cluster.nodes().get(1).topic(WORDS);
    private final List<String> outcomes = new ArrayList<>();

    private void recordOutcome(Mono<?> mono) {
        mono.subscribe(
                next -> {}, failure -> outcomes.add(failure.getClass().getSimpleName()), () -> outcomes.add("done"));
    }

    private void leave() {
        recordOutcome(left.leave());
        cluster.advance(Duration.ofSeconds(6));
    }

    @Test
    void leaveHandsOverLocalWritesToOtherMembers() {
        cluster.advance(Duration.ofSeconds(3));
        recordOutcome(left.put("k", "v"));
        leave();
        assertThat(outcomes).containsExactly("done", "done");
        assertThat(kept.snapshot()).containsEntry("k", "v");
    }

    @Test
    void leaveCompletesStreamsAndFailsCalls() {
        recordOutcome(left.changes().then());
        recordOutcome(left.await(new Version(Long.MAX_VALUE, leaver.id())));
        cluster.advance(Duration.ofSeconds(3));
        leave();
        assertThat(outcomes).containsExactlyInAnyOrder("done", "done", "TopicClosedException");
        outcomes.clear();
        recordOutcome(left.put("k", "v"));
        recordOutcome(left.remove("k"));
        recordOutcome(left.switchTo(Mode.sync(), Scope.LOCAL));
        recordOutcome(left.putAll(Mono.just(Map.entry("k", "v"))));
        cluster.advance(Duration.ofSeconds(1));
        assertThat(outcomes).hasSize(4).containsOnly("TopicClosedException");
    }

    @Test
    void topicCannotBeOpenedWhileItIsClosing() {
        cluster.advance(Duration.ofSeconds(3));
        recordOutcome(left.put("k", "v"));
        recordOutcome(left.leave());
        assertThatThrownBy(() -> leaver.topic(WORDS)).isInstanceOf(TopicClosedException.class);
    }

    @Test
    void reopenedTopicHoldsRemoteWritesAndOwnEarlierWrites() {
        cluster.advance(Duration.ofSeconds(3));
        for (int opening = 0; opening < 3; opening++) {
            Topic<String, String> again = leaver.topic(WORDS);
            recordOutcome(again.ready());
            cluster.advance(Duration.ofSeconds(3));
            assertThat(again.size()).isEqualTo(2 * opening);
            recordOutcome(again.put("mine " + opening, "v"));
            recordOutcome(kept.put("theirs " + opening, "v"));
            recordOutcome(again.leave());
            cluster.advance(Duration.ofSeconds(6));
        }
        assertThat(outcomes).hasSize(12).containsOnly("done");
        assertThat(kept.snapshot()).hasSize(6);
    }

    @Test
    void writeBeforeAReopenedTopicIsReadyKeepsOwnEarlierWrites() {
        TopicSpec<String, String> pushed = TopicSpec.of("pushed", Codec.utf8(), Codec.utf8());
        List<Topic<String, String>> topics = cluster.topics(pushed);
        cluster.advance(Duration.ofSeconds(3));
        recordOutcome(topics.get(0).put("earlier", "v").then(topics.get(0).leave()));
        cluster.advance(Duration.ofSeconds(6));
        Topic<String, String> again = leaver.topic(pushed);
        recordOutcome(again.put("later", "v"));
        cluster.advance(Duration.ofMillis(200));
        assertThat(again.keys()).containsOnly("earlier", "later");
        assertThat(topics.get(1).keys()).containsOnly("earlier", "later");
    }

    @Test
    void singleNodeLeavesTopicImmediately() {
        try (SimulatedCluster alone = SimulatedCluster.of(1, 1)) {
            Topic<String, String> topic = alone.nodes().get(0).topic(WORDS);
            alone.advance(Duration.ofSeconds(3));
            recordOutcome(topic.leave());
            alone.advance(Duration.ofMillis(50));
            assertThat(outcomes).containsExactly("done");
        }
    }
}
