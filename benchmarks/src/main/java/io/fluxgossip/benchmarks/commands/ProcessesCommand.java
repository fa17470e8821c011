package io.fluxgossip.benchmarks.commands;

import io.fluxgossip.benchmarks.processes.Library;
import io.fluxgossip.benchmarks.processes.ProcessRuns;
import io.fluxgossip.benchmarks.tables.ProcessTables;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The comparison with other libraries in which each node has a process. */
@Command(
        name = "processes",
        description = "Measure state and events from a write to the last subscriber, with one process per node, in"
                + " turn with JGroups and Hazelcast. Takes a minute per library, kind, size and turn.",
        mixinStandardHelpOptions = true)
final class ProcessesCommand extends TablesCommand<List<ProcessRuns.Result>> {

    static final List<Integer> SIZES = List.of(3, 8);
    static final int TURNS = 5;

    @Option(names = "--nodes", split = ",", paramLabel = "<n>", description = "Sizes of clusters (default: 3,8).")
    private List<Integer> nodes = SIZES;

    @Option(names = "--turns", paramLabel = "<n>", description = "Trials of each library (default: 5).")
    private int turns = TURNS;

    @Option(
            names = "--peer",
            paramLabel = "<peer>",
            description = "Library to measure, such as flux or 'jgroups tuned'; can be repeated (default: all).")
    private List<String> peers = List.of();

    @Override
    void check(CommandSpec command) {
        ClustersCommand.checkSizes(nodes, command);
        checkTurns(turns, command);
        List<String> labels =
                List.of(Library.values()).stream().map(Library::label).toList();
        for (String peer : peers) {
            if (!labels.contains(peer)) {
                throw new ParameterException(
                        command.commandLine(), "--peer: there is no library '" + peer + "', but " + labels);
            }
        }
    }

    static void checkTurns(int turns, CommandSpec command) {
        if (turns < 1) {
            throw new ParameterException(command.commandLine(), "--turns must be at least 1, was " + turns);
        }
    }

    @Override
    List<ProcessRuns.Result> measure(CommandSpec command) {
        List<Library> libraries = List.of(Library.values()).stream()
                .filter(library -> peers.isEmpty() || peers.contains(library.label()))
                .toList();
        return new ProcessRuns(libraries, turns, 1, Progress.of(command)).measure(nodes);
    }

    @Override
    String tables(List<ProcessRuns.Result> results) {
        return ProcessTables.of(results);
    }
}
