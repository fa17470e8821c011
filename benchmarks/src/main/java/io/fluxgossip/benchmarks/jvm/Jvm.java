package io.fluxgossip.benchmarks.jvm;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs commands of this program in new JVMs, so that none profits or suffers from earlier ones. Where the system allows
 * it, each has its own loopback interface, so that only its own bytes are counted.
 */
public final class Jvm {

    private static final List<String> ALONE =
            List.of("unshare", "--map-root-user", "--net", "sh", "-c", "ip link set lo up && exec \"$@\"", "sh");

    private static final boolean CAN_BE_ALONE = canBeAlone();

    /** The access to the JDK that Hazelcast asks for. */
    private static final List<String> OPTIONS = List.of(
            "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
            "--add-opens=java.base/java.lang=ALL-UNNAMED",
            "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
            "--add-opens=java.management/sun.management=ALL-UNNAMED",
            "--add-opens=jdk.management/com.sun.management.internal=ALL-UNNAMED");

    private final Class<?> program;
    private final String classPath;

    /**
     * Starts this program.
     *
     * @param program the class whose {@code main} is started
     */
    public Jvm(Class<?> program) {
        this.program = program;
        this.classPath = System.getProperty("java.class.path");
    }

    /** The same with classes that come before those of this program. */
    public Jvm(Class<?> program, Path first) {
        this.program = program;
        this.classPath = first + File.pathSeparator + System.getProperty("java.class.path");
    }

    /** Returns the command, without arguments, that runs a class of this program with this option for its heap. */
    public static List<String> command(Class<?> main, String heap) {
        return command(main, System.getProperty("java.class.path"), heap);
    }

    private static List<String> command(Class<?> main, String classPath, String heap) {
        List<String> command = new ArrayList<>();
        command.add(ProcessHandle.current().info().command().orElse("java"));
        command.add(heap);
        command.addAll(OPTIONS);
        command.addAll(List.of("-cp", classPath, main.getName()));
        return command;
    }

    /** Starts a process without its stderr, and ends it if it runs for longer than that. */
    public static Process start(List<String> command, Duration atMost) throws IOException {
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        process.onExit().orTimeout(atMost.toMillis(), TimeUnit.MILLISECONDS).exceptionally(late -> {
            process.destroyForcibly();
            return process;
        });
        return process;
    }

    /** Whether a process has its loopback interface for itself. */
    public static boolean isAlone() {
        return CAN_BE_ALONE;
    }

    private static boolean canBeAlone() {
        try {
            List<String> command = new ArrayList<>(ALONE);
            command.add("true");
            Process probe = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            return probe.waitFor(10, TimeUnit.SECONDS) && probe.exitValue() == 0;
        } catch (IOException none) {
            return false;
        } catch (InterruptedException ending) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /**
     * Runs a command.
     *
     * @param lines is told each line of its stdout
     * @return what went wrong, null if nothing
     */
    public @Nullable String run(List<String> arguments, Duration atMost, Consumer<String> lines) throws IOException {
        return run(CAN_BE_ALONE ? ALONE : List.of(), arguments, atMost, lines);
    }

    /** The same with the loopback interface of this process. */
    public @Nullable String runBeside(List<String> arguments, Duration atMost, Consumer<String> lines)
            throws IOException {
        return run(List.of(), arguments, atMost, lines);
    }

    private @Nullable String run(List<String> prefix, List<String> arguments, Duration atMost, Consumer<String> lines)
            throws IOException {
        List<String> command = new ArrayList<>(prefix);
        command.addAll(command(program, classPath, "-Xmx3g"));
        command.addAll(arguments);
        Process process = start(command, atMost);
        try (BufferedReader out = process.inputReader(StandardCharsets.UTF_8)) {
            out.lines().forEach(lines);
            int status = process.waitFor();
            return status == 0 ? null : "ended with status " + status + " before it was over";
        } catch (InterruptedException ending) {
            Thread.currentThread().interrupt();
            process.destroyForcibly();
            return "interrupted";
        }
    }
}
