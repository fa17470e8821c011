package io.fluxgossip.benchmarks.tables;

import io.fluxgossip.benchmarks.charts.Bars;
import io.fluxgossip.benchmarks.clusters.ClusterRuns.Result;
import io.fluxgossip.benchmarks.clusters.Comparison;
import io.fluxgossip.benchmarks.clusters.Figure;
import io.fluxgossip.benchmarks.edge.EdgeRuns;
import io.fluxgossip.benchmarks.edge.EdgeTrial.Contender;
import io.fluxgossip.benchmarks.endurance.Endurance;
import io.fluxgossip.benchmarks.jmh.JmhRuns;
import io.fluxgossip.benchmarks.journal.JournalCosts;
import io.fluxgossip.benchmarks.jvm.Spread;
import io.fluxgossip.benchmarks.scale.ScaleRuns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleFunction;
import java.util.stream.Collectors;

/**
 * The benchmark page: the results, and the command that prints each part.
 *
 * @param quick whether it was measured in a quarter of an hour
 * @param sizes of clusters, where they are not what they are by default; empty else
 * @param compared how many times as good the best of this project is as the best peer, in several turns
 */
public record Report(
        boolean quick,
        List<Integer> sizes,
        EdgeRuns.Result edge,
        JmhRuns.Results jmh,
        ScaleRuns.Result scale,
        Endurance.Result endurance,
        List<JournalCosts.Row> journal,
        List<Result> clusters,
        Map<Comparison, Spread> compared) {

    /** Nodes of the clusters of a quick report. */
    public static final List<Integer> QUICK = List.of(16);

    public String text() throws IOException {
        return Machine.text() + "\nWritten by `java -jar benchmarks/target/benchmarks.jar report"
                + (quick ? " --quick" : "") + nodes(sizes) + "`.\n"
                + part("Goals", Lines.of(edge, jmh, clusters, compared), "")
                + part("Two nodes, compared with RSocket and TCP", picture("edge") + EdgeTables.of(edge), "edge")
                + part("Clusters", clusterText(), "clusters")
                + part("Cost by number of nodes, topics and keys", picture("growth") + ScaleTables.of(scale), "scale")
                + part("Single operations", JmhTables.of(jmh), "jmh")
                + part("Three nodes under constant load", EnduranceTable.of(endurance), "endurance")
                + part("Durable topics", JournalTable.of(journal), "journal");
    }

    private String part(String title, String text, String command) {
        String by = command.isEmpty()
                ? ""
                : "`java -jar benchmarks/target/benchmarks.jar " + command + (quick ? " --quick" : "")
                        + (command.equals("clusters") ? nodes(quick && sizes.isEmpty() ? QUICK : sizes) : "")
                        + "`\n\n";
        return "\n## " + title + "\n\n" + by + text;
    }

    private static String nodes(List<Integer> sizes) {
        String listed = sizes.stream().map(String::valueOf).collect(Collectors.joining(","));
        return listed.isEmpty() ? "" : " --nodes " + listed;
    }

    private String clusterText() {
        return picture("latency") + picture("rate") + picture("bytes") + ClusterTables.of(clusters);
    }

    private static String picture(String name) {
        return "![" + name + "](benchmarks-" + name + ".svg)\n\n";
    }

    /** Pictures of clusters, of two nodes, and of what grows. */
    public void drawBeside(Path page) throws IOException {
        for (Map.Entry<String, String> picture : pictures().entrySet()) {
            Path at = page.resolveSibling("benchmarks-" + picture.getKey() + ".svg");
            Files.writeString(at, picture.getValue());
        }
    }

    private Map<String, String> pictures() {
        int nodes = drawn();
        Map<String, String> pictures = new LinkedHashMap<>();
        pictures.put("edge", edgePicture());
        pictures.put("growth", ScaleTables.picture(scale));
        pictures.put(
                "latency",
                picture(
                        nodes + " nodes: a write until all have it, median (shorter is better)",
                        nodes,
                        Figure.SEEN_P50,
                        value -> NumberText.number(value) + " ms"));
        pictures.put(
                "rate",
                picture(
                        nodes + " nodes: updates per second of one writer until all are equal (longer is better)",
                        nodes,
                        Figure.ONE_RATE,
                        value -> NumberText.number(value) + "/s"));
        pictures.put(
                "bytes",
                picture(
                        nodes + " nodes: bytes for a single update and replica (shorter is better)",
                        nodes,
                        Figure.SINGLE_BYTES,
                        NumberText::bytes));
        return pictures;
    }

    /** The largest cluster among those in which most have got so far that there is something to see. */
    private int drawn() {
        Map<Integer, Long> seen = clusters.stream()
                .filter(result -> Double.isFinite(result.get(Figure.SEEN_P50)))
                .collect(Collectors.groupingBy(Result::nodes, Collectors.counting()));
        return seen.entrySet().stream()
                .max(Map.Entry.<Integer, Long>comparingByValue().thenComparing(Map.Entry.comparingByKey()))
                .map(Map.Entry::getKey)
                .orElse(0);
    }

    private String picture(String title, int nodes, Figure figure, DoubleFunction<String> words) {
        Bars bars = new Bars(title, words, "not in time");
        clusters.stream()
                .filter(result -> result.nodes() == nodes)
                .forEach(result -> bars.add(
                        result.peer().name(), result.get(figure), result.peer().isOurs()));
        return bars.svg();
    }

    private String edgePicture() {
        Bars bars = new Bars(
                "Two nodes: updates per second, by load (longer is better)",
                value -> NumberText.number(value) + "/s",
                "none");
        edge.bursts().forEach((load, slices) -> {
            String name = EdgeTables.size(load) + (load.isDistinct() ? "" : ", hot");
            bars.add(name + ": nodes", EdgeTables.perSecond(load, slices, Contender.NODES), true);
            bars.add(name + ": RSocket", EdgeTables.perSecond(load, slices, Contender.RSOCKET), false);
            bars.add(name + ": TCP", EdgeTables.perSecond(load, slices, Contender.TCP), false);
        });
        return bars.svg();
    }
}
