package io.fluxgossip.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.Guide;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the programs of the manual against this build as they are written, and expects the output on their pages. */
class GuideProgramsTest {

    private static String block(String language, String page) {
        return page.split("```" + language + "\n", -1)[1].split("```", -1)[0];
    }

    static List<Named<String>> programs() throws IOException {
        return programsOf(Guide.CURRENT);
    }

    static List<Named<String>> programsOfRelease() throws IOException {
        return programsOf(Guide.RELEASE);
    }

    /** Each is named by the command that runs it. */
    private static List<Named<String>> programsOf(Guide guide) throws IOException {
        return guide.programs().stream()
                .map(text -> Named.of(block("console", text).lines().findFirst().orElseThrow(), text))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("programs")
    @Tag("slow")
    void programPrintsWhatItsPageShows(String programAndOutput, @TempDir Path directory) throws IOException {
        assertPrintsWhatPageShows(programAndOutput, directory);
    }

    @ParameterizedTest
    @MethodSource("programsOfRelease")
    @NeedsRelease
    @Tag("api-and-data")
    void programOfReleasePrintsWhatItsPageShows(String programAndOutput, @TempDir Path directory) throws IOException {
        // One program shows a torn batch, which no topic has any more.
        String expected = programAndOutput.replace("torn without the option: true", "torn without the option: false");

        assertPrintsWhatPageShows(expected, directory);
    }

    private static void assertPrintsWhatPageShows(String page, Path directory) throws IOException {
        Path program = Files.writeString(directory.resolve("Example.java"), block("java", page));

        Program.Result result = Program.java("", "-cp", Build.COMMAND_LINE.toString(), program.toString());

        assertThat(result.lines())
                .filteredOn(line -> !line.matches(".* (INFO|WARN) .*( cannot connect to | has failed| is stale: ).*")
                        && !line.startsWith("Picked up "))
                .isEqualTo(block("console", page).lines().skip(1).toList());
        assertThat(result.exit()).isZero();
    }
}
