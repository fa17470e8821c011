package io.fluxgossip.compatibility;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary.Failure;

/**
 * Runs the tests of a baseline that use its {@code SimulatedCluster}, in a JVM whose class path has them, and the
 * library of this build. A test that fails because an internal class has changed is left out. Arguments: the directory
 * of the tests, the baseline's jar, the names of excluded classes and methods, and the names of the classes that other
 * stages run. Names are separated by commas.
 */
final class RunReleasedTests {

    /** The beginning of each printed line that names a test which was left out. */
    static final String LEFT_OUT = "left out: ";

    private static final String MARK = "io/fluxgossip/testing/SimulatedCluster";

    /** Whether the long tests of the baseline run too, which takes minutes. */
    private static final boolean IS_THOROUGH = Boolean.getBoolean("gossip.thorough");

    private RunReleasedTests() {}

    public static void main(String... args) throws IOException {
        Path tests = Path.of(args[0]);
        Internals internals = Internals.of(Path.of(args[1]));
        List<String> excluded = List.of(args[2].split(",", -1));
        Set<String> unchanged = Set.of(args[3].split(",", -1));
        Map<Boolean, List<String>> byIsUnchanged =
                classes(tests).stream().collect(Collectors.partitioningBy(unchanged::contains));
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        Launcher launcher = LauncherFactory.create();
        TestPlan plan = launcher.discover(request(byIsUnchanged.getOrDefault(false, List.of()), excluded));
        long unchangedCount = launcher.discover(request(byIsUnchanged.getOrDefault(true, List.of()), excluded))
                .countTestIdentifiers(test -> test.getSource().orElse(null) instanceof MethodSource);
        launcher.execute(plan, listener);
        PrintWriter out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
        boolean hasFailed = false;
        long leftOut = 0;
        for (Failure failure : listener.getSummary().getFailures()) {
            String test = failure.getTestIdentifier().getUniqueId();
            if (internals.haveCaused(failure.getException(), type -> isAmongTests(type, tests))) {
                out.println(LEFT_OUT + test + ": " + failure.getException());
                leftOut += testsIn(failure.getTestIdentifier(), plan);
            } else {
                hasFailed = true;
                out.println("failed: " + test);
                failure.getException().printStackTrace(out);
            }
        }
        out.println(listener.getSummary().getTestsSucceededCount() + " tests succeeded, " + unchangedCount
                + " unchanged, " + leftOut + " left out");
        System.exit(hasFailed ? 1 : 0);
    }

    private static LauncherDiscoveryRequest request(List<String> classes, List<String> excluded) {
        return LauncherDiscoveryRequestBuilder.request()
                .selectors(classes.stream().map(DiscoverySelectors::selectClass).toList())
                .filters((PostDiscoveryFilter) test -> FilterResult.includedIf(!isAmong(excluded, test)))
                .filters((PostDiscoveryFilter) test -> FilterResult.includedIf(IS_THOROUGH || !isLong(test)))
                .build();
    }

    /** A class that cannot be set up is one failure, but all of its tests are lost. */
    private static long testsIn(TestIdentifier failed, TestPlan plan) {
        return Math.max(
                1,
                plan.getChildren(failed).stream()
                        .mapToLong(child -> testsIn(child, plan))
                        .sum());
    }

    private static boolean isAmongTests(String type, Path tests) {
        return Files.exists(tests.resolve(type.replace('.', '/') + ".class"));
    }

    private static boolean isLong(TestDescriptor test) {
        return test.getTags().contains(TestTag.create("long"));
    }

    private static boolean isAmong(List<String> names, TestDescriptor test) {
        if (!(test.getSource().orElse(null) instanceof MethodSource method)) {
            return false;
        }
        String type = method.getJavaClass().getSimpleName();
        return names.contains(type) || names.contains(type + "." + method.getMethodName());
    }

    private static List<String> classes(Path tests) throws IOException {
        try (Stream<Path> files = Files.walk(tests)) {
            return files.filter(file -> file.toString().endsWith("Test.class") && uses(file))
                    .map(file -> tests.relativize(file).toString())
                    .map(name ->
                            name.substring(0, name.length() - ".class".length()).replace(File.separatorChar, '.'))
                    .filter(name -> !name.contains(".manual.")) // They describe the manual of the baseline.
                    .sorted()
                    .toList();
        }
    }

    private static boolean uses(Path file) {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1).contains(MARK);
        } catch (IOException unreadable) {
            return false;
        }
    }
}
