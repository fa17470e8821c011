package io.fluxgossip.benchmarks.simulator;

import io.fluxgossip.benchmarks.jvm.Spread;
import io.fluxgossip.benchmarks.tables.NumberText;
import io.fluxgossip.benchmarks.tables.Table;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.simulator.NodeView;
import io.fluxgossip.simulator.Observer;
import io.fluxgossip.simulator.SimulatedNode;
import io.fluxgossip.simulator.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Simulates a steady load in one mode, and measures the traffic of the cluster and the delay of updates. */
public final class ModeCosts implements Observer {

    private static final String TOPIC = "topic";
    private static final int WARM_UP_SECONDS = 10;
    private static final int SECONDS = 30;

    /** The modes that are compared, by name. */
    public static final List<Map.Entry<String, Mode>> MODES = List.of(
            Map.entry("sync", Mode.sync()),
            Map.entry("sync(100 ms)", Mode.sync(Duration.ofMillis(100))),
            Map.entry("sync(1 s)", Mode.sync(Duration.ofSeconds(1))),
            Map.entry("async(1 s)", Mode.async(Duration.ofSeconds(1))),
            Map.entry("async(10 s)", Mode.async(Duration.ofSeconds(10))));

    /** The loads of the manual. */
    public static final List<Load> LOADS = List.of(
            new Load(5, 1, 1, 100),
            new Load(5, 1, 1_000, 100),
            new Load(5, 1, 1_000, 100_000),
            new Load(30, 30, 1_000, 100),
            new Load(200, 1, 1, 100),
            new Load(200, 200, 100, 100));

    private final Simulation simulation = new Simulation(1);
    private final Traffic traffic = new Traffic();

    /** The measured writes of each key, the oldest first. */
    private final Map<Bytes, List<Write>> writes = new HashMap<>();

    /** For each node and key, how many of these writes the node has seen or skipped. */
    private final Map<NodeId, Map<Bytes, Integer>> seen = new HashMap<>();

    private final List<Double> delays = new ArrayList<>();
    private boolean isMeasuring;

    private record Write(Version version, long millis) {}

    /** Writes per second of all writers together, to keys that are drawn at random. */
    public record Load(int nodes, int writers, int rate, int keys) {}

    /** Bytes and messages per node and second, and the median delay until a replica has a write or a newer value. */
    public record Result(double bytes, double messages, double delayMillis) {}

    private ModeCosts() {}

    public static Result measure(Load load, Mode mode) {
        return new ModeCosts().run(load, mode);
    }

    private Result run(Load load, Mode mode) {
        simulation.network().latency(Duration.ofMillis(1));
        List<SimulatedNode> nodes = simulation.startAll(
                IntStream.range(0, load.nodes())
                        .mapToObj(number -> "node-" + (1_000 + number))
                        .toList(),
                TopicConfig.of(TOPIC).withMode(mode));
        simulation.observe(this).advance(Duration.ofSeconds(5));
        write(nodes, load, WARM_UP_SECONDS);
        Traffic.Count before = traffic.count();
        isMeasuring = true;
        write(nodes, load, SECONDS);
        Traffic.Count sent = traffic.count().since(before);
        long expected = (long) load.rate() * SECONDS * (load.nodes() - 1);
        if (!simulation.runUntil(() -> delays.size() == expected, Duration.ofMinutes(10))) {
            throw new IllegalStateException(delays.size() + " of " + expected + " updates have arrived: " + load);
        }
        double nodeSeconds = (double) load.nodes() * SECONDS;
        return new Result(sent.bytes() / nodeSeconds, sent.messages() / nodeSeconds, new Spread(delays).median());
    }

    private void write(List<SimulatedNode> nodes, Load load, int seconds) {
        RandomGenerator random = simulation.randomForScenario();
        for (int i = 0; i < load.rate() * seconds; i++) {
            nodes.get(i % load.writers())
                    .put(TOPIC, "key-" + (10_000_000 + random.nextInt(load.keys())), "v".repeat(64));
            simulation.advance(Duration.ofSeconds(1).dividedBy(load.rate()));
        }
    }

    @Override
    public void sent(NodeView from, NodeId to, Message message) {
        traffic.sent(message);
    }

    @Override
    public void wrote(NodeView node, String topic, Entry entry) {
        if (isMeasuring) {
            writes.computeIfAbsent(entry.key(), key -> new ArrayList<>())
                    .add(new Write(entry.version(), simulation.time().toMillis()));
        }
    }

    @Override
    public void changed(NodeView node, Effect.Changed changed) {
        Map<Bytes, Integer> seenHere = seen.computeIfAbsent(node.id(), id -> new HashMap<>());
        for (Update update : changed.updates()) {
            Entry entry = update.entry();
            List<Write> ofKey = writes.getOrDefault(update.key(), List.of());
            int next = seenHere.getOrDefault(update.key(), 0);
            for (;
                    entry != null
                            && next < ofKey.size()
                            && ofKey.get(next).version().compareTo(entry.version()) <= 0;
                    next++) {
                if (!ofKey.get(next).version().origin().equals(node.id())) {
                    delays.add((double)
                            (simulation.time().toMillis() - ofKey.get(next).millis()));
                }
            }
            seenHere.put(update.key(), next);
        }
    }

    /** Formats the results of each load, which are in the order of {@link #MODES}. */
    public static String tables(Map<Load, List<Result>> results) {
        return "Bytes that a node sends per second:\n\n" + table(results, result -> NumberText.bytes(result.bytes()))
                + "\nMessages that a node sends per second:\n\n"
                + table(results, result -> NumberText.number(result.messages()))
                + "\nMedian delay until another node has a write or a newer value of its key, in ms:\n\n"
                + table(results, result -> NumberText.count(Math.round(result.delayMillis())));
    }

    private static Table table(Map<Load, List<Result>> results, Function<Result, String> figure) {
        List<String> headings = new ArrayList<>(List.of("Nodes", "Writers", "Writes/s", "Keys"));
        MODES.forEach(mode -> headings.add(mode.getKey()));
        Table table = new Table(headings);
        results.forEach((load, ofModes) -> table.row(Stream.concat(
                        IntStream.of(load.nodes(), load.writers(), load.rate(), load.keys())
                                .mapToObj(NumberText::count),
                        ofModes.stream().map(figure))
                .toList()));
        return table;
    }
}
