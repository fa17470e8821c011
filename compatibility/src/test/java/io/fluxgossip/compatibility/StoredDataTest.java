package io.fluxgossip.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.CounterTopic;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Merges;
import io.fluxgossip.MergingSpec;
import io.fluxgossip.SetTopic;
import io.fluxgossip.SiblingsTopic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.mvstore.MvStorage;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.rsocket.RSocketGossip;
import io.fluxgossip.storage.Storage;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.h2.mvstore.MVStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/** Checks that the data which earlier versions have stored is read completely. See data/README.md. */
class StoredDataTest {

    private static final Path DATA = Path.of("data");
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private static final MergingSpec<CounterTopic<String>> HITS =
            TopicSpec.counter("hits", Codec.utf8()).durable();
    private static final MergingSpec<SetTopic<String, String>> TAGS =
            TopicSpec.set("tags", Codec.utf8(), Codec.utf8()).durable();
    private static final MergingSpec<SiblingsTopic<String, String>> CARTS =
            TopicSpec.siblings("carts", Codec.utf8(), Codec.utf8()).durable();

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

    private static GossipNode start(Path directory, String name) {
        return RSocketGossip.cluster("released")
                .name(name)
                .node(spec -> spec.storage(MvStorage.in(directory)))
                .startNow(LIMIT);
    }

    private static Content read(Path directory, String name) {
        try (GossipNode node = start(directory, name)) {
            return new Content(
                    new TreeMap<>(node.topic(TopicSpec.of("plain", Codec.utf8(), Codec.utf8())
                                    .durable())
                            .snapshot()),
                    node.topic(HITS).snapshot().getOrDefault("page", 0L),
                    node.topic(TAGS).elements("shop"),
                    node.topic(CARTS).snapshot().getOrDefault("n1", List.of()),
                    node.topic(TopicSpec.of("scores", Codec.utf8(), Codec.utf8())
                                    .merging(Merges.max())
                                    .durable())
                            .snapshot()
                            .getOrDefault("best", ""));
        }
    }

    /** Copies a store file to the directory of the test, and returns the name of its node. */
    private String copy(Path file) throws IOException {
        return MvStorage.nodeOf(Files.copy(file, directory.resolve(file.getFileName())));
    }

    /** Returns all checked-in files with this name. */
    private static List<Path> checkedIn(String name) throws IOException {
        try (Stream<Path> versions = Files.list(DATA)) {
            return versions.map(version -> version.resolve(name))
                    .filter(Files::exists)
                    .sorted()
                    .toList();
        }
    }

    static Stream<Path> stores() throws IOException {
        return Stream.concat(checkedIn("n1.mv").stream(), checkedIn("n2.mv").stream());
    }

    static List<Path> agedStores() throws IOException {
        return checkedIn("aged.mv");
    }

    static List<Path> dumps() throws IOException {
        return checkedIn("n1.dump.jsonl");
    }

    @ParameterizedTest
    @MethodSource("stores")
    void storeFileOpensWithAllData(Path file) throws IOException {
        String name = copy(file);
        assertThat(read(name)).isEqualTo(written());
        assertThat(read(name)).as("opened again").isEqualTo(written());
    }

    @ParameterizedTest
    @MethodSource("agedStores")
    void storeFileWithRecordsOfCleanupAndIdleTimeOpensWithAllData(Path file) throws IOException {
        copy(file);
        for (String opening : List.of("first opening", "second opening")) {
            try (GossipNode node = start(directory, "aged")) {
                assertThat(node.topic(CARTS).snapshot()).as(opening).isEqualTo(Map.of("cart", List.of("kept")));
                assertThat(node.topic(TAGS).elements("shop")).as(opening).containsExactly("added by both");
                assertThat(node.topic(HITS).snapshot()).as(opening).isEqualTo(Map.of("page", 7L));
            }
        }
    }

    /** Checks that the files have the kinds of records for which they are checked in. */
    @ParameterizedTest
    @CsvSource({"934a51c7, false, 0", "2393e460, true, 1"})
    void agedStoreFileHasRecordsOfItsVersion(String version, boolean hasAnnouncement, long ttlMillisOfDelete)
            throws IOException {
        List<Message.State> records = recordsOf(DATA.resolve(version).resolve("aged.mv"), "carts");
        List<Message.State> empty = records.stream()
                .filter(state -> state.delta().isEmpty() && state.beyondGaps().isEmpty())
                .toList();

        assertThat(empty).as("heartbeats").anyMatch(Message.State::last);
        assertThat(empty.stream().anyMatch(state -> !state.last())).isEqualTo(hasAnnouncement);
        assertThat(records.stream()
                        .flatMap(state -> state.delta().segments().stream())
                        .flatMap(run -> run.entries().stream())
                        .filter(Entry::isTombstone)
                        .map(Entry::ttlMillis))
                .as("deletes of the replaced cell")
                .containsOnly(ttlMillisOfDelete);
    }

