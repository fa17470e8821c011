package io.fluxgossip.mvstore;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.Seeds;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.model.StorageException;
import io.fluxgossip.rsocket.RSocketGossip;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.h2.mvstore.MVStore;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node finds in its directory after a change of its name, and after damage. */
class RestartsTest {

    private static final Duration LIMIT = ofSeconds(20);
    private static final TopicSpec<String, String> FLAGS =
            TopicSpec.of("flags", Codec.utf8(), Codec.utf8()).durable();
    private static final Map<String, String> STORED =
            IntStream.range(0, 2_000).boxed().collect(Collectors.toMap(i -> "flag-" + i, i -> "on"));

    private final Path directory;

    RestartsTest(@TempDir Path directory) {
        this.directory = directory;
    }

    private RSocketGossip node(String name) {
        return RSocketGossip.cluster("shop").name(name).storage(MvStorage.in(directory));
    }

    private void store(String name) {
        try (GossipNode node = node(name).startNow(LIMIT)) {
            node.topic(FLAGS).putAll(STORED).block(LIMIT);
        }
    }

    private static Map<String, String> storedBy(RSocketGossip settings) {
        try (GossipNode node = settings.startNow(LIMIT)) {
            return node.topic(FLAGS).snapshot();
        }
    }

    /** Flips a bit in each block but the two headers. */
    private void damage(String name) throws IOException {
        Path file = directory.resolve(name + ".mv");
        byte[] content = Files.readAllBytes(file);
        for (int at = 8_192 + 300; at < content.length; at += 512) {
            content[at] ^= 1;
        }
        Files.write(file, content);
    }

    @Test
    void nodeWithANewNameTakesOverTheStoreOfItsCluster() {
        store("old-host");

        assertThat(storedBy(node("new-host"))).isEqualTo(STORED);
        assertThat(storedBy(RSocketGossip.cluster("shop").storage(MvStorage.in(directory))))
                .isEqualTo(STORED);
        assertThat(storedBy(RSocketGossip.cluster("other").storage(MvStorage.in(directory))))
                .isEmpty();
    }

    private List<String> files() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void secondNodeInADirectoryIsRefusedAndChangesNothing() throws IOException {
        try (GossipNode running = node("running").startNow(LIMIT)) {
            running.topic(FLAGS).put("own", "on").block(LIMIT);
            List<String> before = files();

            assertThatThrownBy(() -> node("second").startNow(LIMIT))
                    .isInstanceOf(StorageException.class)
                    .hasMessageContaining("a directory of its own");

            assertThat(files()).isEqualTo(before);
        }
    }

    @Test
    void changingNamesKeepAllWritesInOneFile() throws IOException {
        List<String> names = List.of("blue", "green", "blue", "red", "green");
        for (int run = 0; run < names.size(); run++) {
            try (GossipNode node = node(names.get(run)).startNow(LIMIT)) {
                assertThat(node.topic(FLAGS).size()).isEqualTo(run);
                node.topic(FLAGS).put("run-" + run, "on").block(LIMIT);
            }
        }

        assertThat(files()).containsExactly("green.mv", "green.mv.lock", "node.lock", "node.reserve");
    }

    /** Adds a file with one key, as older versions have left several in one directory. */
    private void addFile(String name, @Nullable String key, Path scratch) throws IOException {
        Path other = scratch.resolve(name);
        try (GossipNode node = node(name).storage(MvStorage.in(other)).startNow(LIMIT)) {
            if (key != null) {
                node.topic(FLAGS).put(key, "on").block(LIMIT);
            }
        }
        Files.move(other.resolve(name + ".mv"), directory.resolve(name + ".mv"));
    }

