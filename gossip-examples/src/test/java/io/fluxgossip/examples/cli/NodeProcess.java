package io.fluxgossip.examples.cli;

import io.fluxgossip.fixtures.ChildJvm;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/** Runs {@code gossip} in its own process, and communicates with it through pipes. */
final class NodeProcess implements AutoCloseable {

    private final Transcript transcript = new Transcript();
    private final Process process;
    private final BufferedWriter commands;

    private final Consumer<String> listener;

    private NodeProcess(Process process, Consumer<String> listener) {
        this.process = process;
        this.listener = listener;
        this.commands = process.outputWriter(StandardCharsets.UTF_8);
    }

    /** Starts {@code gossip node} with one topic, prices, and a short interval. */
    static NodeProcess node(Path stderr, String name, String... more) throws IOException {
        List<String> arguments = new ArrayList<>(
                List.of("node", "--name", name, "--bind", "127.0.0.1:0", "--topic", "prices", "--interval", "200ms"));
        arguments.addAll(List.of(more));
        return start(stderr, arguments);
    }

    /** Starts the process, with stderr redirected to a file. Arguments that begin with -D are passed to the JVM. */
    static NodeProcess start(Path stderr, List<String> arguments) throws IOException {
        return start(stderr, arguments, line -> {});
    }

    /** Starts the process, and passes each line of its stdout to the listener, on the reader thread of this process. */
    static NodeProcess start(Path stderr, List<String> arguments, Consumer<String> listener) throws IOException {
        return start(List.of(), Main.class, stderr, arguments, listener);
    }

    /** Starts the process through a wrapper command, such as {@code ip netns exec}. */
    static NodeProcess startBy(List<String> runner, Path stderr, List<String> arguments) throws IOException {
        return start(runner, Main.class, stderr, arguments, line -> {});
    }

    /** Starts another program than {@code gossip}. */
    static NodeProcess start(Class<?> main, Path stderr, String... arguments) throws IOException {
        return start(List.of(), main, stderr, List.of(arguments), line -> {});
    }

    private static NodeProcess start(
            List<String> runner, Class<?> main, Path stderr, List<String> arguments, Consumer<String> listener)
            throws IOException {
        List<String> options = new ArrayList<>(List.of("-Xmx128m", "-XX:TieredStopAtLevel=1"));
        arguments.stream().filter(argument -> argument.startsWith("-D")).forEach(options::add);
        ProcessBuilder builder = ChildJvm.of(main, options).redirectError(stderr.toFile());
        builder.command().addAll(0, runner);
        arguments.stream().filter(argument -> !argument.startsWith("-D")).forEach(builder.command()::add);
        NodeProcess started = new NodeProcess(builder.start(), listener);
        Thread reader = new Thread(started::read, "stdout of " + arguments);
        reader.setDaemon(true);
        reader.start();
        return started;
    }

    private void read() {
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            lines.lines().peek(transcript::add).forEach(listener);
        } catch (IOException | UncheckedIOException ended) {
            transcript.add("{\"stdout\":\"broken off\"}");
        }
    }

    /** Writes a line to stdin. May be called from any thread. */
    synchronized void send(String command) throws IOException {
        commands.write(command + "\n");
        commands.flush();
    }

    /** Sends the command {@code members}, and returns the members in the reply to it. */
    List<JsonNode> members() throws IOException, InterruptedException {
        Predicate<JsonNode> reply = Transcript.reply("members");
        int earlierReplies = count(reply);
        send("members");
        await(line -> count(reply) > earlierReplies);
        return last(reply).path("members").valueStream().toList();
    }

    /** Closes stdin. */
    void closeInput() throws IOException {
        commands.close();
    }

    /** Sends SIGTERM. */
    void terminate() {
        process.destroy();
    }

    /** Sends SIGKILL, and waits until the process has exited. */
    void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    /** Sends a signal by name, such as STOP or CONT. */
    void signal(String name) throws IOException, InterruptedException {
        int status = new ProcessBuilder("kill", "-" + name, Long.toString(process.pid()))
                .inheritIO()
                .start()
                .waitFor();
        if (status != 0) {
            throw new IOException("kill -" + name + " ended with " + status);
        }
    }

    /** Waits for a fixed time, where there is no condition to wait for. */
    static void sleep(Duration duration) throws InterruptedException {
        new CountDownLatch(1).await(duration.toMillis(), TimeUnit.MILLISECONDS);
    }

    JsonNode await(Predicate<JsonNode> wanted) throws InterruptedException {
        return transcript.await(wanted);
    }

    /** Counts the matching lines printed so far. */
    int count(Predicate<JsonNode> wanted) {
        return transcript.all(wanted).size();
    }

    /** Returns the last matching line printed so far, which must exist. */
    JsonNode last(Predicate<JsonNode> wanted) {
        List<JsonNode> all = transcript.all(wanted);
        return all.get(all.size() - 1);
    }

    int awaitExit() throws InterruptedException {
        if (!process.waitFor(Transcript.LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new AssertionError("the process did not end within " + Transcript.LIMIT);
        }
        return process.exitValue();
    }

    List<String> lines() {
        return transcript.lines();
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
