package io.fluxgossip.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that the packages, classes and methods named in docs/internals/architecture.md exist, and
 * so does each test that any page names.
 */
class ArchitecturePageTest {

    private static final Path ROOT = Path.of("..");
    private static final Path PAGE = ROOT.resolve("docs/internals/architecture.md");
    private static final List<String> MODULES = List.of(
            "gossip-protocol",
            "gossip-api",
            "simulator",
            "gossip-rsocket",
            "gossip-examples",
            "gossip-examples/spring-shop",
            "benchmarks",
            "compatibility");

    private static List<String> found(String pattern) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(PAGE))
                .results()
                .map(MatchResult::group)
                .toList();
    }

    @Test
    void eachNamedPackageExists() throws IOException {
        String packages = "model|protocol|transport|storage|testing|node|internal|rsocket|mvstore|spring";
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
            assertDeclared(files, parts[0], " " + parts[1] + "(");
        }
    }

    @Test
    void eachTestClassAndEachMethodAfterAHashExists() throws IOException {
        List<Path> files =
                MODULES.stream().flatMap(ArchitecturePageTest::sources).toList();
        StringBuilder manual = new StringBuilder();
        try (Stream<Path> docs = Files.walk(ROOT.resolve("docs"));
                Stream<Path> readmes = Files.walk(ROOT, 2)) {
            for (Path page : Stream.concat(docs, readmes)
                    .filter(file -> file.toString().endsWith(".md"))
                    .toList()) {
                manual.append(Files.readString(page));
            }
        }
        List<MatchResult> names = Pattern.compile("(?:`|-Dtest=)([A-Z]\\w+(?:Test\\b|Storm\\b|(?=#)))(?:#(\\w+))?")
                .matcher(manual)
                .results()
                .toList();

        assertThat(names).hasSizeGreaterThan(80);
        for (MatchResult name : names) {
            assertDeclared(files, name.group(1), name.group(2) == null ? name.group(1) : " " + name.group(2) + "(");
        }
    }

    private static void assertDeclared(List<Path> files, String type, String text) throws IOException {
        for (Path file : files) {
            if (file.endsWith(type + ".java") && Files.readString(file).contains(text)) {
                return;
            }
        }
        throw new AssertionError("there is no class " + type + " with '" + text + "'");
    }

    private static Stream<Path> sources(String module) {
        try (Stream<Path> files = Files.walk(ROOT.resolve(module + "/src"))) {
            return files.filter(file -> file.toString().endsWith(".java")).toList().stream();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
