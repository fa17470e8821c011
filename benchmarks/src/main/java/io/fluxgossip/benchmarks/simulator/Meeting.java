package io.fluxgossip.benchmarks.simulator;

import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Reconciliation;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.store.UnprovenRanges;
import io.fluxgossip.rsocket.wire.WireSize;
import io.fluxgossip.simulator.NodeView;
import io.fluxgossip.simulator.Observer;
import io.fluxgossip.simulator.SimulatedNode;
import io.fluxgossip.simulator.Simulation;
import java.time.Duration;

/** Two nodes with the difference of a cell, which exchange in rounds until they are equal. */
final class Meeting implements Observer {

    private static final String TOPIC = "topic";
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration LONGEST = Duration.ofMinutes(10);

    private final Cell cell;
    private final TopicConfig topic;
    private final Simulation simulation;
    private long bytes;

    Meeting(Cell cell, Reconciliation reconciliation, long seed) {
        this.cell = cell;
        this.simulation = new Simulation(seed).observe(this);
        this.topic = TopicConfig.of(TOPIC).withMode(Mode.async(INTERVAL)).withReconciliation(reconciliation);
    }

    @Override
    public void sent(NodeView from, NodeId to, Message message) {
        bytes += WireSize.bytesOf(message);
    }

    /**
     * Returns the bytes sent in both directions until the nodes are equal, or those of one exchange if they are
     * already.
     */
    long bytes() {
        SimulatedNode first = simulation.start("first", topic);
        SimulatedNode second = simulation.start("second", topic);
        SimulatedNode writer = simulation.start("writer", topic);
        simulation.crash(writer.id().name());
        simulation.advance(INTERVAL.multipliedBy(10));
        load(first, cell.first(), writer);
        load(second, cell.second(), writer);
        bytes = 0;
        if (areEqual(first, second) != (cell.missing() == 0)) {
            throw new IllegalStateException("the two do not differ as they should: " + cell);
        }
        if (cell.missing() == 0) {
            simulation.advance(INTERVAL.multipliedBy(10));
            return bytes / 20;
        }
        if (!simulation.runUntil(() -> areEqual(first, second), LONGEST)) {
            throw new IllegalStateException(
                    topic.reconciliation() + " has not made them equal within " + LONGEST + ": " + cell);
        }
        return bytes;
    }

    /** The node holds the writes as if it had received them when they were new, so it needs no proof of them. */
    private static void load(SimulatedNode node, Delta held, SimulatedNode writer) {
        node.deliver(new Message.Push(TOPIC, held), writer);
        UnprovenRanges ranges = node.replica(TOPIC).unprovenRanges();
        ranges.narrow(ranges.all(), Delta.EMPTY);
    }

    private static boolean areEqual(SimulatedNode first, SimulatedNode second) {
        return first.replica(TOPIC).fingerprint().equals(second.replica(TOPIC).fingerprint());
    }
}
