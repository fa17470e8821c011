package io.fluxgossip.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.ChildJvm;
import io.fluxgossip.fixtures.FreePorts;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes of the release are replaced by those of this build one after the other, and back, while all write. */
class RollingUpgradeTest {

    private static final int NODES = Boolean.getBoolean("gossip.thorough") ? 5 : 3;

    /** Each node writes 200 times a second. */
    private static final int MILLIS_BETWEEN_WRITES = 5;

    private static final Duration UNTIL_EQUAL = Duration.ofSeconds(30);

    private final List<Node> nodes = new ArrayList<>();
    private int started;
    private int written;

    /** A process with a {@link Worker}. */
    private record Node(Process process, BufferedReader out, int port, List<String> log) {

        String ask(String command) {
            try {
                process.getOutputStream().write((command + "\n").getBytes(StandardCharsets.UTF_8));
                process.getOutputStream().flush();
                return next();
            } catch (IOException gone) {
                throw new UncheckedIOException(gone);
            }
        }

        /** Returns the next reply of the process, skipping log lines. */
        String next() throws IOException {
            String line = out.readLine();
            while (line != null && !line.matches("ready|left|\\d+")) {
                log.add(line);
                line = out.readLine();
            }
            assertThat(line).as("the process has ended: " + log).isNotNull();
            return line;
        }

        int count(String command) {
            return Integer.parseInt(ask(command));
        }
    }

    @AfterEach
    void end() {
        nodes.forEach(node -> node.process.destroyForcibly());
    }

    /** Starts a process, and does not wait for its node. */
    private Node launch(Path jar) throws IOException {
        int port = FreePorts.next();
        String seeds = nodes.isEmpty()
                ? "127.0.0.1:" + port
                : nodes.stream().map(node -> "127.0.0.1:" + node.port).collect(Collectors.joining(","));
        Process process = new ProcessBuilder(
                        ChildJvm.JAVA.toString(),
                        "-Xmx200m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        "target/test-classes" + File.pathSeparator + jar,
                        Worker.class.getName(),
                        "n" + started++,
                        "" + port,
                        "" + MILLIS_BETWEEN_WRITES,
                        seeds)
                .redirectErrorStream(true)
                .start();
        Node node = new Node(process, process.inputReader(StandardCharsets.UTF_8), port, new ArrayList<>());
        nodes.add(node);
        return node;
    }

    private void start(Path jar) throws IOException {
        assertThat(launch(jar).next()).isEqualTo("ready");
    }

    private void startCluster(Path jar) throws IOException {
        start(jar);
        for (int i = 1; i < NODES; i++) {
            launch(jar);
        }
        for (Node node : nodes.subList(1, NODES)) {
            assertThat(node.next()).isEqualTo("ready");
        }
    }

    private List<Integer> sizes() {
        return nodes.stream().map(node -> node.count("size")).toList();
    }

    private static void assertUndisturbed(Node node) {
        int refused = node.count("refused");
        int failed = node.count("failed");
        assertThat(refused)
                .as(() -> "frames refused: " + String.join("\n", node.log))
                .isZero();
        assertThat(failed)
                .as(() -> "false failures: " + String.join("\n", node.log))
                .isZero();
    }

    /** Replaces the oldest node with one that runs this jar. */
    private void replaceBy(Path jar) throws IOException {
        start(jar);
        Node old = nodes.remove(0);
        written += old.count("stop");
        assertUndisturbed(old);
        assertThat(old.ask("leave")).isEqualTo("left");
    }

    /** {@code -Dgossip.upgrades=20} repeats it. */
    @Test
    @NeedsRelease
    @Tag("mixed")
    void nothingIsLostWhenNodesAreReplacedOneByOneAndBack() throws Exception {
        Path released = Release.commandLine();
        for (int upgrade = 0; upgrade < Integer.getInteger("gossip.upgrades", 1); upgrade++) {
            startCluster(released);
            for (int i = 0; i < NODES; i++) {
                replaceBy(Build.COMMAND_LINE);
            }
            for (int i = 0; i < NODES; i++) {
                replaceBy(released);
            }
            for (Node node : nodes) {
                written += node.count("stop");
            }
            Await.until(
                    () -> "each node holds " + written + " keys; they hold " + sizes(),
                    UNTIL_EQUAL,
                    () -> sizes().stream().allMatch(size -> size == written));
            nodes.forEach(RollingUpgradeTest::assertUndisturbed);
            end();
            nodes.clear();
            written = 0;
        }
    }

    @Test
    @Tag("long")
    void convergedStateAdvancesAmongThreeProcessesThatWrite() throws IOException {
        for (int i = 0; i < 3; i++) {
            start(Build.COMMAND_LINE);
        }
        int silenceMillis = nodes.get(0).count("converged");
        System.out.println("three processes, 600 writes a second: longest silence " + silenceMillis + " ms");
        assertThat(nodes).allSatisfy(RollingUpgradeTest::assertUndisturbed);
    }
}
