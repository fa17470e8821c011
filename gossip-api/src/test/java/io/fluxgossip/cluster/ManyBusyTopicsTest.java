package io.fluxgossip.cluster;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Mode;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A topic is repaired although the digests of other busy topics fill each answer. */
class ManyBusyTopicsTest {

    private final List<TopicSpec<String, String>> specs = IntStream.range(100, 160)
            .mapToObj(i -> TopicSpec.of("t" + i, Codec.utf8(), Codec.utf8()).mode(Mode.async(ofSeconds(1))))
            .toList();

    @AutoClose
    private final SimulatedCluster cluster =
            SimulatedCluster.of(4, 1, node -> node.deltaBytes(2_048)).latency(ofMillis(1), ofMillis(3));

    private void writeToAllTopicsFor(int seconds) {
        for (int tick = 0; tick < 2 * seconds; tick++) {
            for (String name : List.of("n1", "n3", "n4")) {
                specs.forEach(
                        spec -> cluster.node(name).topic(spec).put(name, "v").block());
            }
            cluster.advance(ofMillis(500));
        }
    }

    @Test
    void lastTopicGetsTheKeyThatACrashHasHiddenWithinTwentySeconds() {
        specs.forEach(cluster::topics);
        writeToAllTopicsFor(5);
        List<Topic<String, String>> last = cluster.topics(specs.get(specs.size() - 1));
        // Only n2 receives the key, overwrites it after some bulk, and crashes while n3 fetches from it.
        cluster.partition("n1", "n2");
        last.get(0).put("sale", "on").then(last.get(0).put("next", "1")).block();
        cluster.runUntil(() -> last.get(1).containsKey("next"));
        cluster.partition(List.of(List.of("n1"), List.of("n2"), List.of("n3", "n4")));
        Random random = new Random(1);
        for (int i = 0; i < 600; i++) {
            StringBuilder text = new StringBuilder();
            random.ints(1_000, 33, 123).forEach(text::appendCodePoint);
            last.get(1).put("bulk" + i, text.toString()).block();
        }
        last.get(1).put("sale", "off").block();
        cluster.bandwidth("n2", 400_000).partition("n1");
        cluster.runUntil(() -> last.get(2).containsKey("next"));
        cluster.crash("n2");
        writeToAllTopicsFor(1);
        assertThat(last.get(2).containsKey("sale")).isFalse();

        cluster.heal();
        writeToAllTopicsFor(20);

        assertThat(last.get(2).get("sale")).isEqualTo("on");
    }
}
