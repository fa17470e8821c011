package io.fluxgossip.benchmarks.commands;

import io.fluxgossip.benchmarks.clusters.ClusterRuns;
import io.fluxgossip.benchmarks.clusters.Comparison;
import io.fluxgossip.benchmarks.clusters.Course;
import io.fluxgossip.benchmarks.clusters.Turns;
import io.fluxgossip.benchmarks.clusters.peers.Peer;
import io.fluxgossip.benchmarks.clusters.peers.Peers;
import io.fluxgossip.benchmarks.jvm.Jvm;
import io.fluxgossip.benchmarks.tables.ClusterTables;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** This project beside others. */
@Command(
        name = "clusters",
        description = "Replicated maps of this project and of its peers, all nodes in one JVM over loopback: latency,"
                + " updates per second, bytes, joining, memory.",
        mixinStandardHelpOptions = true)
final class ClustersCommand extends TablesCommand<ClustersCommand.Measured> {

    static final List<Integer> SIZES = List.of(5, 16, 32);

    @Option(
            names = "--nodes",
            split = ",",
            paramLabel = "<n>",
            description =
                    "Sizes of clusters, 2 to 64; 5,16,32 if not given, 5,16 with --quick. The smallest of them is where nodes"
                            + " join and a reader stalls.")
    private List<Integer> nodes = List.of();

    @Option(
            names = "--peer",
            paramLabel = "<peer>",
            converter = PeerName.class,
            description =
                    "Measure this one, such as jgroups or 'flux direct'; if not given, this project with its default settings"
                            + " and all others. May be repeated.")
    private List<Peer> peers = List.of();

    @Option(names = "--quick", description = "Shorter trials.")
    private boolean quick;

    @Option(
            names = "--turns",
            description = "Run the best of this project and the best peer in each respect five times more in turn, and"
                    + " tell how many times as good it is.")
    private boolean turns;

    /**
     * One run of each.
     *
     * @param compared the best of them in several turns; empty if nobody has asked for that
     */
    record Measured(List<ClusterRuns.Result> results, Map<Comparison, Turns.Compared> compared) {}

    @Override
    void check(CommandSpec command) {
        checkSizes(nodes, command);
    }

    @Override
    Measured measure(CommandSpec command) throws IOException {
        List<Integer> sizes = !nodes.isEmpty() ? nodes : quick ? List.of(5, 16) : SIZES;
        Progress progress = Progress.of(command);
        ClusterRuns runs = new ClusterRuns(
                peers.isEmpty() ? Peers.compared() : peers,
                sizes,
                quick ? Course.Length.QUICK : Course.Length.FULL,
                jvm(command),
                progress);
        List<ClusterRuns.Result> results = runs.measure();
        return new Measured(results, turns ? new Turns(runs, progress).measure(Comparison.among(results)) : Map.of());
    }

    @Override
    String tables(Measured measured) {
        return ClusterTables.of(measured.results()) + ClusterTables.inTurn(measured.compared());
    }

    /** Starts this program again, by the class that was its command line. */
    static Jvm jvm(CommandSpec command) {
        return new Jvm(command.root().userObject().getClass());
    }

    static void checkSizes(List<Integer> sizes, CommandSpec spec) {
        sizes.stream().filter(size -> size < 2 || size > 64).findFirst().ifPresent(size -> {
            throw new ParameterException(spec.commandLine(), "--nodes: a cluster has 2 to 64 nodes, not " + size);
        });
    }
}
