package io.fluxgossip.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.storm.SampleSize;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The cost of receipts from all members, in messages and in time. */
@Tag("slow")
class ReceiptCostTest {

    private static final int NODES = 16;
    private static final TopicConfig TOPIC = TopicConfig.of("t");

    private final Simulation simulation = new Simulation(1);
    private final List<SimulatedNode> nodes = new ArrayList<>();
    private final List<NodeId> others = new ArrayList<>();

    private void start(Mode mode) {
        simulation.network().latency(Duration.ofMillis(20), Duration.ofMillis(20));
        nodes.addAll(simulation.startAll(
                IntStream.range(0, NODES).mapToObj(i -> "n" + i).toList(), TOPIC.withMode(mode)));
        simulation.advance(Duration.ofSeconds(5));
        nodes.subList(1, NODES).forEach(node -> others.add(node.id()));
    }

    @Test
    void aBurstIsAcknowledgedByOneAnswerOfEachMember() {
        int[] answers = {0};
        simulation.observe(new Observer() {
            @Override
            public void sent(NodeView from, NodeId to, Message message) {
                answers[0] += message instanceof Message.ReceiptAnswer ? 1 : 0;
            }
        });
        start(Mode.sync(Duration.ofMillis(40)));
        for (int i = 0; i < SampleSize.of(1_000, 10_000); i++) {
            Entry entry = nodes.get(0).put("t", "k" + i % 100, "v" + i);
            nodes.get(0).seek("t", entry.version(), others);
        }
        simulation.advance(Duration.ofSeconds(10));
        assertThat(answers[0]).isEqualTo(NODES - 1);
    }

    /** A receipt needs a round trip, whereas a write travels one way. */
    @Test
    void receiptsArriveInAboutTwiceTheDeliveryTime() {
        Map<NodeId, Duration> held = new HashMap<>();
        simulation.observe(new Observer() {
            @Override
            public void received(NodeView node, NodeId holder, Version version, Receipt receipt) {
                if (receipt == Receipt.HELD) {
                    held.put(holder, simulation.time());
                }
            }
        });
        start(Mode.sync());
        for (int i = 0; i < 20; i++) {
            held.clear();
            Duration begun = simulation.time();
            Entry entry = nodes.get(0).put("t", "k" + i, "v");
            nodes.get(0).seek("t", entry.version(), others);
            assertThat(simulation.runUntil(() -> isOnAll(entry.key()), Duration.ofSeconds(5)))
                    .isTrue();
            Duration seen = simulation.time().minus(begun);
            assertThat(simulation.runUntil(() -> held.size() == NODES - 1, Duration.ofSeconds(5)))
                    .isTrue();
            Duration known = simulation.time().minus(begun);
            assertThat(known.toNanos()).isLessThanOrEqualTo(seen.toNanos() * 22 / 10);
            simulation.advance(Duration.ofMillis(300));
        }
    }

    private boolean isOnAll(Bytes key) {
        return nodes.stream().allMatch(node -> node.replica("t").get(key) != null);
    }
}
