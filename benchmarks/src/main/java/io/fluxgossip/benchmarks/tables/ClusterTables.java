package io.fluxgossip.benchmarks.tables;

import io.fluxgossip.benchmarks.clusters.ClusterRuns.Result;
import io.fluxgossip.benchmarks.clusters.Comparison;
import io.fluxgossip.benchmarks.clusters.Figure;
import io.fluxgossip.benchmarks.jvm.Turns;
import io.fluxgossip.benchmarks.libraries.Library;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleFunction;

/** Results of clusters in one JVM as Markdown tables. A library without any figure has no row. */
public final class ClusterTables {

    private ClusterTables() {}

    /** Formats one trial per library and size; the sizes are in ascending order. */
    public static String of(List<Result> all) {
        List<Result> results =
                all.stream().filter(result -> !result.figures().isEmpty()).toList();
        StringBuilder text = new StringBuilder();
        for (int size : results.stream().map(Result::nodes).distinct().toList()) {
            Table updates = new Table(
                    "Library",
                    "First, p50",
                    "Seen on all, p50",
                    "p99",
                    "One writer",
                    "All write",
                    "Bytes, single",
                    "Bytes, burst",
                    "Bytes, all write",
                    "Packets, single",
                    "Packets, burst",
                    "Idle");
            results.stream().filter(result -> result.nodes() == size).forEach(result -> updates.row(updates(result)));
            text.append("### " + size + " nodes\n\n" + updates + "\n");
        }
        int smallest = all.getFirst().nodes();
        Table nodes = new Table(
                "Library",
                "Heap",
                "Threads",
                "1,000 keys",
                "10,000 keys",
                "100,000 keys",
                "100,000 keys, new process",
                "Heap, stalled",
                "Updates/s, stalled");
        results.stream().filter(result -> result.nodes() == smallest).forEach(result -> nodes.row(node(result)));
        Table settings = new Table("Library", "Settings");
        results.stream()
                .map(Result::library)
                .distinct()
                .forEach(each -> settings.row("`" + each + "`", each.settings()));
        return text + "### Memory, joining and a stalled subscriber, " + smallest + " nodes\n\n" + nodes
                + "\n### Settings\n\n" + settings;
    }

    /** Formats Flux Gossip as a multiple of the best other library; empty without comparisons. */
    public static String inTurn(Map<Comparison, Comparison.Outcome> outcomes) {
        Table table = new Table("Figure", "Flux Gossip", "Other library", "Times as good");
        outcomes.forEach((comparison, outcome) -> table.row(
                comparison.nodes() + " nodes: " + comparison.criterion().label + ", compared with `"
                        + comparison.other() + "`",
                NumberText.spread(outcome.flux()),
                NumberText.spread(outcome.other()),
                NumberText.spread(outcome.ratios())));
        return outcomes.isEmpty()
                ? ""
                : "\n### Flux Gossip with its default settings, compared with the best other library\n\n" + table;
    }

    /** Formats the counts of each library, which depend little on the machine. */
    public static String traffic(Map<Library, Turns<Figure>> results) {
        Table table = new Table(
                "Library", "Bytes per update and replica", "Idle bytes per node and second", "Heap per empty node, MB");
        results.forEach((library, turns) -> {
            if (!turns.spread(Figure.HEAP).isEmpty()) {
                table.row(
                        "`" + library + "`: " + library.settings(),
                        NumberText.spread(turns.spread(Figure.SINGLE_BYTES)),
                        NumberText.spread(turns.spread(Figure.IDLE_BYTES)),
                        NumberText.spread(turns.spread(Figure.HEAP), bytes -> NumberText.number(bytes / 1e6)));
            }
        });
        return table.toString();
    }

    private static List<String> updates(Result result) {
        return List.of(
                "`" + result.library() + "`",
                time(result, Figure.FIRST_P50, " ms"),
                time(result, Figure.SEEN_P50, " ms"),
                time(result, Figure.SEEN_P99, " ms"),
                rate(result, Figure.ONE_RATE),
                rate(result, Figure.ALL_RATE),
                cell(result, Figure.SINGLE_BYTES, NumberText::bytes),
                burst(result, Figure.ONE_RATE, Figure.ONE_BYTES, NumberText::bytes),
                burst(result, Figure.ALL_RATE, Figure.ALL_BYTES, NumberText::bytes),
                cell(result, Figure.SINGLE_PACKETS, NumberText::number),
                burst(result, Figure.ONE_RATE, Figure.ONE_PACKETS, NumberText::number),
                cell(result, Figure.IDLE_BYTES, NumberText::bytes));
    }

    private static List<String> node(Result result) {
        return List.of(
                "`" + result.library() + "`",
                cell(result, Figure.HEAP, NumberText::bytes),
                cell(result, Figure.THREADS, NumberText::number),
                join(result, Figure.JOIN_1000),
                join(result, Figure.JOIN_10000),
                join(result, Figure.JOIN_100000),
                join(result, Figure.PROCESS),
                cell(result, Figure.STALL_HEAP, NumberText::bytes),
                rate(result, Figure.STALL_RATE));
    }

    private static String cell(Result result, Figure figure, DoubleFunction<String> format) {
        double value = result.get(figure);
        return Double.isNaN(value)
                ? NumberText.MISSING
                : Double.isInfinite(value) ? "not in time" : format.apply(value);
    }

    private static String time(Result result, Figure figure, String unit) {
        return cell(result, figure, value -> NumberText.number(value) + unit);
    }

    private static String rate(Result result, Figure figure) {
        return cell(result, figure, value -> value == 0 ? "not equal in 10 s" : NumberText.number(value) + "/s");
    }

    /** Formats the traffic of a burst, which is meaningless unless the replicas have become equal. */
    private static String burst(Result result, Figure rate, Figure figure, DoubleFunction<String> format) {
        return result.get(rate) > 0 ? cell(result, figure, format) : NumberText.MISSING;
    }

    private static String join(Result result, Figure figure) {
        return result.figures().containsKey(figure) && Double.isNaN(result.get(figure))
                ? "not filled"
                : time(result, figure, " s");
    }
}
