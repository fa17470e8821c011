package io.fluxgossip.examples.cli;

import static io.fluxgossip.examples.cli.Transcript.event;
import static io.fluxgossip.examples.cli.Transcript.reply;
import static io.fluxgossip.examples.cli.Transcript.with;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Nodes in processes of their own replicate over sockets. */
@Tag("long")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "sends signals")
class NodeProcessesTest {

    private final Path directory;

    NodeProcessesTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void twoProcessesReplicateConsoleWritesAndModeSwitch() throws IOException, InterruptedException {
        try (NodeProcess a = node("a")) {
            String address = a.await(event("ready")).path("address").asString();
            assertThat(a.lines().get(0))
                    .isEqualTo("{\"event\":\"ready\",\"name\":\"a\",\"address\":\"" + address + "\"}");
            try (NodeProcess b = node("b", "--seed", address)) {
                b.await(event("ready").and(with("name", "b")));
                a.await(event("member").and(with("kind", "joined")).and(with("name", "b")));

                a.send("put prices tea 2.50 € per cup");
                a.await(reply("put"));
                b.await(event("change").and(with("origin", "a")).and(with("value", "2.50 € per cup")));

                b.send("mode prices async cluster");
                a.await(event("mode").and(with("topic", "prices")).and(with("mode", "async")));

                b.send("remove prices tea");
                a.await(event("change").and(with("origin", "b")).and(with("kind", "remove")));

                b.closeInput();
                a.send("put prices coffee 3");
                b.await(event("change").and(with("key", "coffee")));

                a.send("leave");
                a.await(reply("leave"));
                assertThat(a.awaitExit()).isZero();
                b.await(event("member")
                        .and(with("name", "a"))
                        .and(with("kind", "joined").negate()));

                b.terminate();
                assertThat(b.awaitExit()).isEqualTo(128 + 15);
            }
        }
        assertThat(directory.resolve("a.err")).content().doesNotContain("ERROR", "Exception");
        assertThat(directory.resolve("b.err")).content().doesNotContain("ERROR", "Exception");
    }

    private NodeProcess node(String name, String... more) throws IOException {
        return NodeProcess.node(directory.resolve(name + ".err"), name, more);
    }
}
