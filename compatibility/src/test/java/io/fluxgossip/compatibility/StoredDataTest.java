package io.fluxgossip.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Merges;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.mvstore.MvStorage;
import io.fluxgossip.rsocket.RSocketGossip;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.h2.mvstore.MVStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that data stored by earlier versions is read completely. See data/README.md. */
class StoredDataTest {

    private static final Path DATA = Path.of("data");
    private static final String DUMP = "n1.dump.jsonl";
    private static final String RECORDING = "recording.jsonl";
    private static final Duration LIMIT = Duration.ofSeconds(30);

    /** Shared by the tests, so that this build writes its store once and not once for each baseline. */
    @TempDir
    private static Path outputOfThisBuild = Path.of("replaced");

    private final Path directory;

    StoredDataTest(@TempDir Path directory) {
        this.directory = directory;
    }

    /** A topic of each kind, as a user reads it. */
    private record Content(Map<String, String> plain, long hits, Set<String> tags, List<String> carts, String best) {}

    private static Content written() {
        Map<String, String> plain = new TreeMap<>();
        for (String node : List.of("n1", "n2")) {
            IntStream.range(10, 100).forEach(i -> plain.put(node + "/" + i, "value " + i));
            plain.put(node + " with a lease", "for a century");
        }
        return new Content(plain, 6, Set.of("n1", "n2"), List.of("apples"), "n2");
    }

    /** Starts a node with this file and without seeds, and reads all topics. */
    private Content read(String name) {
        return read(directory, name);
    }

    private static Content read(Path directory, String name) {
        try (GossipNode node = RSocketGossip.cluster("released")
                .name(name)
                .node(spec -> spec.storage(MvStorage.in(directory)))
                .startNow(LIMIT)) {
            return new Content(
                    new TreeMap<>(node.topic(TopicSpec.of("plain", Codec.utf8(), Codec.utf8())
                                    .durable())
                            .snapshot()),
                    node.topic(TopicSpec.counter("hits", Codec.utf8()).durable())
                            .snapshot()
                            .getOrDefault("page", 0L),
                    node.topic(TopicSpec.set("tags", Codec.utf8(), Codec.utf8()).durable())
                            .elements("shop"),
                    node.topic(TopicSpec.siblings("carts", Codec.utf8(), Codec.utf8())
                                    .durable())
                            .snapshot()
                            .getOrDefault("n1", List.of()),
                    node.topic(TopicSpec.of("scores", Codec.utf8(), Codec.utf8())
                                    .merging(Merges.max())
                                    .durable())
                            .snapshot()
                            .getOrDefault("best", ""));
        }
    }

    private void copy(Path from, String name) throws IOException {
        Files.copy(from.resolve(name + ".mv"), directory.resolve(name + ".mv"));
    }

    @ParameterizedTest
    @CsvSource({"c2d4ab5, n1", "c2d4ab5, n2", "76dcdc2, n1", "76dcdc2, n2"})
    void storeFileOfBaselineOpensWithAllData(String version, String name) throws IOException {
        copy(DATA.resolve(version), name);
        assertThat(read(name)).isEqualTo(written());
        assertThat(read(name)).as("opened again").isEqualTo(written());
    }

    @ParameterizedTest
    @MethodSource(Baseline.EACH)
    @NeedsBaselines
    @Tag("api-and-data")
    void storeDumpAndRecordingOfEachBaselineAreReadCompletely(Baseline baseline) throws IOException {
        String jar = baseline.file("gossip.jar").toString();
        KeptOutput output = KeptOutput.of(baseline);
        Path stored = storeAndDump(output, jar);
        Path recorded = output.files(List.of("a recording of the demo, and its replay"), files -> {
            String recording = files.resolve(RECORDING).toString();
            succeed("-jar", jar, "demo", "--once", "--record", recording);
            Files.write(files.resolve("replay"), succeed("-jar", jar, "replay", recording));
        });

        copy(stored, "n1");
        copy(stored, "n2");
        assertThat(List.of(read("n1"), read("n2"))).containsOnly(written());
        Files.delete(directory.resolve("n1.mv"));
        assertRestored(Files.readString(stored.resolve(DUMP)));
        assertThat(succeed(
                        "-jar",
                        Build.COMMAND_LINE.toString(),
                        "replay",
                        recorded.resolve(RECORDING).toString()))
                .isNotEmpty()
                .hasSameSizeAs(Files.readAllLines(recorded.resolve("replay")));
    }

