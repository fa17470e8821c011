package io.fluxgossip.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.Guide;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs the programs and the commands of docs/tutorial.md, types its inputs, and expects its outputs.
 */
@Tag("long")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "runs the commands of the page with sh")
class TutorialTest {

    private static final Duration LIMIT = Duration.ofMinutes(2);

    @TempDir
    private Path directory = Path.of("replaced");

    private final List<Process> processes = new ArrayList<>();

    private static List<String> found(String pattern, String page) {
        return Pattern.compile(pattern, Pattern.DOTALL | Pattern.MULTILINE)
                .matcher(page)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    /** Runs a command of the page in a shell, with {@code GOSSIP} set to this checkout. */
    private Process start(String command, Path output) throws IOException {
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        shell.environment().put("GOSSIP", Build.ROOT.toAbsolutePath().toString());
        shell.environment()
                .merge(
                        "PATH",
                        Path.of(System.getProperty("java.home"), "bin").toString(),
                        (path, bin) -> bin + ":" + path);
        Process process = shell.start();
        processes.add(process);
        return process;
    }

    private static void await(String text, Path output) {
        Await.until(
                () -> "the terminal shows " + text + "It shows:\n" + Files.readString(output),
                LIMIT,
                () -> Files.readString(output).contains(text));
    }

    @ParameterizedTest
    @EnumSource
    void eachStepPrintsWhatThePageShows(Guide guide) throws IOException, InterruptedException {
        String page = guide.example("tutorial");
        List<String> programs = found("```java\n(.*?)```", page);
        List<String> files = found("`(\\w+\\.java)`", page);
        assertThat(files).hasSameSizeAs(programs);
        for (int i = 0; i < files.size(); i++) {
            Files.writeString(directory.resolve(files.get(i)), programs.get(i));
        }
        List<String> commands = found("^(java [^\n]*)$", page);
        List<String> steps = found("^(\\d[>:] [^\n]*)$", page);
        assertThat(steps).hasSizeGreaterThan(15);
        for (String step : steps) {
            int terminal = step.charAt(0) - '1';
            Path output = directory.resolve(terminal + ".txt");
            Process process =
                    terminal < processes.size() ? processes.get(terminal) : start(commands.get(terminal), output);
            String text = step.substring(3);
            if (step.charAt(1) == ':') {
                await(text + "\n", output);
            } else if (text.equals("Ctrl+D")) {
                process.outputWriter().close();
                assertThat(process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
                assertThat(process.exitValue()).isZero();
            } else {
                process.outputWriter().append(text).append('\n').flush();
            }
        }
    }

    @AfterEach
    void end() {
        processes.forEach(process -> process.descendants().forEach(ProcessHandle::destroy));
        processes.forEach(Process::destroy);
    }
}
