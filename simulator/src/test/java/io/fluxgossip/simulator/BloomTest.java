package io.fluxgossip.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Exchanges;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Reconciliation;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Reconciliation by Bloom filter: an entry that a false positive hides in one round is found in a later one. */
class BloomTest {

    private static final String TOPIC = "t";
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final TopicConfig BLOOM =
            TopicConfig.of(TOPIC).withMode(Mode.async(INTERVAL)).withReconciliation(Reconciliation.bloom());

    private final List<Integer> found = new ArrayList<>();
    private final Simulation simulation = new Simulation(6).observe(new Observer() {
        @Override
        public void answered(NodeView at, NodeId from, Message.Answer answer) {
            answer.responses().stream()
                    .filter(DigestResponse.Found.class::isInstance)
                    .map(DigestResponse.Found.class::cast)
                    .forEach(response -> found.add(response.delta().entryCount()));
        }
    });

    /** Of 20,000 missing entries, false positives hide about 200 in the first round and 2 of these in the second. */
    @Test
    void missingEntriesArriveOnceEachWithinThreeRounds() {
        TopicConfig topic = BLOOM.withExchanges(Exchanges.PULL);
        simulation.tune(config -> config.withDeltaBytes(64 << 20));
        SimulatedNode a = simulation.start("a", topic);
        SimulatedNode b = simulation.start("b", topic);
        for (int i = 0; i < 20_000; i++) {
            a.put(TOPIC, "k" + i, "v");
        }
        simulation.advance(Duration.ofSeconds(10));
        assertThat(b.state(TOPIC)).hasSize(20_000);
        found.clear();
        for (int i = 0; i < 20_000; i++) {
            a.put(TOPIC, "new" + i, "v");
        }
        simulation.advance(Duration.ofSeconds(6));
        assertThat(b.state(TOPIC)).hasSize(40_000);
        assertThat(b.replica(TOPIC).fingerprint()).isEqualTo(a.replica(TOPIC).fingerprint());
        List<Integer> news = found.stream().filter(entries -> entries > 0).toList();
        System.err.println("bloom: of 20,000 missing entries rounds found " + news);
        assertThat(news).hasSizeBetween(2, 3);
        assertThat(news.get(0)).isBetween(19_600, 19_950);
        assertThat(news.stream().mapToInt(Integer::intValue).sum())
                .as("each once")
                .isEqualTo(20_000);
    }
}
