package io.fluxgossip.examples.cli;

import static io.fluxgossip.examples.cli.Transcript.event;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The zone that {@code gossip node} is given reaches {@code gossip members}. */
@Tag("slow")
class ZoneOptionTest {

    @Test
    void membersShowsTheZoneOfANode(@TempDir Path logs) throws Exception {
        try (NodeProcess node = NodeProcess.node(logs.resolve("node"), "a", "--zone", "eu-west-1a")) {
            String seed = node.await(event("ready")).path("address").asString();

            assertThat(linesOf("members", "--seed", seed, "--json"))
                    .anyMatch(line -> line.contains("\"zone\":\"eu-west-1a\""));
            List<String> table = linesOf("members", "--seed", seed);
            assertThat(table.get(0)).containsIgnoringCase("zone");
            assertThat(table.get(1)).contains("eu-west-1a");
        }
    }

    private static List<String> linesOf(String... arguments) {
        StringWriter out = new StringWriter();
        assertThat(Main.commandLine().setOut(new PrintWriter(out, true)).execute(arguments))
                .isZero();
        return out.toString().lines().toList();
    }
}
