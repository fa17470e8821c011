package io.fluxgossip.rsocket.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.ChildJvm;
import io.fluxgossip.storm.SampleSize;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Pastes the example of the README into a {@code main} method, and runs it in a JVM of its own. */
class ReadmeTest {

    private final Path folder;
    private final String readme = Files.readString(Path.of("../README.md"));

    ReadmeTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
    }

    private List<String> blocks(String language) {
        return Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
                .matcher(readme)
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    @Test
    @Tag("slow")
    void examplePrintsTheShownLinesAndEnds() throws IOException {
        assertExamplePrintsTheShownLines();
    }

    private void assertExamplePrintsTheShownLines() throws IOException {
        assertThat(run())
                .containsSubsequence(blocks("text").get(0).lines().toList())
                .noneMatch(line -> line.contains("ERROR"));
    }

    @Test
    void linesForMavenAndGradleAreThoseOfTheTutorial() {
        assertThat(Path.of("../docs/tutorial.md"))
                .content()
                .contains(blocks("xml").get(0), blocks("kotlin").get(0));
    }

    @Test
    void figuresOfSpeedAreThoseOfTheBenchmarks() throws IOException {
        String measured = Files.readString(Path.of("../benchmarks/results/benchmarks.md"))
                .split("## A cluster of (16|64) writers", -1)[1];
        List<String> systems = List.of("flux", "flux key", "serf", "scalecube", "pekko");
        List<String[]> rows = readme.substring(readme.indexOf("## Speed"), readme.indexOf("## Modules"))
                .lines()
                .filter(line -> line.startsWith("| "))
                .skip(1)
                .map(line -> line.replace("**", "").split("\\|", -1))
                .toList();

        assertThat(rows).isNotEmpty().allSatisfy(cells -> {
            for (int column = 0; column < systems.size(); column++) {
                String system = "| `" + systems.get(column) + "` |";
                String figure = "|" + cells[column + 2] + "|";
                assertThat(measured.lines()).anyMatch(line -> line.startsWith(system) && line.contains(figure));
            }
        });
    }

    static IntStream runs() {
        return IntStream.range(0, SampleSize.of(4, 20));
    }

    @ParameterizedTest
    @MethodSource("runs")
    @Tag("long")
    void examplePrintsThemInEachRun() throws IOException {
        assertExamplePrintsTheShownLines();
    }

    private List<String> run() throws IOException {
        List<String> code = blocks("java");
        Path source =
                Files.writeString(folder.resolve("Example.java"), code.get(1) + "void main() {\n" + code.get(0) + "}");
        Path output = folder.resolve("output.txt");
        Process process = ChildJvm.of(
                        System.getProperty("java.class.path"), source.toString(), List.of("-XX:TieredStopAtLevel=1"))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            Await.until("the example has ended", () -> !process.isAlive());
            assertThat(process.exitValue()).as(Files.readString(output)).isZero();
            return Files.readAllLines(output);
        } finally {
            process.destroyForcibly();
        }
    }
}
