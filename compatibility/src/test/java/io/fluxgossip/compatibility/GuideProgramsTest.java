package io.fluxgossip.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.Guide;
import io.fluxgossip.fixtures.Manual;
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

    /** A page may show a recipe before its program. */
    private static String program(String page) {
        return block("java", page.substring(page.lastIndexOf("```java", page.indexOf(" main("))));
    }

    /** Returns the pages of the release with a program that needs no framework and no input. */
    static List<String> pages() {
        return List.of(
                "compose-streams",
                "changes-and-events",
                "switch-modes",
                "converged-state",
                "singleton",
                "counters",
                "stale-prices",
                "regions",
                "from-redis");
    }

    static List<Named<String>> programs() throws IOException {
        return Manual.programs().stream()
                .map(text -> Named.of(text.split("public class ", -1)[1].split(" ", -1)[0], text))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("programs")
    @Tag("slow")
    void programPrintsWhatItsPageShows(String programAndOutput, @TempDir Path directory) throws IOException {
        assertPrintsWhatPageShows(programAndOutput, directory);
    }

    @ParameterizedTest
    @MethodSource("pages")
    @NeedsRelease
    @Tag("api-and-data")
    void programOfReleasePrintsWhatItsPageShows(String name, @TempDir Path directory) throws IOException {
        assertPrintsWhatPageShows(Guide.RELEASE.example(name), directory);
    }

    private static void assertPrintsWhatPageShows(String page, Path directory) throws IOException {
        Path program = Files.writeString(directory.resolve("Example.java"), program(page));

        Program.Result result = Program.java("", "-cp", Build.COMMAND_LINE.toString(), program.toString());

        assertThat(result.lines())
                .filteredOn(line -> !line.matches(".* (INFO|WARN) .*( cannot connect to | has failed| is stale: ).*")
                        && !line.startsWith("Picked up "))
                .isEqualTo(block("console", page).lines().skip(1).toList());
        assertThat(result.exit()).isZero();
    }
}
