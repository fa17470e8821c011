package io.fluxgossip.benchmarks.commands;

import io.fluxgossip.benchmarks.endurance.Endurance;
import io.fluxgossip.benchmarks.tables.EnduranceTable;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** Nodes at their limit, for minutes. */
@Command(
        name = "endurance",
        description = "Three nodes that write as fast as they may, for two minutes: whether memory or latency grow, and"
                + " whether anything is refused or lost.",
        mixinStandardHelpOptions = true)
final class EnduranceCommand extends TablesCommand<Endurance.Result> {

    private static final Duration TIME = Duration.ofMinutes(2);
    private static final Duration SHORT = Duration.ofSeconds(20);

    @Option(names = "--quick", description = "For 20 seconds.")
    private boolean quick;

    @Override
    Endurance.Result measure(CommandSpec command) throws InterruptedException, ExecutionException {
        return run(quick, Progress.of(command));
    }

    static Endurance.Result run(boolean quick, Progress progress) throws InterruptedException, ExecutionException {
        return new Endurance(quick ? SHORT : TIME, progress).measure();
    }

    @Override
    String tables(Endurance.Result result) {
        return EnduranceTable.of(result);
    }

    /** Fails where something was refused or lost. */
    @Override
    int finish(Endurance.Result result, CommandSpec command) throws IOException {
        return result.refused() == 0 && result.lost() == 0 ? 0 : 1;
    }
}
