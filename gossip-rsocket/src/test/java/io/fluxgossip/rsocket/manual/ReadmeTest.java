package io.fluxgossip.rsocket.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Scope;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Runs the example of the README. {@link DocsTest} checks that the README shows this code. */
class ReadmeTest {

    private final Map<String, Map<String, String>> shown = new HashMap<>();

    private void show(String name, Map<String, String> rows) {
        shown.put(name, rows);
    }

    @Test
    void theExampleShowsTheThreeUsesAndKeepsTheValuesOfTheCluster() {
        try (SimulatedCluster cluster = SimulatedCluster.of(2, 1)) {
            GossipNode node = cluster.node("n1");
            Topic<String, String> other = cluster.node("n2").topic(TopicSpec.of("flags", Codec.utf8(), Codec.utf8()));
            other.put("dark-mode", "off").block();
            // README begins
            Topic<String, String> flags = node.topic(TopicSpec.of("flags", Codec.utf8(), Codec.utf8()));
            flags.put("search", "on").subscribe();

            // Compose streams: filter, group, join and rank.
            flags.view().filter((flag, value) -> value.equals("on")).states().subscribe(on -> show("enabled", on));
            // Switch the mode per topic: push each update, or compare at an interval.
            flags.switchTo(Mode.async(Duration.ofSeconds(1)), Scope.CLUSTER).subscribe();
            // Subscribe to the state that all members hold.
            flags.converged(Ack.holders()).subscribe(state -> show("everywhere", state.entries()));
            // README ends
            cluster.advance(Duration.ofSeconds(5));

            assertThat(shown.get("enabled")).containsOnlyKeys("search");
            assertThat(shown.get("everywhere")).isEqualTo(Map.of("search", "on", "dark-mode", "off"));
            assertThat(other.mode().pushes()).isFalse();
        }
    }
}
