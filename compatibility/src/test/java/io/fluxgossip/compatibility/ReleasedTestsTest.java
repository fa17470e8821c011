package io.fluxgossip.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The tests of a baseline, as they were compiled then, pass with the library of this build. Except in the thorough run,
 * {@linkplain UnchangedTests unchanged tests} are left to other stages, and storms run the seeds of the fast tier.
 */
class ReleasedTestsTest {

    private static final int MIN_TESTS = 74;

    /** Share of the newest baseline's selected tests that may be left out because an internal class has changed. */
    private static final int MAX_LEFT_OUT_PERCENT = 5;

    private static final Pattern SUMMARY = Pattern.compile("(\\d+) tests succeeded, (\\d+) unchanged, (\\d+) left out");
    private static final boolean IS_THOROUGH = Boolean.getBoolean("gossip.thorough");

    /** Other libraries, and the classes of this module. */
    private static String otherClasspath() {
        return Stream.of(System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"))
                        .split(File.pathSeparator, -1))
                .filter(entry -> !entry.contains("gossip-"))
                .collect(Collectors.joining(File.pathSeparator));
    }

    /** Returns the newest baseline, or all baselines in the thorough run. */
    static List<Baseline> baselines() {
        List<Baseline> all = Baseline.all();
        return IS_THOROUGH ? all : all.subList(all.size() - 1, all.size());
    }

    /**
     * Copies the baseline's internal classes. They follow this build on the class path, so that a test class still
     * loads if one of its methods names a class that has been removed. The tests of c2d4ab5 also create a codec with a
     * class of the root package that was not public.
     */
    private static void copyInternals(Path released, Path directory) throws Exception {
        Internals internals = Internals.of(released);
        try (ZipFile jar = new ZipFile(released.toFile())) {
            for (ZipEntry file : Collections.list(jar.entries())) {
                String name = file.getName();
                if (name.endsWith(".class") && (internals.isNamedIn(name) || name.startsWith("io/fluxgossip/Codecs"))) {
                    Path copy = directory.resolve(file.getName());
                    Files.createDirectories(copy.getParent());
                    Files.write(copy, jar.getInputStream(file).readAllBytes());
                }
            }
        }
    }

    @ParameterizedTest
    @MethodSource("baselines")
    @NeedsBaselines
    @Tag("baseline-tests")
    void theTestsOfABaselinePassWithThisBuild(Baseline baseline, @TempDir Path directory) throws Exception {
        Path released = baseline.file("gossip-api.jar");
        copyInternals(released, directory);
        Path tests = baseline.file("gossip-api-tests");
        String classpath = String.join(
                File.pathSeparator,
                tests.toString(),
                Build.jar("gossip-api").toString(),
                directory.toString(),
                otherClasspath());
        Program.Result result = Program.java(
                "",
                "-ea", // As in the build of the baseline: a simulated cluster reports failures only with it.
                "-Xmx1500m",
                "-XX:+UseParallelGC",
                "-Dgossip.thorough=" + IS_THOROUGH,
                "-Dgossip.tier=" + (IS_THOROUGH ? "all" : "fast"),
                "-cp",
                classpath,
                RunReleasedTests.class.getName(),
                tests.toString(),
                released.toString(),
                String.join(",", baseline.excludedTests()),
                IS_THOROUGH ? "" : String.join(",", UnchangedTests.of(baseline)));
        result.lines().stream()
                .filter(line -> line.startsWith(RunReleasedTests.LEFT_OUT))
                .forEach(System.out::println);
        String last = result.lines().get(result.lines().size() - 1);
        assertThat(result.exit()).as(String.join("\n", result.lines())).isZero();
        System.out.println(last);
        List<Baseline> all = Baseline.all();
        checkEnoughHaveRun(last, baseline.equals(all.get(all.size() - 1)));
    }

    private static void checkEnoughHaveRun(String summary, boolean isNewest) {
        Matcher counts = SUMMARY.matcher(summary);
        assertThat(counts.matches()).as(summary).isTrue();
        int covered = Integer.parseInt(counts.group(1)) + Integer.parseInt(counts.group(2));
        int leftOut = Integer.parseInt(counts.group(3));
        assertThat(covered).as(summary).isGreaterThanOrEqualTo(MIN_TESTS);
        if (isNewest) {
            assertThat(100.0 * leftOut / (covered + leftOut))
                    .as("percentage of tests that do not link: " + summary)
                    .isLessThanOrEqualTo(MAX_LEFT_OUT_PERCENT);
        }
    }

    @Test
    void runFailsIfOverATwentiethOfTheNewestTestsIsLeftOut() {
        checkEnoughHaveRun("80 tests succeeded, 300 unchanged, 20 left out", /* isNewest= */ true);
        checkEnoughHaveRun("74 tests succeeded, 0 unchanged, 326 left out", /* isNewest= */ false);

        assertThatThrownBy(() ->
                        checkEnoughHaveRun("79 tests succeeded, 300 unchanged, 21 left out", /* isNewest= */ true))
                .hasMessageContaining("do not link");
    }

    @Test
    void classIsUnchangedOnlyIfAllThatItUsesIs(@TempDir Path classes) throws Exception {
        Path folder = Files.createDirectory(classes.resolve("p"));
        Files.writeString(folder.resolve("Fixture.class"), "");
        Files.writeString(folder.resolve("Storm.class"), "");
        Files.writeString(folder.resolve("Storm$Run.class"), "uses p/Fixture");
        Files.writeString(folder.resolve("OneTest.class"), "uses p/Storm");
        Files.writeString(folder.resolve("OtherTest.class"), "");

        assertThat(UnchangedTests.in(classes, List.of("gossip-api/src/fixtures/java/p/Fixture.java")))
                .containsExactly("p.OtherTest");
        assertThat(UnchangedTests.in(classes, List.of("gossip-api/src/test/java/p/OneTest.java")))
                .containsExactly("p.Fixture", "p.OtherTest", "p.Storm");
    }
}
