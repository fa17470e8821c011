package io.fluxgossip.examples.cli;

import io.fluxgossip.examples.page.Comparisons;
import io.fluxgossip.examples.page.Comparisons.Pair;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code gossip export}, which writes results of the simulator to files that need no server. */
@Command(
        name = "export",
        description =
                "Writes comparisons.html with results of the simulator, and wave.svg, an animation of one update.",
        mixinStandardHelpOptions = true,
        versionProvider = Main.Version.class)
final class ExportCommand implements Callable<Integer> {

    @Parameters(index = "0", paramLabel = "DIR", description = "Directory to write to.")
    private Path directory = Path.of(".");

    @Option(
            names = "--runs",
            defaultValue = "100",
            description = "Number of runs of each experiment (default: ${DEFAULT-VALUE}).")
    private int runs;

    @Override
    public Integer call() throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new BadArgumentException(directory + " is not a directory");
        }
        List<Pair> pairs = List.of(
                pair("Pushed at once, or exchanged every second", "mode", "sync", "async"),
                pair("Thirty nodes, or ten times as many", "nodes", "30", "300"),
                pair("Nothing is lost, or a third of all messages", "loss", "0", "0.33"));
        Comparisons comparisons = new Comparisons(
                (options, progress) -> SimulateCommand.of(options).json(progress));
        write("comparisons.html", BadArgumentException.check(() -> comparisons.html(pairs)));
        write("wave.svg", Wave.svg());
        return 0;
    }

    private void write(String name, String text) throws IOException {
        Files.writeString(directory.resolve(name), text, StandardCharsets.UTF_8);
    }

    private Pair pair(String title, String option, String one, String other) {
        return new Pair(title, with(option, one), with(option, other));
    }

    private Map<String, String> with(String option, String value) {
        Map<String, String> options = new TreeMap<>(Map.of(
                "nodes",
                "30",
                "mode",
                "async",
                "dissemination",
                "auto",
                "interval",
                "1s",
                "latency",
                "20ms",
                "runs",
                Integer.toString(runs)));
        options.put(option, value);
        return options;
    }
}
