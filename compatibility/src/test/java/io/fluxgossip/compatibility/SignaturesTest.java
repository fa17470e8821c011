package io.fluxgossip.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each change of the public API shows in a file of the repository, and so in a review. */
class SignaturesTest {

    @ParameterizedTest
    @MethodSource("io.fluxgossip.compatibility.Build#libraries")
    void signatureFileMatchesJar(String module) throws Exception {
        List<String> built = Signatures.of(Build.jar(module));
        Path written = Files.createDirectories(Path.of("target/api")).resolve(module + ".txt");
        Files.write(written, built);
        assertThat(Files.readAllLines(Path.of("api", module + ".txt")))
                .as("the public API has changed; if that is right: cp compatibility/%s compatibility/api/", written)
                .isEqualTo(built);
    }
}
