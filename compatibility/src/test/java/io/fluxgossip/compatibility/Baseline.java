package io.fluxgossip.compatibility;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** A commit that is treated as a release. {@code .ci/baseline} builds its jars from git history. */
public record Baseline(String commit) {

    /** The source of arguments for a test that runs with each baseline. */
    static final String EACH = "io.fluxgossip.compatibility.Baseline#all";

    /** The source of arguments for a test that forms a cluster with each baseline of {@link #inMixedClusters}. */
    public static final String EACH_IN_MIXED_CLUSTERS = "io.fluxgossip.compatibility.Baseline#inMixedClusters";

    private static final Map<Baseline, Path> BUILT = new ConcurrentHashMap<>();

    /** The baselines in {@code baselines.txt}, oldest first. */
    public static List<Baseline> all() {
        return lines("baselines.txt").map(Baseline::new).toList();
    }

    static Baseline newest() {
        List<Baseline> all = all();
        return all.get(all.size() - 1);
    }

    /** Returns all baselines, or only the oldest and the newest with {@code -Dgossip.oldestAndNewest=true}. */
    public static List<Baseline> inMixedClusters() {
        return Boolean.getBoolean("gossip.oldestAndNewest") ? List.of(all().get(0), newest()) : all();
    }

    /** Returns the baselines of {@link #inMixedClusters} without the first three, which lack these features. */
    public static List<Baseline> withObserversAndSingletons() {
        List<Baseline> without = all().subList(0, 3);
        return inMixedClusters().stream()
                .filter(baseline -> !without.contains(baseline))
                .toList();
    }

    /** A file of this baseline, such as {@code gossip-api.jar}. The first call builds the baseline. */
    public Path file(String name) {
        return BUILT.computeIfAbsent(this, Baseline::build).resolve(name);
    }

    /** The names of this baseline's test classes and methods in {@code excluded-tests.txt}. */
    List<String> excludedTests() {
        return lines("excluded-tests.txt")
                .filter(line -> line.startsWith(this + " "))
                .map(line -> line.substring(line.indexOf(' ') + 1, line.indexOf(": ")))
                .toList();
    }

    private static Stream<String> lines(String file) {
        try {
            return Files.readAllLines(Path.of(file)).stream().filter(line -> !line.isBlank() && !line.startsWith("#"));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private Path build() {
        Program.Result built =
                Program.run("", List.of(Build.ROOT.resolve(".ci/baseline").toString(), commit));
        if (built.exit() != 0) {
            throw new IllegalStateException(String.join("\n", built.lines()));
        }
        return Path.of(built.lines().get(built.lines().size() - 1));
    }

    @Override
    public String toString() {
        return commit.substring(0, 7);
    }
}
