package io.fluxgossip.benchmarks.commands;

import io.fluxgossip.benchmarks.scale.ScaleRuns;
import io.fluxgossip.benchmarks.tables.ScaleTables;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The cost of one thing on a node that holds many others. */
@Command(
        name = "scale",
        description =
                "What a node does at rest among many, what one topic, key or write costs among many topics, keys or"
                        + " subscribers: time of the thread itself. The full size needs -Xmx4g.",
        mixinStandardHelpOptions = true)
final class ScaleCommand extends TablesCommand<ScaleRuns.Result> {

    @Option(names = "--quick", description = "Without the largest of each kind.")
    private boolean quick;

    @Override
    ScaleRuns.Result measure(CommandSpec command) {
        return new ScaleRuns(quick, Progress.of(command)).measure();
    }

    @Override
    String tables(ScaleRuns.Result result) {
        return ScaleTables.of(result);
    }
}
