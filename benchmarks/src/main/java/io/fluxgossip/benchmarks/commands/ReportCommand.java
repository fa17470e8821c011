package io.fluxgossip.benchmarks.commands;

import io.fluxgossip.benchmarks.clusters.ClusterRuns;
import io.fluxgossip.benchmarks.clusters.Course;
import io.fluxgossip.benchmarks.clusters.peers.Peers;
import io.fluxgossip.benchmarks.edge.EdgeRuns;
import io.fluxgossip.benchmarks.jmh.JmhRuns;
import io.fluxgossip.benchmarks.journal.JournalCosts;
import io.fluxgossip.benchmarks.processes.Library;
import io.fluxgossip.benchmarks.processes.ProcessRuns;
import io.fluxgossip.benchmarks.scale.ManyNodes;
import io.fluxgossip.benchmarks.scale.ScaleRuns;
import io.fluxgossip.benchmarks.tables.Page;
import io.fluxgossip.benchmarks.tables.Report;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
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
                        + " page. Takes 90 minutes, an hour with --turns 3, or half an hour with --quick.",
        mixinStandardHelpOptions = true)
final class ReportCommand implements Callable<Integer> {

    /** Nodes of the clusters whose traffic is counted. */
    private static final int TRAFFIC_NODES = 5;

    /** Libraries for all sizes but the smallest. Hazelcast would add an hour; {@code processes} measures it. */
    private static final List<Library> IN_LARGER_CLUSTERS =
            List.of(Library.FLUX, Library.JGROUPS, Library.JGROUPS_TUNED);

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
        // The short parts come first, so that a failure of one of them does not waste an hour.
        JmhRuns.Results entries = new JmhRuns(JmhRuns.Size.FULL, List.of(), progress).measure();
        List<JournalCosts.Row> journal =
                new JournalCosts(quick ? JournalCommand.FEW : JournalCommand.ENTRIES, progress).measure();
        List<ManyNodes.Row> idle = new ScaleRuns(quick, progress).idleNodes();
        List<ClusterRuns.Result> traffic = new ClusterRuns(
                        Peers.few(), List.of(TRAFFIC_NODES), Course.Length.QUICK, ClustersCommand.jvm(spec), progress)
                .measure();
        EdgeRuns.Result edge = EdgeCommand.jvms(quick, spec, progress).measure();
        String command =
                String.join(" ", spec.root().commandLine().getParseResult().originalArgs());
        Report report = new Report(command, processes(progress), edge, traffic, idle, entries, journal);
        page.write(report.text());
        return 0;
    }

    private List<ProcessRuns.Result> processes(Progress progress) {
        List<ProcessRuns.Result> results = new ArrayList<>();
        for (int size : nodes) {
            List<Library> libraries = size == Collections.min(nodes) ? List.of(Library.values()) : IN_LARGER_CLUSTERS;
            results.addAll(new ProcessRuns(libraries, quick ? 1 : turns, 1, progress).measure(List.of(size)));
        }
        return results;
    }
}