    @Test
    void nodeOpensItsOwnFileAmongSeveralAndANewNameHasToChoose(@TempDir Path scratch) throws IOException {
        addFile("a", "of a", scratch);
        addFile("b", "of b", scratch);

        assertThatThrownBy(() -> node("c").startNow(LIMIT)).hasMessageContainingAll("a.mv", "b.mv", "Move all but");
        assertThat(storedBy(node("a"))).containsOnlyKeys("of a");
        assertThat(storedBy(node("b"))).containsOnlyKeys("of b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"blue", "green", "red"})
    @Tag("slow")
    void fileThatIsMarkedAsCopiedYieldsToItsSuccessorAndStays(String name, @TempDir Path scratch) throws IOException {
        addFile("green", "current", scratch);
        addFile("failed-start", null, scratch);
        Files.createFile(directory.resolve("blue.mv.copied"));
        addFile("blue", "revoked", scratch);

        assertThat(storedBy(node(name))).containsOnlyKeys("current");
        assertThat(storedBy(node(name))).containsOnlyKeys("current");
        assertThat(files()).anyMatch(file -> file.matches(name.equals("blue") ? "blue.mv.outdated-.*" : "blue.mv"));
    }

    @Test
    void damagedFileKeepsItsLossThroughChangesOfTheName() throws IOException {
        store("a");
        damage("a");

        assertWaitsForARefill("b");
        assertWaitsForARefill("c");
    }

    @Test
    void storeOfAnotherProgramIsLeftAlone() throws IOException {
        Path cache = directory.resolve("cache.mv");
        try (MVStore store = MVStore.open(cache.toString())) {
            store.openMap("prices").put("tea", "3");
        }
        byte[] content = Files.readAllBytes(cache);

        try (GossipNode node = node("a").startNow(LIMIT)) {
            node.topic(FLAGS).ready().block(LIMIT);
        }

        assertThat(cache).hasBinaryContent(content);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5_000, 8_192})
    @Tag("slow")
    void fileWhoseOwnerIsUnreadableIsSetAsideAndKeepsANewNameUnready(int length) throws IOException {
        store("old-host");
        Path file = directory.resolve("old-host.mv");
        byte[] cut = Arrays.copyOf(Files.readAllBytes(file), length);
        Files.write(file, cut);

        assertWaitsForARefill("new-host");
        assertWaitsForARefill("newer-host");

        assertThat(files())
                .filteredOn(name -> name.contains(".damaged-"))
                .singleElement()
                .satisfies(name -> assertThat(directory.resolve(name)).hasBinaryContent(cut));
    }

    @Test
    void journalWhoseMapOfTheOwnerHasADamagedNameIsNotTakenForAForeignStore() throws IOException {
        store("old-host");
        Path file = directory.resolve("old-host.mv");
        Files.delete(FileClaim.lockFileOf(file));
        try (MVStore store = MVStore.open(file.toString())) {
            store.renameMap(Owner.map(store), "ownes");
        }

        assertWaitsForARefill("new-host");
    }

    private void assertWaitsForARefill(String name) {
        Path mark = Recovery.lossMarkOf(directory.resolve(name + ".mv"));
        try (GossipNode node = node(name).startNow(LIMIT)) {
            Topic<String, String> flags = node.topic(FLAGS);
            Await.until(
                    "the way out",
                    () -> node.currentHealth().reasons().toString().contains("delete " + mark));
            assertThat(flags.ready().toFuture()).isNotDone();
            assertThat(node.currentHealth().state()).isNotEqualTo(Health.State.UP);
        }
    }

    @Test
    @Tag("slow")
    void truncatedFileIsKept(@TempDir Path scratch) throws IOException {
        store("a");
        byte[] whole = Files.readAllBytes(directory.resolve("a.mv"));
        for (int length : new int[] {100, 8_192, 12_288, whole.length / 2, whole.length - 4_096, whole.length - 1}) {
            Path other = Files.createTempDirectory(scratch, "cut");
            byte[] cut = Arrays.copyOf(whole, length);
            assertThat(length).isLessThan(whole.length);
            Files.write(other.resolve("a.mv"), cut);

            node("a").storage(MvStorage.in(other)).startNow(LIMIT).close();

            assertThat(other.toFile().listFiles(file -> file.getName().contains(".damaged-")))
                    .as("cut to %d bytes", length)
                    .singleElement()
                    .satisfies(kept -> assertThat(kept).hasBinaryContent(cut));
        }
    }

    @Test
    void fileThatWasCutToNothingIsDamaged() throws IOException {
        store("a");
        Files.write(directory.resolve("a.mv"), new byte[0]);

        assertWaitsForARefill("a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "new-host"})
    void emptyFileOfAnInterruptedFirstStartIsNoDamage(String name) throws IOException {
        Files.createFile(Recovery.creationMarkOf(directory.resolve("a.mv")));
        Files.createFile(directory.resolve("a.mv"));

        try (GossipNode node = node(name).startNow(LIMIT)) {
            node.topic(FLAGS).ready().block(LIMIT);
        }

        assertThat(Recovery.creationMarkOf(directory.resolve(name + ".mv"))).doesNotExist();
    }

    @Test
    void damagedStoreKeepsALoneNodeUnreadyUntilTheLossIsAccepted() throws IOException {
        store("shop-0");
        damage("shop-0");
        Path mark = Recovery.lossMarkOf(directory.resolve("shop-0.mv"));

        assertWaitsForARefill("shop-0");
        assertWaitsForARefill("shop-0");
        Files.delete(mark);

        try (GossipNode node = node("shop-0").startNow(LIMIT)) {
            node.topic(FLAGS).ready().block(LIMIT);
        }
    }

    @Test
    void memberRefillsADamagedStoreForGood(@TempDir Path otherDirectory) throws IOException {
        RSocketGossip intact = node("shop-1").storage(MvStorage.in(otherDirectory));
        store("shop-0");
        damage("shop-0");
        try (GossipNode member = intact.startNow(LIMIT)) {
            member.topic(FLAGS).putAll(STORED).block(LIMIT);
            try (GossipNode node =
                    node("shop-0").seeds(Seeds.fixed(member.address())).startNow(LIMIT)) {
                node.topic(FLAGS).ready().block(LIMIT);
                Await.until(
                        "the end of the mark",
                        () -> Files.notExists(Recovery.lossMarkOf(directory.resolve("shop-0.mv"))));
            }
        }

        try (GossipNode node = node("shop-0").startNow(LIMIT)) {
            node.topic(FLAGS).ready().block(LIMIT);
            assertThat(node.topic(FLAGS).snapshot()).isEqualTo(STORED);
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "has no POSIX permissions")
    void onlyTheOwnerCanReadTheFilesAlsoAfterARecovery() throws IOException {
        store("shop-0");
        Files.setPosixFilePermissions(directory.resolve("shop-0.mv"), PosixFilePermissions.fromString("rw-r--r--"));
        damage("shop-0");
        storedBy(node("shop-0"));
        storedBy(node("new-host"));

        try (Stream<Path> files = Files.list(directory)) {
            assertThat(files)
                    .hasSizeGreaterThan(2)
                    .allSatisfy(file -> assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                            .as("%s", file)
                            .isEqualTo("rw-------"));
        }
    }
}
