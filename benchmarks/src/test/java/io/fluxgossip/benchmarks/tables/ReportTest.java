package io.fluxgossip.benchmarks.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.benchmarks.clusters.ClusterRuns.Result;
import io.fluxgossip.benchmarks.clusters.Comparison;
import io.fluxgossip.benchmarks.clusters.Figure;
import io.fluxgossip.benchmarks.clusters.peers.Peers;
import io.fluxgossip.benchmarks.edge.EdgeRuns;
import io.fluxgossip.benchmarks.endurance.Endurance;
import io.fluxgossip.benchmarks.jmh.CodecBenchmark;
import io.fluxgossip.benchmarks.jmh.CoreBenchmark;
import io.fluxgossip.benchmarks.jmh.JmhRuns;
import io.fluxgossip.benchmarks.journal.JournalCosts;
import io.fluxgossip.benchmarks.jvm.Spread;
import io.fluxgossip.benchmarks.scale.ManyKeys;
import io.fluxgossip.benchmarks.scale.ManyNodes;
import io.fluxgossip.benchmarks.scale.ManySubscribers;
import io.fluxgossip.benchmarks.scale.ManyTopics;
import io.fluxgossip.benchmarks.scale.ScaleRuns;
import io.fluxgossip.model.Mode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The report has all its parts, and says which lines hold. */
class ReportTest {

    @TempDir
    private Path folder = Path.of("replaced");

    private static final ScaleRuns.Result SCALE = new ScaleRuns.Result(
            List.of(new ManyNodes.Row(8, 100, 0, 50)),
            List.of(new ManyTopics.Row(Mode.sync(), 100, 1, 2, 3, 4, 5)),
            List.of(new ManyKeys.Row(1_000, "new values", 1, 2)),
            List.of(new ManySubscribers.Row(1, 10, 500)),
            List.of(new ManySubscribers.OthersRow(10_000, "other keys", 1.01)));

    private static final Endurance.Result ENDURANCE =
            new Endurance.Result(List.of(new Endurance.Part(Duration.ofSeconds(12), 1_000, 1, 2, 3, 4)), 0, 0);

    private static final List<JournalCosts.Row> JOURNAL = List.of(new JournalCosts.Row("CPU time", "1 s", "< 2 s"));

    private final List<String> told = new ArrayList<>();

    /** As little as can be, of everything but the clusters, which have a test of their own. */
    @Test
    @Tag("long")
    void aReportHasARowForEachThingAndAPictureOfSome() throws Exception {
        EdgeRuns.Result edge = new EdgeRuns(EdgeRuns.Size.TINY, told::add).measure();
        JmhRuns.Results jmh =
                new JmhRuns(JmhRuns.Size.TINY, List.of(CodecBenchmark.class, CoreBenchmark.class), told::add).measure();
        Result cluster = new Result(Peers.all().get(0), 3, Map.of(Figure.SEEN_P50, 1.5), null);
        Result peer = new Result(Peers.named("jgroups").orElseThrow(), 3, Map.of(Figure.SEEN_P50, 3.0), null);
        List<Result> clusters = List.of(cluster, peer);
        Map<Comparison, Spread> compared = new HashMap<>();
        Comparison.among(clusters).forEach(each -> compared.put(each, new Spread(List.of(2.5, 2.0, 1.5))));
        compared.put(
                new Comparison(3, Comparison.Respect.ALL_WRITE, cluster.peer(), peer.peer()),
                new Spread(List.of(Double.NaN)));
        Report report = new Report(true, List.of(), edge, jmh, SCALE, ENDURANCE, JOURNAL, clusters, compared);

        assertThat(report.text())
                .contains(
                        "| 1,000 x 64 B, each with its own key |",
                        "| 1,000 x 1 KiB, 500 keys |",
                        "| time until an update of 64 B")
                .contains("| `Codec.read 1` |", "| `Codec.write 100` |", "| `Codec.byHand 100` |")
                .contains("| `Core.write` |", "| `Core.heard 1` |", "| `Core.heard 100` |")
                .contains("| `Core.digest` |", "| `Core.delta` |", "Heap of one entry")
                .contains("### 3 nodes", "Machine: ", "JGroups 5")
                .contains(
                        "an update, compared with `jgroups` | at least 1.30 times | 2.00 (1.50 to 2.50) times | yes |",
                        "when all write, compared with `jgroups` | at least 2.00 times | no other library finished | - |")
                .contains("| 12 s | 1,000/s |", "| CPU time | 1 s | < 2 s |")
                .contains(
                        "| idle nodes |",
                        "| topics |",
                        "| keys |",
                        "| subscribers of all changes |",
                        "| 10,000 of other keys | 1.01 times |")
                .contains("benchmarks.jar report --quick`", "benchmarks.jar edge --quick`")
                .doesNotContain("${");
        report.drawBeside(folder.resolve("benchmarks.md"));
        assertThat(Files.readString(folder.resolve("benchmarks-latency.svg")))
                .contains("3 nodes: a write until all have it", ">flux<", ">1.50 ms<")
                .endsWith("</svg>\n");
        assertThat(folder.resolve("benchmarks-edge.svg")).isNotEmptyFile();
        assertThat(told).contains("edge: one at a time", "jmh: CodecBenchmark");
    }

    @Test
    void figuresHaveThreeDigits() {
        assertThat(NumberText.number(0.9994)).isEqualTo("1.00");
        assertThat(NumberText.number(12.34)).isEqualTo("12.3");
        assertThat(NumberText.number(123_456)).isEqualTo("123,000");
        assertThat(NumberText.bytes(999)).isEqualTo("999 B");
        assertThat(NumberText.bytes(1_234)).isEqualTo("1.23 kB");
        assertThat(NumberText.bytes(2_345_678)).isEqualTo("2.35 MB");
    }
}
