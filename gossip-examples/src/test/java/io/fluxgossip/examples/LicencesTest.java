package io.fluxgossip.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the licences that the build has collected for the jar of the command line. */
class LicencesTest {

    private static final Path LICENCES = Path.of("target/classes/META-INF/licenses");

    @Test
    void eachLibraryHasALicenceText() throws IOException {
        List<Path> libraries;
        try (Stream<Path> files = Files.list(LICENCES)) {
            libraries = files.filter(Files::isDirectory).toList();
        }
        assertThat(libraries)
                .as("a jar without a text has a directory too")
                .anyMatch(library -> library.toString().contains("h2-mvstore"));
        for (Path library : libraries) {
            assertThat(hasOwnText(library) || hasListedText(library))
                    .withFailMessage(
                            "%s has no licence text; add one, and a row in META-INF/licenses/README.txt",
                            library.getFileName())
                    .isTrue();
        }
    }

    private static boolean hasOwnText(Path library) throws IOException {
        try (Stream<Path> files = Files.walk(library)) {
            return files.anyMatch(file -> file.getFileName().toString().startsWith("LICENSE"));
        }
    }

    private static boolean hasListedText(Path library) throws IOException {
        return Files.readAllLines(LICENCES.resolve("README.txt")).stream()
                .map(line -> line.split("\\*? +\\| ", -1))
                .filter(row ->
                        row.length > 1 && library.getFileName().toString().startsWith(row[0]))
                .anyMatch(row -> row[1].equals("../LICENSE") || Files.exists(LICENCES.resolve(row[1])));
    }
}
