package io.fluxgossip.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each public type and method has a description. */
class DescriptionsTest {

    @ParameterizedTest
    @MethodSource("io.fluxgossip.compatibility.Build#libraries")
    void eachPublicTypeAndMethodIsDescribed(String module) throws IOException {
        Descriptions descriptions = Descriptions.of(
                Build.ROOT.resolve(module + "/src/main/java"), PublishedJar.publicPackages(Build.jar(module)));
        Path table = Files.createDirectories(Path.of("target/descriptions")).resolve(module + ".md");
        Files.writeString(
                table, "| Type | First sentence |\n|---|---|\n" + String.join("\n", descriptions.types) + "\n");
        assertThat(descriptions.types).hasSizeGreaterThan(20);
        assertThat(descriptions.missing).isEmpty();
    }

    @Test
    void aMissingDescriptionIsNoticed(@TempDir Path directory) throws IOException {
        Files.writeString(Files.createDirectories(directory.resolve("sample")).resolve("Sample.java"), """
                package sample;
                /** An interface. With a second sentence. */
                public interface Sample {
                    void put();
                    /** Described. */
                    void remove();
                    class Inner {
                        void hidden() {}
                    }
                }
                """);
        Descriptions descriptions = Descriptions.of(directory, List.of("sample"));
        assertThat(descriptions.missing).containsExactly("Sample.put", "Sample.Inner");
        assertThat(descriptions.types).contains("| `Sample` | An interface. |");
    }
}
