package io.fluxgossip.writes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.NotHeldException;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.TopicView;
import io.fluxgossip.fixtures.TestNodes;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests write options: acknowledgements, lifetimes and conditions. */
class WriteOptionsTest {

    private static final Duration SECOND = Duration.ofSeconds(1);

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(3, 1);

    private final List<Topic<String, String>> topics = cluster.topics(TestNodes.SPEC);
    private final Topic<String, String> topic = topics.get(0);

    @Test
    void unconfirmedWriteFailsAfterTimeoutButStaysApplied() {
        cluster.partition("n1");
        AtomicReference<Throwable> failure = new AtomicReference<>();
        topic.put("k", "v", Put.heldBy(Ack.all(), SECOND)).subscribe(null, failure::set);
        cluster.advance(SECOND.multipliedBy(2));
        assertThat(failure.get()).isInstanceOf(NotHeldException.class);
        assertThat(topic.get("k")).isEqualTo("v");
    }

    @Test
    void putIfAbsentEmitsAndKeepsExistingValue() {
        List<String> present = new ArrayList<>();
        topic.putIfAbsent("k", "first").subscribe(present::add);
        cluster.advance(SECOND);
        assertThat(present).isEmpty();
        topic.putIfAbsent("k", "second").subscribe(present::add);
        cluster.advance(SECOND);
        assertThat(present).containsExactly("first");
        assertThat(topic.get("k")).isEqualTo("first");
    }

    @Test
    void topicLifetimeAppliesToWritesWithoutTheirOwn() {
        Topic<String, String> sessions = cluster.node("n1")
                .topic(TopicSpec.of("sessions", Codec.utf8(), Codec.utf8()).expiring(Duration.ofMinutes(1)));
        sessions.put("short", "v").subscribe();
        sessions.putAll(Map.of("imported", "v")).subscribe();
        sessions.update("updated", now -> "v").subscribe();
        sessions.put("long", "v", Put.expiring(Duration.ofHours(1))).subscribe();
        cluster.advance(Duration.ofSeconds(59));
        assertThat(sessions.size()).isEqualTo(4);
        cluster.advance(Duration.ofSeconds(2));
        assertThat(sessions.keys()).containsExactly("long");
    }

    @Test
    void topicIsReadableThroughTopicView() {
        topic.put("k", "v").subscribe();
        TopicView<String, String> view = topic;
        assertThat(view.get("k")).isEqualTo("v");
        assertThat(view.snapshot()).isEqualTo(Map.of("k", "v"));
    }
}
