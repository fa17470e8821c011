package io.fluxgossip.benchmarks.tables;

import io.fluxgossip.benchmarks.clusters.ClusterRuns.Result;
import io.fluxgossip.benchmarks.clusters.Comparison;
import io.fluxgossip.benchmarks.clusters.Figure;
import io.fluxgossip.benchmarks.clusters.Turns;
import io.fluxgossip.benchmarks.clusters.peers.Peer;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Results of clusters as Markdown tables. */
public final class ClusterTables {

    private static final String UPDATES = """
            | | first, p50 | seen on all, p50 | p99 | one writer | all write | bytes, single | bytes, burst | bytes, all write | packets, single | packets, burst | idle |
            |---|---:|---:|---:|---:|---:|---:|---:|---:|---:|---:|---:|
            """;

    private static final String NODES = """
            | | heap | threads | 1,000 keys | 10,000 keys | 100,000 keys | 100,000 keys, new process | heap, stalled | updates/s, stalled |
            |---|---:|---:|---:|---:|---:|---:|---:|---:|
            """;

    private static final String SETTINGS = """
            | | settings |
            |---|---|
            """;

    private static final String IN_TURN = """

            ### Flux Gossip with its default settings, compared with the best other library

            | Figure | Flux Gossip | Other library | Times as good |
            |---|---:|---:|---:|
            """;

    private ClusterTables() {}

    public static String of(List<Result> results) {
        StringBuilder text = new StringBuilder();
        List<Integer> sizes = results.stream().map(Result::nodes).distinct().toList();
        for (int size : sizes) {
            List<Result> of =
                    results.stream().filter(result -> result.nodes() == size).toList();
            text.append("### ").append(size).append(" nodes\n\n").append(UPDATES);
            of.forEach(result -> text.append(updates(result)));
            text.append("\n");
        }
        int smallest = sizes.stream().min(Comparator.naturalOrder()).orElseThrow();
        text.append("### Memory, joining and a stalled subscriber, ")
                .append(smallest)
                .append(" nodes\n\n")
                .append(NODES);
        results.stream().filter(result -> result.nodes() == smallest).forEach(result -> text.append(node(result)));
        text.append("\n### Settings\n\n").append(SETTINGS);
        results.stream().map(Result::peer).distinct().forEach(peer -> text.append(settings(peer)));
        return text.toString();
    }

    /** Results of Flux Gossip as multiples of the best other library; empty if that was not measured. */
    public static String inTurn(Map<Comparison, Turns.Compared> compared) {
        StringBuilder text = new StringBuilder(compared.isEmpty() ? "" : IN_TURN);
        compared.forEach((comparison, turns) -> text.append("| ")
                .append(comparison.nodes())
                .append(" nodes: ")
                .append(comparison.respect())
                .append(", compared with `")
                .append(comparison.theirs().name())
                .append('`')
                .append(" | ")
                .append(NumberText.median(turns.ours()))
                .append(" | ")
                .append(NumberText.median(turns.theirs()))
                .append(" | ")
                .append(NumberText.spread(turns.ratios()))
                .append(" |\n"));
        return text.toString();
    }

    private static String row(Result result, Stream<String> cells) {
        return cells.collect(Collectors.joining(" | ", "| `" + result.peer().name() + "` | ", " |\n"));
    }

    private static String updates(Result result) {
        return row(
                result,
                Stream.of(
                        cell(result, Figure.FIRST_P50, value -> NumberText.number(value) + " ms"),
                        cell(result, Figure.SEEN_P50, value -> NumberText.number(value) + " ms"),
                        cell(result, Figure.SEEN_P99, value -> NumberText.number(value) + " ms"),
                        rate(result, Figure.ONE_RATE),
                        rate(result, Figure.ALL_RATE),
                        cell(result, Figure.SINGLE_BYTES, NumberText::bytes),
                        burst(result, Figure.ONE_RATE, Figure.ONE_BYTES, NumberText::bytes),
                        burst(result, Figure.ALL_RATE, Figure.ALL_BYTES, NumberText::bytes),
                        cell(result, Figure.SINGLE_PACKETS, NumberText::number),
                        burst(result, Figure.ONE_RATE, Figure.ONE_PACKETS, NumberText::number),
                        cell(result, Figure.IDLE_BYTES, NumberText::bytes)));
    }

    private static String node(Result result) {
        return row(
                result,
                Stream.of(
                        cell(result, Figure.HEAP, NumberText::bytes),
                        cell(result, Figure.THREADS, NumberText::number),
                        join(result, Figure.JOIN_1000),
                        join(result, Figure.JOIN_10000),
                        join(result, Figure.JOIN_100000),
                        join(result, Figure.PROCESS),
                        cell(result, Figure.STALL_HEAP, NumberText::bytes),
                        rate(result, Figure.STALL_RATE)));
    }

    private static String settings(Peer peer) {
        return "| `" + peer.name() + "` | " + peer.settings() + " |\n";
    }

    private static String cell(Result result, Figure figure, Function<Double, String> words) {
        double value = result.get(figure);
        return Double.isNaN(value) ? "-" : Double.isInfinite(value) ? "not in time" : words.apply(value);
    }

    private static String rate(Result result, Figure figure) {
        double value = result.get(figure);
        return Double.isNaN(value) ? "-" : value == 0 ? "not equal in 10 s" : NumberText.number(value) + "/s";
    }

    /** What was sent until the replicas were equal says nothing if they were not. */
    private static String burst(Result result, Figure rate, Figure figure, Function<Double, String> words) {
        return result.get(rate) > 0 ? cell(result, figure, words) : "-";
    }

    private static String join(Result result, Figure figure) {
        return result.figures().containsKey(figure) && Double.isNaN(result.get(figure))
                ? "not filled"
                : cell(result, figure, value -> NumberText.number(value) + " s");
    }

    /** Formats the counts of each library, which depend little on the machine. */
    static String traffic(List<Result> results) {
        StringBuilder text = new StringBuilder("""
                | Library | Bytes per update and replica | Idle bytes per node and second | Heap per empty node | Settings |
                |---|---:|---:|---:|---|
                """);
        results.forEach(result -> text.append(row(
                result,
                Stream.of(
                        cell(result, Figure.SINGLE_BYTES, NumberText::bytes),
                        cell(result, Figure.IDLE_BYTES, NumberText::bytes),
                        cell(result, Figure.HEAP, NumberText::bytes),
                        result.peer().settings()))));
        return text.toString();
    }
}
