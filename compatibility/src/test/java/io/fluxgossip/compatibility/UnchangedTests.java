package io.fluxgossip.compatibility;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Finds the tests of a baseline that are the same in the work tree, so that other stages run them. */
final class UnchangedTests {

    /** Matches the tag {@code virtual-time} and its import. They change when a class runs, not what it checks. */
    private static final String ONLY_FOR_SCHEDULING = "^(@Tag\\(\"virtual-time\"\\)|import .*\\.Tag;)$";

    private UnchangedTests() {}

    /** Returns the names of the baseline's test classes of gossip-api that are unchanged. */
    static List<String> of(Baseline baseline) throws IOException {
        Program.Result diff = Program.run(
                "",
                List.of(
                        "git",
                        "-C",
                        Build.ROOT.toString(),
                        "diff",
                        "--numstat",
                        "--ignore-matching-lines=" + ONLY_FOR_SCHEDULING,
                        "--no-renames",
                        baseline.commit(),
                        "--",
                        "gossip-api/src/test/java",
                        "gossip-api/src/fixtures/java"));
        if (diff.exit() != 0) {
            throw new IllegalStateException(String.join("\n", diff.lines()));
        }
        List<String> changed = diff.lines().stream()
                .filter(line -> !line.startsWith("0\t0\t"))
                .map(line -> line.substring(line.lastIndexOf('\t') + 1))
                .toList();
        return in(baseline.file("gossip-api-tests"), changed);
    }

    /**
     * Returns the names of the classes in a directory that are not compiled from a changed source, and use no class of
     * that directory that is, directly or through others. A fixture can weaken a test as much as an edit can.
     */
    static List<String> in(Path classes, Collection<String> changedSources) throws IOException {
        Map<String, String> unchanged = readByTopLevelClass(classes);
        Queue<String> changed = new ArrayDeque<>();
        changedSources.forEach(source -> changed.add(source.replaceAll("^.*?/java/|\\.java$", "")));
        while (!changed.isEmpty()) {
            String type = changed.remove();
            if (unchanged.remove(type) != null) {
                unchanged.entrySet().stream()
                        .filter(other -> other.getValue().contains(type))
                        .forEach(user -> changed.add(user.getKey()));
            }
        }
        return unchanged.keySet().stream().map(type -> type.replace('/', '.')).toList();
    }

    /** Returns the bytes of each class and its nested classes as text, by the name that class files use for it. */
    private static Map<String, String> readByTopLevelClass(Path classes) throws IOException {
        Map<String, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(classes)) {
            for (Path file :
                    files.filter(one -> one.toString().endsWith(".class")).toList()) {
                String name = classes.relativize(file).toString().replace(File.separatorChar, '/');
                contents.merge(
                        name.replaceFirst("[$.].*", ""),
                        Files.readString(file, StandardCharsets.ISO_8859_1),
                        String::concat);
            }
        }
        return contents;
    }
}
