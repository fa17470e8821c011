package io.fluxgossip.benchmarks.simulator;

import static io.fluxgossip.benchmarks.tables.NumberText.count;
import static io.fluxgossip.benchmarks.tables.NumberText.fixed;

import io.fluxgossip.benchmarks.charts.LogChart;
import io.fluxgossip.benchmarks.jvm.Heap;
import io.fluxgossip.benchmarks.tables.Table;
import io.fluxgossip.model.Dissemination;
import io.fluxgossip.model.Dissemination.Stop;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.model.internal.NodeConfig.Timing;
import io.fluxgossip.rsocket.wire.WireSize;
import io.fluxgossip.simulator.Convergence;
import io.fluxgossip.simulator.Experiment;
import io.fluxgossip.simulator.LogisticModel;
import io.fluxgossip.simulator.Simulation;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** The number of rounds until the last node has an update, for 10 to 100,000 nodes. */
public final class Growth {

    static final int FANOUT = 3;

    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final TopicConfig TOPIC = TopicConfig.of("topic");
    private static final long SEED = 1;
    private static final int IDLE_NODES = 10_000;

    private final int maxNodes;
    private final PrintWriter progress;

    /** Prepares a measurement of the cluster sizes up to {@code maxNodes}. */
    public Growth(int maxNodes, PrintWriter progress) {
        this.maxNodes = maxNodes;
        this.progress = progress;
    }

    /** One size of cluster. */
    public record Row(int nodes, int runs, Convergence rumor, Convergence exchange) {

        /**
         * Returns the rounds until all nodes have the update, if each node that has it pushes it to {@code FANOUT}
         * others per round (Pittel, SIAM J. Appl. Math. 1987).
         */
        public double pittel() {
            return Math.log(nodes) / Math.log(1 + FANOUT) + Math.log(nodes) / FANOUT;
        }

        /** Returns the rounds until 99.99 % of the nodes have the update, by the logistic formula. */
        public int logistic() {
            return new LogisticModel(nodes, FANOUT, 0, 0, INTERVAL).curve().size() - 1;
        }
    }

    private record Size(int nodes, int runs) {}

    private static List<Size> sizes() {
        return List.of(
                new Size(10, 200),
                new Size(30, 200),
                new Size(100, 100),
                new Size(300, 50),
                new Size(1_000, 20),
                new Size(3_000, 8),
                new Size(10_000, 3),
                new Size(30_000, 1),
                new Size(100_000, 1));
    }

    public List<Row> measure() {
        List<Row> rows = new ArrayList<>();
        for (Size size : sizes()) {
            if (size.nodes() <= maxNodes) {
                rows.add(new Row(
                        size.nodes(), size.runs(), run(rumor(size.nodes()), size), run(exchange(size.nodes()), size)));
            }
        }
        return rows;
    }

    private static Experiment rumor(int nodes) {
        TopicConfig topic =
                TOPIC.withMode(Mode.sync()).withDissemination(Dissemination.rumor(FANOUT, INTERVAL, Stop.never()));
        return new Experiment(topic, false, NodeConfig.ANNOUNCE_AFTER, INTERVAL, world(nodes), Experiment.Load.ONE);
    }

    private static Experiment exchange(int nodes) {
        return new Experiment(
                TOPIC.withMode(Mode.async(INTERVAL)),
                true,
                NodeConfig.ANNOUNCE_AFTER,
                INTERVAL,
                world(nodes),
                Experiment.Load.ONE);
    }

    private static Experiment.World world(int nodes) {
        return new Experiment.World(nodes, Timing.ALIGNED, Duration.ZERO, Duration.ZERO, 0, 0);
    }

    private Convergence run(Experiment experiment, Size size) {
        int workers = Math.min(size.runs(), Runtime.getRuntime().availableProcessors());
        long begin = System.nanoTime();
        Convergence convergence = experiment.run(size.runs(), SEED, workers, WireSize::bytesOf, done -> {});
        double seconds = (System.nanoTime() - begin) / 1e9;
        print(
                "%,d nodes, %s, %d runs: %.2f rounds; %.1f s, %,.0f events a second with %d threads",
                size.nodes(),
                experiment.topic().mode().pushes() ? "rumors" : "exchanges",
                size.runs(),
                convergence.rounds().mean(),
                seconds,
                convergence.events() / seconds,
                workers);
        return convergence;
    }

    /** Prints the heap of one idle simulated node, averaged over 10,000 of them. */
    public void sayBytesOfAnIdleNode() {
        long before = Heap.reachableBytes();
        Simulation simulation = new Simulation(SEED);
        TopicConfig topic = TOPIC.withMode(Mode.async(Duration.ofDays(1)));
        simulation.startAll(
                IntStream.range(0, IDLE_NODES)
                        .mapToObj(i -> String.format(Locale.ROOT, "n%06d", i))
                        .toList(),
                topic);
        long after = Heap.reachableBytes();
        print(
                "%,d bytes for each of %,d nodes",
                (after - before) / IDLE_NODES, simulation.living().size());
    }

    private void print(String format, Object... arguments) {
        progress.println(String.format(Locale.ROOT, format, arguments));
        progress.flush();
    }

    public static Table table(List<Row> rows) {
        Table table = new Table(
                "nodes",
                "runs",
                "rumors, last node",
                "by Pittel",
                "by the logistic formula",
                "updates sent per node",
                "exchanges, last node",
                "by log3 n",
                "exchanges per node");
        rows.forEach(row -> table.row(
                count(row.nodes()),
                count(row.runs()),
                fixed(2, row.rumor().rounds().mean()),
                fixed(2, row.pittel()),
                count(row.logistic()),
                fixed(1, row.rumor().payloads() / row.nodes()),
                fixed(2, row.exchange().rounds().mean()),
                fixed(2, log3(row)),
                fixed(1, exchanges(row) / row.nodes())));
        return table;
    }

    private static double log3(Row row) {
        return Math.log(row.nodes()) / Math.log(3);
    }

    private static double exchanges(Row row) {
        return row.exchange().messages().entrySet().stream()
                .filter(kind -> kind.getKey().toString().equals("exchange"))
                .mapToDouble(kind -> kind.getValue())
                .sum();
    }

    public static String picture(List<Row> rows) {
        return new LogChart("nodes", "rounds until the last node has the update")
                .dotted("Pittel's formula for rumors", "#888", points(rows, Row::pittel))
                .line(
                        "rumors, fanout 3",
                        "#06c",
                        points(rows, row -> row.rumor().rounds().mean()))
                .dotted("log3 n", "#c86", points(rows, Growth::log3))
                .line(
                        "exchanges, push and pull",
                        "#c40",
                        points(rows, row -> row.exchange().rounds().mean()))
                .svg();
    }

    private static List<LogChart.Point> points(List<Row> rows, ToDoubleFunction<Row> rounds) {
        return rows.stream()
                .map(row -> new LogChart.Point(row.nodes(), rounds.applyAsDouble(row)))
                .toList();
    }
}
