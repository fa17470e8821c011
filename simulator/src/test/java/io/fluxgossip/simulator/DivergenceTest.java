package io.fluxgossip.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Reconciliation;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Segment;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A replica that lacks an entry covered by its digest is detected and repaired, also while other nodes write. */
class DivergenceTest {

    private static final String TOPIC = "t";
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /**
     * A crashed node has reported a write as superseded to one of four nodes, and sent the superseding write to none.
     */
    @ParameterizedTest
    @EnumSource(Reconciliation.class)
    void entrySupersededByALostWriteIsRestoredDuringOtherWrites(Reconciliation reconciliation) {
        Simulation simulation = new Simulation(11);
        TopicConfig topic = TopicConfig.of(TOPIC).withMode(Mode.async(INTERVAL)).withReconciliation(reconciliation);
        List<SimulatedNode> nodes = simulation.startAll(List.of("a", "b", "c", "lacking"), topic);
        loseWriteAtLastNode(nodes, nodes.get(0).put(TOPIC, "kept", "v").timestamp() + 1);
        writeElsewhere(simulation, nodes);
        assertThat(simulation.living())
                .allSatisfy(node -> assertThat(node.state(TOPIC)).containsEntry("k", "v"));
    }

    private static void writeElsewhere(Simulation simulation, List<SimulatedNode> nodes) {
        for (int i = 0; i < 40 * 25; i++) {
            nodes.get(i % 3).put(TOPIC, "other " + i % 50, "v" + i);
            simulation.advance(Duration.ofMillis(25));
        }
    }

    /** The write is older than tombstones that all nodes have purged. That alone does not show that it was deleted. */
    @ParameterizedTest
    @EnumSource(Reconciliation.class)
    void undeletedWriteBelowTheGcWatermarkIsRestored(Reconciliation reconciliation) {
        Simulation simulation = new Simulation(12);
        TopicConfig topic = TopicConfig.of(TOPIC)
                .withMode(Mode.async(INTERVAL))
                .withReconciliation(reconciliation)
                .withTombstoneTtl(Duration.ofMinutes(16));
        List<SimulatedNode> nodes = simulation.startAll(List.of("a", "b", "c", "lacking"), topic);
        long written = nodes.get(0).put(TOPIC, "deleted", "v").timestamp() + 1;
        nodes.get(0).remove(TOPIC, "deleted");
        simulation.advance(Duration.ofMinutes(18));
        loseWriteAtLastNode(nodes, written);
        simulation.advance(Duration.ofMinutes(1));
        assertThat(simulation.living()).allSatisfy(node -> {
            assertThat(node.replica(TOPIC).gcWatermark()).isGreaterThan(written);
            assertThat(node.state(TOPIC)).containsEntry("k", "v");
        });
    }

    /**
     * Delivers a write to all nodes but the last, which receives it as superseded. Another write of the crashed origin
     * stays current. Otherwise the last node would omit the origin from its digest and be sent its whole history again.
     */
    private static void loseWriteAtLastNode(List<SimulatedNode> nodes, long written) {
        NodeId dead = new NodeId("dead", 1);
        SimulatedNode lacking = nodes.get(3);
        Entry other = new Entry(Bytes.utf8("of the dead"), Bytes.utf8("v"), new Version(written - 1, dead));
        Entry lost = new Entry(Bytes.utf8("k"), Bytes.utf8("v"), new Version(written, dead));
        Segment without = new Segment(dead, 0, written, List.of(other));
        Segment whole = new Segment(dead, 0, written, List.of(other, lost));
        lacking.deliver(new Message.Push(TOPIC, Delta.of(without)), nodes.get(0));
        nodes.subList(0, 3).forEach(node -> node.deliver(new Message.Push(TOPIC, Delta.of(whole)), lacking));
    }
}
