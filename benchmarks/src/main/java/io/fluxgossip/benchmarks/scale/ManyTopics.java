package io.fluxgossip.benchmarks.scale;

import io.fluxgossip.model.Mode;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.simulator.SimulatedNode;
import io.fluxgossip.simulator.Simulation;
import java.time.Duration;
import java.util.List;

/** Three simulated nodes with many topics. */
public final class ManyTopics {

    private static final List<String> NODES = List.of("a", "b", "c");
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final int TIMES = 100;

    private final Work work = new Work();
    private final int topics;
    private final Simulation simulation = new Simulation(1);
    private final List<SimulatedNode> nodes = simulation.startAll(NODES);

    /**
     * The cost of the topics for one node.
     *
     * @param openBytes the bytes allocated to open one topic
     * @param openMicros the CPU time to open one topic
     * @param idleMicros the CPU time per second without writes
     */
    public record Row(Mode mode, int topics, double openBytes, double openMicros, double idleMicros) {}

    private ManyTopics(int topics) {
        this.topics = topics;
    }

    /** Measures twice, and discards the first run as a warm-up. */
    static Row measure(Mode mode, int topics) {
        new ManyTopics(topics).measure(mode);
        return new ManyTopics(topics).measure(mode);
    }

    private static String name(int topic) {
        return "topic " + topic;
    }

    private Row measure(Mode mode) {
        simulation.advance(INTERVAL);
        for (int topic = 0; topic < topics; topic++) {
            TopicConfig config = TopicConfig.of(name(topic)).withMode(mode);
            work.measure(() -> {
                nodes.forEach(node -> node.open(config));
                simulation.advance(Duration.ofMillis(1));
            });
        }
        Work.Total open = work.take();
        simulation.advance(INTERVAL.multipliedBy(TIMES));
        work.measure(() -> simulation.advance(INTERVAL.multipliedBy(TIMES)));
        double idleMicros = work.take().millis() * 1_000 / TIMES / nodes.size();
        int times = topics * nodes.size();
        return new Row(mode, topics, (double) open.bytes() / times, open.millis() * 1_000 / times, idleMicros);
    }
}
