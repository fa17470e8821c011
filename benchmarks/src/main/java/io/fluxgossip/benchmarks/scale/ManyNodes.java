package io.fluxgossip.benchmarks.scale;

import io.fluxgossip.model.Detection;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.rsocket.wire.WireSize;
import io.fluxgossip.simulator.NodeView;
import io.fluxgossip.simulator.Observer;
import io.fluxgossip.simulator.Simulation;
import java.time.Duration;
import java.util.stream.IntStream;

/** A simulated cluster without updates. */
public final class ManyNodes implements Observer {

    /** Time that 512 nodes that start together need to learn all members. */
    private static final Duration FORMING = Duration.ofMinutes(4);

    private static final Duration REST = Duration.ofSeconds(30);

    private final Work work = new Work();
    private long bytes;

    /**
     * The cost of one idle node per second.
     *
     * @param bytes the size of the messages that it sends, without TCP headers
     * @param opened the number of connections that it opens
     */
    public record Row(int nodes, double bytes, double opened, double micros) {}

    private ManyNodes() {}

    /** Measures a cluster after it has formed. The CPU time of the first call includes interpreted code. */
    static Row measure(int nodes) {
        return new ManyNodes().simulate(nodes);
    }

    private Row simulate(int nodes) {
        Simulation simulation =
                new Simulation(1).membership(Detection.probing()).observe(this);
        simulation.startAll(
                IntStream.range(0, nodes).mapToObj(node -> "node-" + node).toList(), TopicConfig.of("topic"));
        simulation.advance(FORMING);
        long opened = opened(simulation);
        bytes = 0;
        work.measure(() -> simulation.advance(REST));
        double nodeSeconds = (double) nodes * REST.toSeconds();
        return new Row(
                nodes,
                bytes / nodeSeconds,
                (opened(simulation) - opened) / nodeSeconds,
                work.take().millis() * 1_000 / nodeSeconds);
    }

    private static long opened(Simulation simulation) {
        return simulation.living().stream()
                .mapToLong(node -> node.core().counters().get(Counter.CONNECTIONS_OPENED))
                .sum();
    }

    @Override
    public void sent(NodeView from, NodeId to, Message message) {
        bytes += WireSize.bytesOf(message);
    }
}
