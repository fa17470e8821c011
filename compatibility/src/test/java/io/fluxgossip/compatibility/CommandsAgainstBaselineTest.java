package io.fluxgossip.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.ChildJvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The commands of this build say what they cannot know of a member that does not report its topics. */
@NeedsBaselines
@Tag("mixed")
class CommandsAgainstBaselineTest {

    private static final Pattern ADDRESS = Pattern.compile("127\\.0\\.0\\.1:\\d+");

    @Test
    @Timeout(120)
    void getDoesNotDenyTheValueOfACounter() throws IOException {
        String jar = Baseline.all().get(0).file("gossip.jar").toString();
        Process member = new ProcessBuilder(
                        ChildJvm.JAVA.toString(),
                        "-jar",
                        jar,
                        "node",
                        "--name",
                        "old",
                        "--bind",
                        "127.0.0.1:0",
                        "--counter",
                        "views")
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            BufferedReader out = member.inputReader(StandardCharsets.UTF_8);
            String seed = ADDRESS.matcher(out.readLine())
                    .results()
                    .findFirst()
                    .orElseThrow()
                    .group();
            Writer in = member.outputWriter(StandardCharsets.UTF_8);
            in.append("add views home 3\n").flush();

            Program.Result result =
                    Program.java("", "-jar", Build.COMMAND_LINE.toString(), "get", "views", "home", "--seed", seed);

            assertThat(result.exit()).isOne();
            assertThat(result.lines()).anyMatch(line -> line.contains("cannot know whether key 'home' has a value"));
        } finally {
            member.destroyForcibly();
        }
    }
}
