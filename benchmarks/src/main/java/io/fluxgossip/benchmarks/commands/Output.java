package io.fluxgossip.benchmarks.commands;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The option {@code --out} of a command, and its progress and error messages. */
final class Output {

    @Option(
            names = "--out",
            paramLabel = "<page>",
            description =
                    "Page to write the tables to, between its markers if it exists (default: stdout; for report, benchmarks/results/benchmarks.md).")
    private @Nullable Path path;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    void defaultTo(Path page) {
        path = path == null ? page : path;
    }

    /** Checks that the page can be written, and returns a log that prints to stderr with the elapsed time. */
    Consumer<String> start() throws IOException {
        page();
        long begin = System.nanoTime();
        return message -> {
            Duration elapsed = Duration.ofNanos(System.nanoTime() - begin);
            err().printf(Locale.ROOT, "%2d:%02d %s%n", elapsed.toMinutes(), elapsed.toSecondsPart(), message)
                    .flush();
        };
    }

    /** Reads the page as it is now, so that edits during a measurement are kept. Returns null without a page. */
    @Nullable
    Page page() throws IOException {
        try {
            return path == null ? null : Page.at(path);
        } catch (IllegalArgumentException invalid) {
            throw new ParameterException(command.commandLine(), "--out: " + invalid.getMessage());
        }
    }

    void write(String tables) throws IOException {
        Page page = page();
        if (page == null) {
            command.commandLine().getOut().append(tables).flush();
        } else {
            page.write(tables);
        }
    }

    /** Writes one section of the benchmark page, and keeps the others. */
    void write(Section section, String arguments, String tables) throws IOException {
        Page page = page();
        write(section.replaceIn(page == null ? "" : page.generated(), section.text(arguments, tables)));
    }

    PrintWriter err() {
        return command.commandLine().getErr();
    }

    /** Refuses the arguments with this message unless the condition holds. */
    void require(boolean condition, String message) {
        if (!condition) {
            throw new ParameterException(command.commandLine(), message);
        }
    }
}