    /** Returns a directory with the two store files that this jar writes, and with its dump of the first. */
    private static Path storeAndDump(KeptOutput output, String jar) throws IOException {
        Path program = DATA.resolve("WriteData.java");
        return output.files(List.of("two stores and a dump", Files.readString(program)), files -> {
            succeed("-cp", jar, program.toString(), files.toString());
            Files.writeString(files.resolve(DUMP), dump(jar, files.resolve("n1.mv")));
        });
    }

    /** Earlier versions passed the name to H2, which has stored the data where it expands that name to. */
    @ParameterizedTest
    @ValueSource(strings = {"~/data", "file:HOME/data"})
    @NeedsBaselines
    @Tag("api-and-data")
    void storeOfABaselineIsFoundUnderANameThatH2Rewrites(String form) throws IOException {
        String name = form.replace("HOME", directory.toString());
        String home = "-Duser.home=" + directory;
        String baselineJar = Baseline.newest().file("gossip.jar").toString();
        String program = DATA.resolve("WriteData.java").toAbsolutePath().toString();
        Files.createDirectory(directory.resolve("data"));
        // The baseline also makes a folder with the literal name, in its working directory.
        Program.Result written = Program.run(
                "",
                new ProcessBuilder(Program.javaCommand(home, "-cp", baselineJar, program, name))
                        .directory(directory.toFile()));
        assertThat(written.exit()).as(String.join("\n", written.lines())).isZero();

        assertThat(succeed(home, "-jar", Build.COMMAND_LINE.toString(), "store", "--dump", name + "/n1.mv"))
                .filteredOn(line -> line.startsWith("{\"topic\":\"plain\""))
                .hasSize(written().plain().size());
        assertThat(read(Path.of("file:" + directory.resolve("data")), "n1")).isEqualTo(written());
    }

    /** An update can be rolled back. */
    @ParameterizedTest
    @MethodSource(Baseline.EACH)
    @NeedsBaselines
    @Tag("api-and-data")
    void storeOfThisBuildIsReadCompletelyByEachBaseline(Baseline baseline) throws IOException {
        Path stored = storeAndDump(new KeptOutput(outputOfThisBuild), Build.COMMAND_LINE.toString());
        Path store = directory.resolve("n1.mv");
        copy(stored, "n1");

        String dump = dump(baseline.file("gossip.jar").toString(), store);

        assertThat(dump).hasLineCount(Files.readAllLines(stored.resolve(DUMP)).size());
        Files.delete(store);
        assertRestored(dump);
    }

    private static String dump(String jar, Path store) {
        return succeed("-jar", jar, "store", "--dump", store.toString()).stream()
                .filter(line -> line.startsWith("{"))
                .collect(Collectors.joining("\n"));
    }

    private static List<String> succeed(String... arguments) {
        Program.Result result = Program.java("", arguments);
        assertThat(result.exit()).as(String.join("\n", result.lines())).isZero();
        return result.lines();
    }

    @ParameterizedTest
    @ValueSource(strings = {"c2d4ab5", "76dcdc2"})
    @Tag("slow")
    void aDumpIsRestored(String version) throws IOException {
        assertRestored(Files.readString(DATA.resolve(version).resolve(DUMP)));
    }

    private void assertRestored(String dump) {
        Path file = directory.resolve("n1.mv");
        Program.Result restored = Program.java(
                dump,
                "-jar",
                Build.COMMAND_LINE.toString(),
                "store",
                "--restore",
                "--cluster",
                "released",
                file.toString());
        assertThat(restored.exit()).as(String.join("\n", restored.lines())).isZero();
        assertThat(read("n1").plain()).isEqualTo(written().plain());
    }

    @ParameterizedTest
    @CsvSource({"c2d4ab5, 35", "76dcdc2, 38"})
    @Tag("long")
    @Tag("api-and-data")
    void aRecordingIsReplayed(String version, int events) {
        Program.Result replayed = Program.java(
                "",
                "-jar",
                Build.COMMAND_LINE.toString(),
                "replay",
                DATA.resolve(version).resolve(RECORDING).toString());
        assertThat(replayed.exit()).isZero();
        assertThat(replayed.lines()).hasSize(events);
    }

    /** Checks that the comparison itself detects missing data. */
    @Test
    void storeWithMissingTopicFailsComparison() throws IOException {
        copy(DATA.resolve("c2d4ab5"), "n1");
        try (MVStore store = MVStore.open(directory.resolve("n1.mv").toString())) {
            Set.copyOf(store.getMapNames()).stream()
                    .filter(name -> name.contains("plain"))
                    .forEach(store::removeMap);
        }
        assertThat(read("n1")).isNotEqualTo(written());
    }
}
