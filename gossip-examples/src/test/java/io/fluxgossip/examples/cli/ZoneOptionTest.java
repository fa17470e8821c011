package io.fluxgossip.examples.cli;

import static io.fluxgossip.examples.cli.Transcript.event;
import static org.assertj.core.api.Assertions.assertThat;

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

            try (NodeProcess members =
                    NodeProcess.start(logs.resolve("members"), List.of("members", "--seed", seed, "--json"))) {
                assertThat(members.awaitExit()).isZero();
                assertThat(members.lines()).anyMatch(line -> line.contains("\"zone\":\"eu-west-1a\""));
            }
            try (NodeProcess table = NodeProcess.start(logs.resolve("table"), List.of("members", "--seed", seed))) {
                assertThat(table.awaitExit()).isZero();
                assertThat(table.lines().get(0)).containsIgnoringCase("zone");
                assertThat(table.lines().get(1)).contains("eu-west-1a");
            }
        }
    }
}
