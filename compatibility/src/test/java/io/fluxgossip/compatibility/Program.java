package io.fluxgossip.compatibility;

import io.fluxgossip.fixtures.ChildJvm;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs programs of this build and of the release. */
final class Program {

    /** The programs end before the optimizing compiler pays off. */
    private static final String QUICK_COMPILER = "-XX:TieredStopAtLevel=1";

    private static final long LONGEST_SECONDS = 900;

    /** What a program has printed, and its exit code. */
    record Result(int exit, List<String> lines) {}

    private Program() {}

    /**
     * Runs a JVM with these arguments until it exits.
     *
     * @param input the text for its standard input
     */
    static Result java(String input, String... arguments) {
        return run(input, javaCommand(arguments));
    }

    static List<String> javaCommand(String... arguments) {
        return Stream.concat(
                        Stream.of(ChildJvm.JAVA.toString(), QUICK_COMPILER, "--enable-native-access=ALL-UNNAMED"),
                        Stream.of(arguments))
                .toList();
    }

    /** Runs any command until it ends. */
    static Result run(String input, List<String> command) {
        return run(input, new ProcessBuilder(command));
    }

    static Result run(String input, ProcessBuilder program) {
        try {
            Path printed = Files.createTempFile("program", ".log");
            Process process = program.redirectErrorStream(true)
                    .redirectOutput(printed.toFile())
                    .start();
            try (OutputStream in = process.getOutputStream()) {
                in.write(input.getBytes(StandardCharsets.UTF_8));
            }
            if (!process.waitFor(LONGEST_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new IllegalStateException(program.command() + " has not ended after " + LONGEST_SECONDS + " s");
            }
            List<String> lines = new ArrayList<>(Files.readAllLines(printed));
            Files.delete(printed);
            return new Result(process.exitValue(), lines);
        } catch (IOException unexpected) {
            throw new UncheckedIOException(unexpected);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupted);
        }
    }
}
