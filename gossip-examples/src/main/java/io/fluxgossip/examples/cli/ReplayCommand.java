package io.fluxgossip.examples.cli;

import io.fluxgossip.examples.page.Event;
import io.fluxgossip.examples.page.Recording;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code gossip replay}, which prints a recording as text. */
@Command(
        name = "replay",
        description = "Prints a recording of demo or node (--record), one line for each event.",
        mixinStandardHelpOptions = true,
        versionProvider = Main.Version.class)
final class ReplayCommand implements Callable<Integer> {

    private static final double MILLIS_PER_SECOND = 1_000;

    @Parameters(
            index = "0",
            paramLabel = "FILE",
            description = "File with the recording. The web page of the demo can play it as well.")
    private Path file = Path.of("");

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        List<Event> events = BadArgumentException.check(() -> read(file)).events();
        double begun = events.getFirst().at();
        PrintWriter out = spec.commandLine().getOut();
        for (Event event : events) {
            double seconds = (event.at() - begun) / MILLIS_PER_SECOND;
            out.println(String.format(Locale.ROOT, "%10.3f s  %s", seconds, event.text()));
        }
        out.flush();
        return 0;
    }

    private static Recording read(Path file) {
        try {
            return Recording.read(file);
        } catch (UncheckedIOException failure) {
            throw new IllegalArgumentException(failure.getMessage() + ": " + failure.getCause(), failure);
        }
    }
}
