package io.fluxgossip.examples.cli;

import io.fluxgossip.rsocket.wire.WireSize;
import io.fluxgossip.simulator.Convergence;
import io.fluxgossip.simulator.Experiment;
import io.fluxgossip.simulator.LogisticModel;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.IntConsumer;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The command {@code gossip simulate}, which runs the real protocol many times in virtual time, and prints the latency
 * and cost of updates.
 */
@Command(
        name = "simulate",
        description =
                "Measures in virtual time how an update spreads through a cluster, and compares it with the formula for"
                        + " epidemics.",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        versionProvider = Main.Version.class)
final class SimulateCommand implements Callable<Integer> {

    private static final long PROGRESS_INTERVAL_NANOS = 5_000_000_000L;

    @Mixin
    private ExperimentOptions options = new ExperimentOptions();

    @Option(
            names = "--sweep",
            paramLabel = "name=a,b,c",
            converter = SweepOption.Converter.class,
            description =
                    "One of the options above with several values; can be repeated. Prints CSV with a line for each"
                            + " combination.")
    private List<SweepOption> sweeps = new ArrayList<>();

    @Option(
            names = "--workers",
            paramLabel = "W",
            description = "Number of threads (default: one less than the number of processors). Does not change the"
                    + " output.")
    private int workers = Math.max(1, Runtime.getRuntime().availableProcessors() - 1);

    @Option(names = "--json", description = "Print one JSON object instead of a report.")
    private boolean json;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        Experiment experiment = BadArgumentException.check(this::experiment);
        LogisticModel model = BadArgumentException.check(this::model);
        if (workers < 1) {
            throw new BadArgumentException("workers must be 1 or more, was " + workers);
        }
        PrintWriter out = spec.commandLine().getOut();
        if (!sweeps.isEmpty()) {
            sweep(out);
        } else {
            Convergence convergence = run(experiment, progress(""));
            out.println(json ? json(convergence) : ConvergenceReport.of(options.toString(), convergence, model));
        }
        out.flush();
        return 0;
    }

    /**
     * Creates the command with these options, whose names have no dashes.
     *
     * @throws IllegalArgumentException if an option is unknown or cannot be read
     */
    static SimulateCommand of(Map<String, String> options) {
        String[] arguments = options.entrySet().stream()
                .map(option -> "--" + option.getKey() + "=" + option.getValue())
                .toArray(String[]::new);
        try {
            return CommandLine.populateCommand(new SimulateCommand(), arguments);
        } catch (CommandLine.ParameterException wrong) {
            throw new IllegalArgumentException(wrong.getMessage(), wrong);
        }
    }

    ExperimentOptions options() {
        return options;
    }

    /** The result as {@code --json} prints it. */
    String json(IntConsumer progress) {
        return json(run(options.experiment(), progress));
    }

    private String json(Convergence convergence) {
        return ConvergenceJson.of(options.json(), convergence, model()).toString();
    }

    /** Validates the options. A sweep allows options without effect, since they may apply to only some combinations. */
    private Experiment experiment() {
        Experiment experiment = options.experiment();
        options.exchangeRules();
        if (sweeps.isEmpty()) {
            options.checkUse(spec.commandLine().getParseResult()::hasMatchedOption);
        }
        return experiment;
    }

    LogisticModel model() {
        return options.model();
    }

    private Convergence run(Experiment experiment, IntConsumer progress) {
        return experiment.run(
                options.exchangeRules(), options.runs(), options.seed(), workers, WireSize::bytesOf, progress);
    }

    /** Runs each combination of the swept values. Validates all of them before the first one runs. */
    private void sweep(PrintWriter out) {
        if (json) {
            throw new BadArgumentException("--sweep always writes CSV, so --json cannot be used with it");
        }
        List<SimulateCommand> points = SweepOption.grid(sweeps).stream()
                .map(values -> BadArgumentException.check(() -> with(values)))
                .toList();
        out.println(ConvergenceCsv.head(sweeps));
        for (int i = 0; i < points.size(); i++) {
            SimulateCommand point = points.get(i);
            IntConsumer progress = point.progress((i + 1) + " of " + points.size() + ", ");
            Convergence convergence = point.run(point.options.experiment(), progress);
            out.println(ConvergenceCsv.row(SweepOption.grid(sweeps).get(i), convergence));
            out.flush();
        }
    }

    /** This command with other values for some options. */
    private SimulateCommand with(List<String> values) {
        SimulateCommand other = new SimulateCommand();
        CommandLine line = new CommandLine(other).setOverwrittenOptionsAllowed(true);
        List<String> given = spec.commandLine().getParseResult().originalArgs();
        List<String> arguments = new ArrayList<>(given.subList(given.indexOf(spec.name()) + 1, given.size()));
        arguments.addAll(values);
        try {
            line.parseArgs(arguments.toArray(String[]::new));
        } catch (CommandLine.ParameterException wrong) {
            throw new IllegalArgumentException("--sweep: " + wrong.getMessage(), wrong);
        }
        other.spec = spec;
        other.options.experiment();
        other.model();
        return other;
    }

    /** Returns a callback that prints the progress to stderr, at most every 5 seconds. */
    private IntConsumer progress(String which) {
        long[] last = {System.nanoTime()};
        return done -> {
            if (System.nanoTime() - last[0] > PROGRESS_INTERVAL_NANOS && done < options.runs()) {
                last[0] = System.nanoTime();
                PrintWriter err = spec.commandLine().getErr();
                err.println("simulate: " + which + done + " of " + options.runs() + " runs");
                err.flush();
            }
        };
    }
}
