package io.fluxgossip.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Seeds;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.FreePorts;
import io.fluxgossip.rsocket.RSocketGossip;
import io.fluxgossip.rsocket.secret.Keyring;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A process of the release with a cluster key is replaced by a node of this build. */
class KeyUpgradeTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final TopicSpec<String, String> FLAGS = TopicSpec.of("flags", Codec.utf8(), Codec.utf8());
    private static final String KEY = "a key of more than sixteen bytes";

    private static Process startRelease(String address, List<String> options) throws IOException {
        List<String> command = new ArrayList<>(Program.javaCommand(
                "-jar",
                Release.commandLine().toString(),
                "node",
                "--name",
                "old",
                "--cluster",
                "shop",
                "--bind",
                address,
                "--topic",
                "flags"));
        command.addAll(options);
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    private static RSocketGossip keyed(String seed) {
        return RSocketGossip.cluster("shop").secret(Keyring.of(KEY)).seeds(Seeds.fixed(seed));
    }

    @Test
    @NeedsRelease
    @Tag("mixed")
    void nodeWithTheSameKeyTakesTheStateOver(@TempDir Path directory) throws IOException {
        String address = "127.0.0.1:" + FreePorts.next();
        Path key = Files.writeString(directory.resolve("key"), KEY);
        Process old = startRelease(address, List.of("--secret-file", key.toString()));
        try {
            old.getOutputStream().write("put flags search on\n".getBytes(UTF_8));
            old.getOutputStream().flush();
            assertThat(old.inputReader(UTF_8).lines().anyMatch(line -> line.contains("\"reply\"")))
                    .isTrue();

            try (GossipNode upgraded = keyed(address).startNow(LIMIT)) {
                upgraded.topic(FLAGS).ready().block(LIMIT);

                assertThat(upgraded.topic(FLAGS).get("search")).isEqualTo("on");
            }
        } finally {
            old.destroyForcibly();
        }
    }
}
