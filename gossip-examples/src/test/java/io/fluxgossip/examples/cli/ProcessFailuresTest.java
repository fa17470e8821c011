package io.fluxgossip.examples.cli;

import static io.fluxgossip.examples.cli.Transcript.event;
import static io.fluxgossip.examples.cli.Transcript.reply;
import static io.fluxgossip.examples.cli.Transcript.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Pauses, kills, restarts and stops node processes, and checks what the other nodes report. */
@Tag("long")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "sends signals")
class ProcessFailuresTest {

    private final Path directory;
    private final List<NodeProcess> started = new ArrayList<>();

    private String seed;
    private NodeProcess a;
    private NodeProcess b;
    private NodeProcess c;
    private int startsOfB = 1;

    ProcessFailuresTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @BeforeEach
    void startThreeNodesThatHoldAWriteOfB() throws IOException, InterruptedException {
        a = node("a", "a1");
        seed = a.await(event("ready")).path("address").asString();
        b = node("b", "b1", "--seed", seed);
        c = node("c", "c1", "--seed", seed);
        a.await(member("joined", "b"));
        a.await(member("joined", "c"));
        c.await(member("joined", "b"));
        write(b, "of-b");
        a.await(change("of-b"));
        c.await(change("of-b"));
    }

    @AfterEach
    void killNodes() {
        started.forEach(NodeProcess::close);
    }

    @Test
    void leaveAfterAPauseAndRestartsIsReportedAndLosesNoWrite() throws IOException, InterruptedException {
        pauseCDuringAWrite();
        c.await(change("while-c-stands-still"));
        awaitAlive(a, "b", "c");
        awaitAlive(c, "a", "b");
        assertThat(c.lines()).noneMatch(line -> line.contains("\"kind\":\"failed\""));

        restartBAfterItsFailureAndAWrite();
        b.await(change("of-b"));
        b.await(change("while-b-is-dead"));
        awaitAlive(a, "b", "c");

        b.kill();
        restartB();
        b.await(change("of-b"));

        write(b, "last-words");
        b.send("leave");

        b.await(reply("leave"));
        assertThat(b.awaitExit()).isZero();
        a.await(member("left", "b"));
        c.await(member("left", "b"));
        a.await(change("last-words"));
        c.await(change("last-words"));
        a.send("state prices");
        assertThat(a.await(reply("state")).path("entries").propertyNames())
                .containsExactlyInAnyOrder("of-b", "while-c-stands-still", "while-b-is-dead", "last-words");
        a.send("agreement prices");
        assertThat(a.await(reply("agreement")).path("members").asInt()).isEqualTo(2);
    }

    private void pauseCDuringAWrite() throws IOException, InterruptedException {
        c.signal("STOP");
        write(a, "while-c-stands-still");
        b.await(change("while-c-stands-still"));
        NodeProcess.sleep(Duration.ofSeconds(8));
        c.signal("CONT");
    }

    private void restartBAfterItsFailureAndAWrite() throws IOException, InterruptedException {
        b.kill();
        awaitFailureOfB();
        write(a, "while-b-is-dead");
        restartB();
    }

    private void awaitFailureOfB() throws InterruptedException {
        awaitCount(a, 1, "b", "failed");
        awaitCount(c, 1, "b", "failed");
    }

    /** Starts b again, and waits until both other nodes have reported this start. */
    private void restartB() throws IOException, InterruptedException {
        startsOfB++;
        b = node("b", "b" + startsOfB, "--seed", seed);
        awaitCount(a, startsOfB, "b", "joined", "restarted");
        awaitCount(c, startsOfB, "b", "joined", "restarted");
    }

    private static Predicate<JsonNode> change(String key) {
        return event("change").and(with("key", key));
    }

    private static void write(NodeProcess node, String key) throws IOException, InterruptedException {
        node.send("put prices " + key + " 1");
        node.await(reply("put").and(with("key", key)));
    }

    private static Predicate<JsonNode> member(String kind, String name) {
        return event("member").and(with("kind", kind)).and(with("name", name));
    }

    /** Waits until the node has printed {@code count} events of these kinds for the named member. */
    private static void awaitCount(NodeProcess observer, int count, String name, String... kinds)
            throws InterruptedException {
        Predicate<JsonNode> wanted =
                Stream.of(kinds).map(kind -> member(kind, name)).reduce(none -> false, Predicate::or);
        observer.await(wanted.and(event -> observer.count(wanted) >= count));
    }

    private static void awaitAlive(NodeProcess node, String... names) {
        Await.until(
                () -> List.of(names) + " are alive; the members are " + node.members(),
                Duration.ofSeconds(30),
                () -> node.members().stream()
                        .filter(with("state", "alive"))
                        .map(member -> member.path("name").asString())
                        .toList()
                        .containsAll(List.of(names)));
    }

    private NodeProcess node(String name, String log, String... more) throws IOException {
        NodeProcess node = NodeProcess.node(directory.resolve(log + ".err"), name, more);
        started.add(node);
        return node;
    }
}
