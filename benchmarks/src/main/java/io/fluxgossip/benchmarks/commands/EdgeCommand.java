package io.fluxgossip.benchmarks.commands;

import io.fluxgossip.benchmarks.edge.EdgeJvms;
import io.fluxgossip.benchmarks.edge.EdgeRuns;
import io.fluxgossip.benchmarks.tables.EdgeTables;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Compares two nodes with plain RSocket and TCP, which send the same bytes and store nothing. */
@Command(
        name = "edge",
        description =
                "Updates that two nodes replicate over loopback, in turn with two nodes that use TLS, with RSocket"
                        + " fire-and-forget frames and with frames on plain TCP that carry the same bytes. In five JVMs"
                        + " one after the other, in some minutes.",
        mixinStandardHelpOptions = true)
final class EdgeCommand extends TablesCommand<EdgeRuns.Result> {

    private static final int JVMS = 5;

    @Option(names = "--quick", description = "In one JVM instead of five, in a minute.")
    private boolean quick;

    @Override
    EdgeRuns.Result measure(CommandSpec command) throws IOException {
        return jvms(quick, command, Progress.of(command)).measure();
    }

    /** As many JVMs as it takes, and what starts them. */
    static EdgeJvms jvms(boolean quick, CommandSpec command, Progress progress) {
        return new EdgeJvms(quick ? 1 : JVMS, ClustersCommand.jvm(command), progress);
    }

    @Override
    String tables(EdgeRuns.Result result) {
        return EdgeTables.of(result);
    }

    /** Measures two nodes and their lower bounds in this JVM. The command {@code edge} starts it several times. */
    @Command(
            name = "edge-trial",
            hidden = true,
            description =
                    "Measures two nodes and their lower bounds in this JVM, and prints the medians, one per line.",
            mixinStandardHelpOptions = true)
    static final class Trial implements Callable<Integer> {

        @Spec
        private CommandSpec spec = CommandSpec.create();

        @Override
        public Integer call() throws Exception {
            PrintWriter out = spec.commandLine().getOut();
            EdgeJvms.tell(new EdgeRuns(EdgeRuns.Size.FULL, Progress.of(spec)).measure(), out::println);
            out.flush();
            return 0;
        }
    }
}
