package io.fluxgossip.benchmarks.commands;

import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The command {@code benchmarks}. */
@Command(
        name = "benchmarks",
        description = "Benchmarks for Flux Gossip.",
        subcommands = {
            CostsCommand.class,
            MatrixCommand.class,
            GrowthCommand.class,
            ProcessesCommand.class,
            ClustersCommand.class,
            TrialCommand.class,
            TrialCommand.OneMember.class,
            EdgeCommand.class,
            EdgeCommand.Trial.class,
            EventsCommand.class,
            EventsCommand.Trial.class,
            EventsCommand.Stall.class,
            JmhCommand.class,
            JournalCommand.class,
            EnduranceCommand.class,
            ScaleCommand.class,
            ViewsCommand.class,
            ReleaseCommand.class,
            ReportCommand.class
        },
        mixinStandardHelpOptions = true)
public final class Main {

    public static void main(String[] args) {
        System.setProperty("slf4j.internal.verbosity", "ERROR");
        System.exit(commandLine().execute(args));
    }

    static CommandLine commandLine() {
        Failures failures = new Failures();
        return new CommandLine(new Main())
                .setExpandAtFiles(false)
                .setParameterExceptionHandler(failures)
                .setExecutionExceptionHandler(failures);
    }
}
