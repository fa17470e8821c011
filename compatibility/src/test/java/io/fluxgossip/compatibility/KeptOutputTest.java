package io.fluxgossip.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the output of a baseline is made once for each input, and kept only if it is complete. */
class KeptOutputTest {

    private final Path root;

    KeptOutputTest(@TempDir Path root) {
        this.root = root;
    }

    private Path keep(String text, String... inputs) throws IOException {
        return new KeptOutput(root)
                .files(List.of(inputs), directory -> Files.writeString(directory.resolve("text"), text))
                .resolve("text");
    }

    @Test
    void outputIsMadeAgainOnlyForOtherInputs() throws IOException {
        assertThat(keep("first", "node", "--help")).hasContent("first");
        assertThat(keep("second", "node", "--help")).hasContent("first");
        assertThat(keep("third", "node --help")).hasContent("third");
    }

    @Test
    void outputOfAFailedProgramIsNotKept() {
        assertThatIOException()
                .isThrownBy(() -> new KeptOutput(root).files(List.of("demo"), directory -> {
                    Files.writeString(directory.resolve("text"), "half");
                    throw new IOException("the port is in use");
                }));

        assertThat(root).isEmptyDirectory();
    }

    @Test
    void outputOfAFasterBuildStays() throws IOException {
        Path kept = new KeptOutput(root).files(List.of("demo"), directory -> {
            keep("faster", "demo");
            Files.writeString(directory.resolve("text"), "slower");
        });

        assertThat(kept.resolve("text")).hasContent("faster");
        assertThat(root.toFile().list()).hasSize(1);
    }
}
