package io.fluxgossip.benchmarks.jvm;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs a class of this program in new JVMs, so that no measurement depends on another. Their stderr is discarded.
 *
 * @param heap the maximum size, such as {@code 512m}
 */
public record Jvm(Class<?> main, String heap, String classPath) {

    /** Prefix that gives a command its own loopback interface, so that only its own bytes are counted. */
    private static final List<String> NAMESPACE =
            List.of("unshare", "--map-root-user", "--net", "sh", "-c", "ip link set lo up && exec \"$@\"", "sh");

    /** Whether the system allows {@link #run} to use a network namespace. */
    public static final boolean ISOLATES_NETWORK = canIsolateNetwork();

    /** The access to the JDK that Pekko needs, and that Hazelcast recommends. */
    private static final List<String> OPTIONS = List.of(
            "--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED",
            "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
            "--add-opens=java.base/java.lang=ALL-UNNAMED",
            "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
            "--add-opens=java.management/sun.management=ALL-UNNAMED",
            "--add-opens=jdk.management/com.sun.management.internal=ALL-UNNAMED");

    public Jvm(Class<?> main, String heap) {
        this(main, heap, System.getProperty("java.class.path"));
    }

    public Jvm(Class<?> main) {
        this(main, "3g");
    }

    /** Returns a copy in which the classes of this jar take precedence. */
    public Jvm preferring(Path jar) {
        return new Jvm(main, heap, jar + File.pathSeparator + classPath);
    }

    private static boolean canIsolateNetwork() {
        try {
            List<String> command = new ArrayList<>(NAMESPACE);
            command.add("true");
            Process probe = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            return succeeds(probe, Duration.ofSeconds(10), line -> {});
        } catch (IOException unavailable) {
            return false;
        }
    }

    /** Starts a JVM that shares the loopback interface of this process. */
    public Process start(List<String> arguments) throws IOException {
        return startWith(List.of(), arguments);
    }

    /** Works like {@link #start(List)}, with further options of the JVM. */
    public Process startWith(List<String> options, List<String> arguments) throws IOException {
        return start(List.of(), options, arguments);
    }

    private Process start(List<String> prefix, List<String> options, List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>(prefix);
        command.addAll(List.of(ProcessHandle.current().info().command().orElse("java"), "-Xmx" + heap));
        command.addAll(OPTIONS);
        command.addAll(options);
        command.addAll(List.of("-cp", classPath, main.getName()));
        command.addAll(arguments);
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    /** Runs a JVM with its own loopback interface where possible; see {@link #succeeds}. */
    public boolean run(List<String> arguments, Duration timeout, Consumer<String> lines) throws IOException {
        return succeeds(start(ISOLATES_NETWORK ? NAMESPACE : List.of(), List.of(), arguments), timeout, lines);
    }

    /** Passes on each line of stdout, and returns whether the process has exited with status 0 before the timeout. */
    public static boolean succeeds(Process process, Duration timeout, Consumer<String> lines) throws IOException {
        CompletableFuture<Void> watchdog = killAfter(process, timeout);
        try (BufferedReader out = process.inputReader(StandardCharsets.UTF_8)) {
            out.lines().forEach(lines);
            return process.onExit().join().exitValue() == 0;
        } finally {
            watchdog.cancel(false);
            process.destroyForcibly();
        }
    }

    /** Kills a process after a timeout, unless the returned future is cancelled before. */
    public static CompletableFuture<Void> killAfter(Process process, Duration timeout) {
        return CompletableFuture.runAsync(
                process.toHandle()::destroyForcibly,
                CompletableFuture.delayedExecutor(timeout.toMillis(), TimeUnit.MILLISECONDS));
    }
}
