package io.fluxgossip.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that the packages, classes, methods and files named in docs/internals/architecture.md and
 * docs/internals/extending.md exist.
 */
class ArchitecturePageTest {

    private static final Path ROOT = Path.of("..");
    private static final Path PAGE = ROOT.resolve("docs/internals/architecture.md");
    private static final Path EXTENDING = ROOT.resolve("docs/internals/extending.md");
    private static final List<String> MODULES = List.of(
            "gossip-api",
            "simulator",
            "gossip-rsocket",
            "gossip-examples",
            "gossip-examples/spring-shop",
            "benchmarks");

    private static List<String> found(String pattern) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(PAGE) + Files.readString(EXTENDING))
                .results()
                .map(MatchResult::group)
                .toList();
    }

    @Test
    void eachNamedPackageExists() throws IOException {
        String packages = "model|protocol|transport|storage|testing|node|access|rsocket|mvstore|spring";
        assertThat(found("(?<=`)(?:" + packages + ")(?:\\.[a-z]+)*(?=`)"))
                .allSatisfy(name -> assertThat(MODULES)
                        .anyMatch(module -> Files.isDirectory(
                                ROOT.resolve(module + "/src/main/java/io/fluxgossip/" + name.replace('.', '/')))));
    }

    @Test
    void eachNamedClassExists() throws IOException {
        Set<String> sources = MODULES.stream()
                .flatMap(ArchitecturePageTest::sources)
                .map(file -> file.getFileName().toString())
                .collect(Collectors.toSet());
        assertThat(found("(?<=`)[A-Z][A-Za-z]+(?=[`.])"))
                .allSatisfy(name -> assertThat(sources).contains(name + ".java"));
    }

    @Test
    void eachNamedMethodExists() throws IOException {
        List<Path> files =
                MODULES.stream().flatMap(ArchitecturePageTest::sources).toList();
        for (String name : found("(?<=`)[A-Z][A-Za-z]+\\.[a-z][A-Za-z]+(?=`)")) {
            String[] parts = name.split("\\.", -1);
            List<String> texts = new ArrayList<>();
            for (Path file : files) {
                if (file.getFileName().toString().equals(parts[0] + ".java")) {
                    texts.add(Files.readString(file));
                }
            }
            assertThat(texts).as(name).anyMatch(text -> text.contains(" " + parts[1] + "("));
        }
    }

    private static Stream<Path> sources(String module) {
        try (Stream<Path> files = Files.walk(ROOT.resolve(module + "/src"))) {
            return files.filter(file -> file.toString().endsWith(".java")).toList().stream();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    @Test
    void eachLinkTargetExists() throws IOException {
        assertThat(found("(?<=]\\()[^)]+(?=\\))"))
                .allSatisfy(link -> assertThat(PAGE.resolveSibling(link)).exists());
    }
}
