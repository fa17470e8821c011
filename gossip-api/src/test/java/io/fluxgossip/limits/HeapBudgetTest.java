package io.fluxgossip.limits;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.EventTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.WriteRefusedException;
import io.fluxgossip.testing.SimulatedCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Checks that a node limits the heap of its topics, based on its own estimate of their size. */
class HeapBudgetTest {
    private static final int BUDGET = 1 << 20;

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(1, 1, node -> node.heapBudget(BUDGET));

    private final GossipNode node = cluster.node("n1");

    private Topic<String, String> topic(String name) {
        return node.topic(TopicSpec.of(name, Codec.utf8(), Codec.utf8()));
    }

    private static boolean writes(Mono<Version> write) {
        return write.onErrorComplete(WriteRefusedException.class).block(ofSeconds(1)) != null;
    }

    private static int fill(Topic<String, String> topic) {
        int keys = 0;
        while (writes(topic.put("k" + keys, "on"))) {
            keys++;
        }
        return keys;
    }

    @Test
    void budgetIncludesObjectOverheadOfSmallEntries() {
        assertThat(fill(topic("large"))).isBetween(BUDGET / 250, BUDGET / 150);
        assertThat(node.currentHealth().state()).isEqualTo(Health.State.DEGRADED);
        assertThatThrownBy(() -> topic("large").put("one more", "on").block(ofSeconds(1)))
                .hasMessageContaining("heapBudget");
    }

    @Test
    void existingKeysAndSmallTopicsCanStillBeWritten() {
        fill(topic("large"));
        assertThat(writes(topic("large").put("k0", "off"))).isTrue();
        assertThat(writes(topic("flags").put("new", "on"))).isTrue();
    }

    @Test
    void closedTopicFreesItsBudgetImmediately() {
        int keys = fill(topic("first"));
        cluster.runUntil(topic("first").leave().toFuture()::isDone);
        assertThat(node.currentHealth().state()).isEqualTo(Health.State.UP);
        assertThat(fill(topic("second"))).isEqualTo(keys);
    }

    @Test
    void deletesFreeTheirBudgetImmediately() {
        Topic<String, String> topic = topic("large");
        fill(topic);
        topic.keys().forEach(key -> topic.remove(key).subscribe());
        assertThat(writes(topic.put("a new key", "on"))).isTrue();
    }

    @Test
    void eventsLeaveHalfOfBudgetToOtherTopics() {
        EventTopic<String> events = node.topic(TopicSpec.events("events", Codec.utf8()));
        events.publishAll(Flux.range(0, 10_000).map(String::valueOf)).block(ofSeconds(10));
        assertThat(cluster.time()).as("the sender was slowed down").isGreaterThan(ofMinutes(1));
        assertThat(fill(topic("state"))).isGreaterThan(BUDGET / 2 / 250);
    }
}
