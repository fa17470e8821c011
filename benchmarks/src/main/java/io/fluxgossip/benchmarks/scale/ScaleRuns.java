package io.fluxgossip.benchmarks.scale;

import static io.fluxgossip.benchmarks.tables.NumberText.count;
import static io.fluxgossip.benchmarks.tables.NumberText.fixed;

import io.fluxgossip.benchmarks.tables.Table;
import io.fluxgossip.model.Mode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Measures the cost of one key, topic, node or subscriber among a growing number of them. */
public final class ScaleRuns {

    private static final List<Integer> NODES = List.of(8, 32, 128, 512);
    private static final List<Integer> TOPICS = List.of(100, 1_000, 10_000);
    private static final List<Integer> KEYS = List.of(1_000, 10_000, 100_000, 1_000_000);

    /** Subscribers of keys that are not written. */
    private static final int OTHERS = 10_000;

    private final boolean quick;
    private final Consumer<String> progress;

    /** @param quick whether the largest of each kind is left out */
    public ScaleRuns(boolean quick, Consumer<String> progress) {
        this.quick = quick;
        this.progress = progress;
    }

    /** The rows of each measurement, by ascending size. */
    public record Result(
            List<ManyNodes.Row> nodes,
            List<ManyTopics.Row> topics,
            List<ManyKeys.Row> keys,
            List<ManySubscribers.OthersRow> others) {}

    public Result measure() {
        idleNodes(); // warms up
        List<ManyNodes.Row> nodes = idleNodes();
        List<ManyTopics.Row> topics = new ArrayList<>();
        for (Mode mode : List.of(Mode.sync(), Mode.async(Duration.ofSeconds(1)))) {
            for (int count : some(TOPICS, "topics")) {
                topics.add(ManyTopics.measure(mode, count));
            }
        }
        List<ManyKeys.Row> keys = new ArrayList<>();
        for (int count : some(KEYS, "keys")) {
            keys.addAll(ManyKeys.measure(count));
        }
        return new Result(nodes, topics, keys, ManySubscribers.measureOthers(OTHERS));
    }

    /** Measures clusters without updates. */
    public List<ManyNodes.Row> idleNodes() {
        return some(NODES, "nodes").stream().map(ManyNodes::measure).toList();
    }

    private List<Integer> some(List<Integer> counts, String what) {
        List<Integer> some = quick ? counts.subList(0, counts.size() - 1) : counts;
        progress.accept("scale: up to " + some.getLast() + " " + what);
        return some;
    }

    public static String tables(Result result) {
        Table nodes = new Table("Idle nodes", "Sent per node and second", "Connections opened", "CPU time");
        result.nodes()
                .forEach(row -> nodes.row(
                        count(row.nodes()),
                        fixed(0, row.bytes()) + " B",
                        fixed(3, row.opened()),
                        fixed(0, row.micros()) + " µs"));
        Table topics = new Table(
                "topics", "mode", "CPU time to open one", "allocated to open one", "CPU time per idle second");
        result.topics()
                .forEach(row -> topics.row(
                        count(row.topics()),
                        row.mode().toString(),
                        fixed(0, row.openMicros()) + " µs",
                        fixed(0, row.openBytes()) + " B",
                        fixed(0, row.idleMicros()) + " µs"));
        Table keys = new Table("keys", "operation on each", "longest input", "all");
        result.keys()
                .forEach(row -> keys.row(
                        count(row.keys()),
                        row.what(),
                        fixed(2, row.longestMillis()) + " ms",
                        fixed(0, row.allMillis()) + " ms"));
        Table others = new Table("subscribers", "CPU time of a write, compared with no subscriber");
        result.others()
                .forEach(row ->
                        others.row(count(row.subscribers()) + " of " + row.what(), fixed(2, row.times()) + " times"));
        return nodes + "\n" + topics + "\n" + keys + "\n" + others;
    }

    /** Formats the traffic of idle nodes as a sentence. It has no range, because each run gives the same figures. */
    public static String idleTraffic(List<ManyNodes.Row> rows) {
        return rows.stream()
                .map(row -> fixed(0, row.bytes()) + " B/s among " + count(row.nodes()))
                .collect(Collectors.joining(", ", "In the simulator, an idle node sends ", " nodes.\n"));
    }
}
