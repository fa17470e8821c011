package io.fluxgossip.benchmarks.commands;

import io.fluxgossip.benchmarks.clusters.ClusterRuns;
import io.fluxgossip.benchmarks.clusters.Course;
import io.fluxgossip.benchmarks.clusters.peers.Peers;
import io.fluxgossip.benchmarks.jmh.JmhRuns;
import io.fluxgossip.benchmarks.journal.JournalCosts;
import io.fluxgossip.benchmarks.processes.Library;
import io.fluxgossip.benchmarks.processes.ProcessRuns;
import io.fluxgossip.benchmarks.scale.ScaleRuns;
import io.fluxgossip.benchmarks.tables.Page;
import io.fluxgossip.benchmarks.tables.Report;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Writes the tables of the benchmark page. */
@Command(
        name = "report",
        description =
                "Run processes, edge and journal, measure traffic and memory, and write the tables of the benchmark"
                        + " page. Takes two hours, or half an hour with --quick.",
        mixinStandardHelpOptions = true)
final class ReportCommand implements Callable<Integer> {

    /** Nodes of the clusters whose traffic is counted. */
    private static final int TRAFFIC_NODES = 5;

    @Option(names = "--quick", description = "One turn, and smaller sizes. Ratios have no range.")
    private boolean quick;

    @Option(names = "--nodes", split = ",", paramLabel = "<n>", description = "Numbers of processes (default: 3,8).")
    private List<Integer> nodes = ProcessesCommand.SIZES;

    @Option(names = "--turns", paramLabel = "<n>", description = "Trials of each library with processes (default: 5).")
    private int turns = ProcessesCommand.TURNS;

    @Option(
            names = "--out",
            paramLabel = "<page>",
            defaultValue = "docs/benchmarks.md",
            description = "Page to write to, between its markers if it exists (default: ${DEFAULT-VALUE}).")
    private Path out = Path.of("docs/benchmarks.md");

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws Exception {
        ClustersCommand.checkSizes(nodes, spec);
        ProcessesCommand.checkTurns(turns, spec);
        Page page = Output.page(out, spec);
        Progress progress = Progress.of(spec);
        Report report = new Report(
                String.join(" ", spec.root().commandLine().getParseResult().originalArgs()),
                new ProcessRuns(List.of(Library.values()), quick ? 1 : turns, 1, progress).measure(nodes),
                EdgeCommand.jvms(quick, spec, progress).measure(),
                new ClusterRuns(
                                Peers.few(),
                                List.of(TRAFFIC_NODES),
                                Course.Length.QUICK,
                                ClustersCommand.jvm(spec),
                                progress)
                        .measure(),
                new ScaleRuns(quick, progress).idleNodes(),
                new JmhRuns(JmhRuns.Size.FULL, List.of(), progress).measure(),
                new JournalCosts(quick ? JournalCommand.FEW : JournalCommand.ENTRIES, progress).measure());
        page.write(report.text());
        return 0;
    }
}