    private List<Message.State> recordsOf(Path file, String topic) throws IOException {
        return Objects.requireNonNull(Flux.usingWhen(
                        MvStorage.in(directory).open("released", new NodeId(copy(file), 1)),
                        journal -> journal.records(topic),
                        Storage.Journal::close)
                .map(entry -> entry.record().state())
                .collectList()
                .block(LIMIT));
    }

    @Test
    @Tag("slow")
    void keyWithDateAsFirstCodecForJackson2WroteItIsFoundAndReplaced() throws IOException {
        copy(DATA.resolve("2cb75d5/dates.mv"));
        String withoutJackson3 = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry -> !entry.contains(Path.of("tools", "jackson").toString()))
                .filter(entry -> !entry.contains("gossip-examples"))
                .collect(Collectors.joining(File.pathSeparator));

        assertThat(succeed("-cp", withoutJackson3, DateKeys.class.getName(), directory.toString()))
                .containsSubsequence("value: holiday", "keys: 1");
    }

    @Test
    @NeedsRelease
    @Tag("api-and-data")
    void releaseAndThisBuildOpenEachOthersStepsWhole() {
        List<Path> jars = List.of(Release.commandLine(), Build.COMMAND_LINE, Release.commandLine());
        for (int run = 0; run < jars.size(); run++) {
            String classPath = "target/test-classes" + File.pathSeparator + jars.get(run);
            int rows = run * StoredSteps.ROWS;

            assertThat(succeed("-cp", classPath, StoredSteps.class.getName(), directory.toString(), "run" + run + "/"))
                    .contains("plain: " + rows, "ordered: " + rows);
        }
    }

    /** H2 expands these names, so stored data is where it expands them to. */
    @ParameterizedTest
    @ValueSource(strings = {"~/data", "file:HOME/data"})
    @Tag("slow")
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "a path cannot have a colon")
    void storeFileIsFoundUnderANameThatH2Rewrites(String form) throws IOException {
        String name = form.replace("HOME", directory.toString());
        String home = "-Duser.home=" + directory;
        Path data = Files.createDirectory(directory.resolve("data"));
        Files.copy(DATA.resolve("c2d4ab5/n1.mv"), data.resolve("n1.mv"));

        assertThat(succeed(home, "-jar", Build.COMMAND_LINE.toString(), "store", "--dump", name + "/n1.mv"))
                .filteredOn(line -> line.startsWith("{\"topic\":\"plain\""))
                .hasSize(written().plain().size());
        assertThat(read(Path.of("file:" + data), "n1")).isEqualTo(written());
    }

    private static List<String> succeed(String... arguments) {
        Program.Result result = Program.java("", arguments);
        assertThat(result.exit()).as(String.join("\n", result.lines())).isZero();
        return result.lines();
    }

    @ParameterizedTest
    @MethodSource("dumps")
    @Tag("slow")
    void aDumpIsRestored(Path dump) throws IOException {
        Path file = directory.resolve("n1.mv");
        Program.Result restored = Program.java(
                Files.readString(dump),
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
    @CsvSource({"c2d4ab5, 35", "76dcdc2, 38", "934a51c7, 35", "2393e460, 36", "c96251be, 37", "eb91f93c, 37"})
    @Tag("long")
    @Tag("api-and-data")
    void aRecordingIsReplayed(String version, int events) {
        Program.Result replayed = Program.java(
                "",
                "-jar",
                Build.COMMAND_LINE.toString(),
                "replay",
                DATA.resolve(version).resolve("recording.jsonl").toString());
        assertThat(replayed.exit()).isZero();
        assertThat(replayed.lines()).hasSize(events);
    }

    /** Checks that the comparison itself detects missing data. */
    @Test
    void storeWithMissingTopicFailsComparison() throws IOException {
        copy(DATA.resolve("c2d4ab5/n1.mv"));
        try (MVStore store = MVStore.open(directory.resolve("n1.mv").toString())) {
            Set.copyOf(store.getMapNames()).stream()
                    .filter(name -> name.contains("plain"))
                    .forEach(store::removeMap);
        }
        assertThat(read("n1")).isNotEqualTo(written());
    }
}
