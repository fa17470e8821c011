package io.fluxgossip.topics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.Member;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.WriteRefusedException;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests the methods that return the current state of a topic or node immediately. */
class DirectReadsTest {

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(2, 3);

    private final List<Topic<String, String>> topics =
            cluster.topics(TopicSpec.of("t", Codec.utf8(), Codec.utf8()).maxKeys(2));
    private final Topic<String, String> topic = topics.get(0);

    @Test
    void keysAndSnapshotExcludeDeletedKey() {
        topic.put("a", "1").block();
        topic.put("b", "2").block();
        topic.remove("b").block();
        assertThat(topic.keys()).containsExactly("a");
        assertThat(topic.snapshot()).isEqualTo(Map.of("a", "1"));
        assertThat(topic.containsKey("a")).isTrue();
        assertThat(topic.containsKey("b")).isFalse();
    }

    @Test
    void valueStreamEmitsInitialValueThenUpdatesAndDeleteOnce() {
        List<Optional<String>> received = new ArrayList<>();
        topic.value("k").subscribe(received::add);
        cluster.advance(Duration.ofSeconds(1));
        assertThat(received).containsExactly(Optional.empty());
        for (String value : List.of("1", "2")) {
            topic.put("k", value).block();
            cluster.advance(Duration.ofSeconds(1));
        }
        topic.remove("k").block();
        cluster.advance(Duration.ofSeconds(1));
        topic.remove("k").block();
        cluster.advance(Duration.ofSeconds(1));
        assertThat(received).containsExactly(Optional.empty(), Optional.of("1"), Optional.of("2"), Optional.empty());
    }

    @Test
    void nodeReturnsCurrentMembersAndHealth() {
        cluster.advance(Duration.ofSeconds(5));
        GossipNode node = cluster.node("n1");
        assertThat(node.currentMembers()).extracting(Member::name).containsExactly("n2");
        assertThat(node.currentHealth().state()).isEqualTo(Health.State.UP);
        assertThat(node.currentHealth().reasons()).isEmpty();
        cluster.crash("n2");
        cluster.advance(Duration.ofMinutes(1));
        assertThat(node.currentHealth().toString())
                .isEqualTo("ISOLATED: all other members have failed, as it seems from here");
    }

    @Test
    void refusedWriteNamesExceededLimit() {
        topic.put("a", "1").block();
        topic.put("b", "2").block();
        assertThat(catchThrowableOfType(
                                WriteRefusedException.class,
                                () -> topic.put("c", "3").block())
                        .limit())
                .isEqualTo(WriteRefusedException.Limit.MAX_KEYS);
    }
}
