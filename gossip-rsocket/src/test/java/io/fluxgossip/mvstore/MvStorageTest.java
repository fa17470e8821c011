package io.fluxgossip.mvstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.StorageException;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.DormantTombstone;
import io.fluxgossip.protocol.message.Message.State;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.storage.Storage;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.testing.MemoryStorage;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.h2.mvstore.MVStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/** Checks that a journal returns the appended records, or a prefix of them if its file is damaged. */
class MvStorageTest {

    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final NodeId NODE = new NodeId("web-0", 1);
    private static final int FLIPS = Integer.getInteger("gossip.flips", SampleSize.of(50, 150));

    private final Path directory;

    MvStorageTest(@TempDir Path directory) {
        this.directory = directory;
    }

    private Path file() {
        return directory.resolve("web-0.mv");
    }

    private static <T> T await(Mono<T> result) {
        return result.blockOptional(LIMIT).orElseThrow();
    }

    /** Returns a record of a topic with one entry and one tombstone. */
    private static Storage.JournalRecord journalRecord(String topic, long generation, int number) {
        Entry entry = new Entry(Bytes.utf8("k" + number), Bytes.utf8("v".repeat(200)), 2L * number + 1, NODE, null, 7);
        Segment segment = new Segment(
                NODE,
                2L * number,
                2L * number + 2,
                List.of(entry),
                List.of(new DormantTombstone(number, 2L * number + 2)),
                0);
        return new Storage.JournalRecord(
                generation, 1_000 + number, new State(topic, Delta.of(segment), Delta.EMPTY, true));
    }

    private Storage.Journal open() {
        return await(MvStorage.in(directory).open("shop", NODE));
    }

    private static List<Storage.JournalRecord> read(Storage.Journal journal) {
        return await(journal.records().map(Storage.Entry::record).collectList());
    }

    /** Returns an open journal whose file is mostly unused, so that it is copied when it is closed. */
    private Storage.Journal openSparse() {
        Storage.Journal journal = open();
        IntStream.range(0, 400).forEach(i -> await(journal.append(journalRecord("t", i < 390 ? 1 : 2, i), false)));
        journal.forget("t", 2).block(LIMIT);
        return journal;
    }

    @Test
    void closeDeletesAnUnfinishedCopyAndKeepsTheChangesBesideIt() {
        Storage.Journal journal = open();
        List<Storage.JournalRecord> whole = List.of(journalRecord("t", 1, 0), journalRecord("t", 3, 1));
        whole.forEach(next -> await(journal.append(next, false)));
        State piece = new State("t", whole.getFirst().state().delta(), Delta.EMPTY, /* last= */ false);
        await(journal.append(new Storage.JournalRecord(2, 1_002, piece, /* isCopy= */ true), true));
        journal.close().block(LIMIT);

        Storage.Journal reopened = open();
        assertThat(read(reopened)).isEqualTo(whole);
        reopened.close().block(LIMIT);
    }

    @Test
    void closeKeepsABatchOfAnEarlierRunThatHasEndedInAnotherGeneration(@TempDir Path afterCrash) throws IOException {
        Storage.Journal journal = open();
        State piece = new State("t", journalRecord("t", 2, 1).state().delta(), Delta.EMPTY, /* last= */ false);
        List<Storage.JournalRecord> confirmed =
                List.of(journalRecord("t", 1, 0), new Storage.JournalRecord(2, 1_001, piece), journalRecord("t", 4, 2));
        confirmed.forEach(next -> await(journal.append(next, true)));
        Files.copy(file(), afterCrash.resolve(file().getFileName()));
        journal.close().block(LIMIT);

        Storage.Journal next = await(MvStorage.in(afterCrash).open("shop", NODE));
        await(next.append(new Storage.JournalRecord(5, 1_003, piece, /* isCopy= */ true), true));
        next.close().block(LIMIT);

        Storage.Journal last = await(MvStorage.in(afterCrash).open("shop", NODE));
        assertThat(read(last)).isEqualTo(confirmed);
        last.close().block(LIMIT);
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void compactingOnCloseKeepsTheRecordsAndThePermissionsAndLeavesNoOtherFile() throws IOException {
        Storage.Journal journal = openSparse();
        Files.setPosixFilePermissions(file(), PosixFilePermissions.fromString("rw-------"));
        long sizeBefore = Files.size(file());
        journal.close().block(LIMIT);

        assertThat(Files.size(file())).isLessThan(sizeBefore / 10);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file())))
                .isEqualTo("rw-------");
        assertThat(directory.toFile().list())
                .containsExactlyInAnyOrder("web-0.mv", "web-0.mv.lock", "node.lock", "node.reserve");
        Storage.Journal reopened = open();
        assertThat(read(reopened)).hasSize(10);
        reopened.close().block(LIMIT);
    }

    @Test
    void copyThatFailsLeavesTheRecordsAndNoThread() throws IOException {
        Set<Thread> threadsBefore = Thread.getAllStackTraces().keySet();
        Storage.Journal journal = openSparse();
        Files.createDirectories(directory.resolve("web-0.mv.tempFile/in-the-way"));
        journal.close().block(LIMIT);

        // Netty starts a thread when the event loops of an earlier test end. The store uses none of its threads.
        assertThat(Thread.getAllStackTraces().keySet())
                .filteredOn(thread -> !(thread instanceof FastThreadLocalThread))
                .allMatch(thread -> thread.isDaemon() || threadsBefore.contains(thread));
        Storage.Journal reopened = open();
        assertThat(read(reopened)).hasSize(10);
        reopened.close().block(LIMIT);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void reopenedJournalReturnsAppendedRecords(boolean inMemory) {
        Storage storage = inMemory ? new MemoryStorage(1) : MvStorage.in(directory);
        Storage.Journal journal = await(storage.open("shop", NODE));
        assertThat(read(journal)).isEmpty();
        List<Storage.JournalRecord> appended = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            appended.add(journalRecord("flags", 1 + i / 25, i));
            assertThat(journal.append(appended.get(i), i % 10 == 0).block(LIMIT))
                    .isPositive();
        }
        journal.append(journalRecord("other", 1, 1), false).block(LIMIT);
        journal.close().block(LIMIT);
        Storage.Journal again = await(storage.open("shop", new NodeId("web-0", 2)));
        assertThat(read(again).stream().filter(next -> next.topic().equals("flags")))
                .isEqualTo(appended);
        again.forget("flags", 2).block(LIMIT);
        again.close().block(LIMIT);
        Storage.Journal last = await(storage.open("shop", new NodeId("web-0", 3)));
        assertThat(read(last))
                .hasSize(26)
                .contains(journalRecord("other", 1, 1))
                .containsAll(appended.subList(25, 50));
        last.close().block(LIMIT);
    }

    @Test
    void fileInUseIsRefused() {
        Storage.Journal journal = open();
        assertThatThrownBy(this::open).isInstanceOf(StorageException.class).hasMessageContaining("in use");
        journal.close().block(LIMIT);
        open().close().block(LIMIT);
    }

    @Test
    void fileOfAnotherClusterIsRefused() {
        open().close().block(LIMIT);
        assertThatThrownBy(() -> MvStorage.in(directory).open("bank", NODE).block(LIMIT))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("and not to web-0 of bank");
    }

    @Test
    void fileOfNewerFormatIsRefused() {
        open().close().block(LIMIT);
        try (MVStore store = MVStore.open(file().toString())) {
            new Owner(2, "shop", "web-0").write(store);
        }
        assertThatThrownBy(this::open).isInstanceOf(StorageException.class).hasMessageContaining("format 2");
    }

    @Test
    void directoryThatCannotBeCreatedFailsOpen() throws IOException {
        Files.writeString(directory.resolve("file"), "");
        assertThatThrownBy(() -> MvStorage.in(directory.resolve("file/below"))
                        .open("shop", NODE)
                        .block(LIMIT))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("cannot be reached");
    }

    private byte[] writeSome() throws IOException {
        Storage.Journal journal = open();
        for (int i = 0; i < 200; i++) {
            journal.append(journalRecord("flags", 1, i), i % 20 == 0).block(LIMIT);
        }
        journal.close().block(LIMIT);
        return Files.readAllBytes(file());
    }

    /**
     * Asserts that the journal returns a prefix of its records. If records are missing and the file was not truncated,
     * the damaged file must have been kept.
     */
    private void assertReturnsPrefix(String damage) throws IOException {
        Storage.Journal journal = open();
        List<Storage.JournalRecord> read = read(journal);
        for (int i = 0; i < read.size(); i++) {
            assertThat(read.get(i)).as(damage).isEqualTo(journalRecord("flags", 1, i));
        }
        journal.append(journalRecord("flags", 1, 1_000), true).block(LIMIT);
        journal.close().block(LIMIT);
        try (Stream<Path> files = Files.list(directory)) {
            List<Path> aside =
                    files.filter(other -> other.toString().contains("damaged")).toList();
            assertThat(read.size() == 200 || !aside.isEmpty() || damage.contains("cut"))
                    .as(damage)
                    .isTrue();
            for (Path old : aside) {
                Files.delete(old);
            }
        }
    }

    @Test
    void truncatedFileYieldsPrefixOfRecords() throws IOException {
        byte[] whole = writeSome();
        for (int size = 0; size < whole.length; size += 4_096) {
            Files.write(file(), whole);
            try (RandomAccessFile cut = new RandomAccessFile(file().toFile(), "rw")) {
                cut.setLength(size);
            }
            assertReturnsPrefix("cut to " + size + " of " + whole.length);
        }
    }

    @Test
    @Tag("slow")
    void flippedBitNeverYieldsCorruptRecord() throws IOException {
        byte[] whole = writeSome();
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < FLIPS; i++) {
            int index = random.nextInt(whole.length);
            byte[] damaged = whole.clone();
            damaged[index] ^= (byte) (1 << random.nextInt(8));
            Files.write(file(), damaged);
            assertReturnsPrefix("a bit of byte " + index);
        }
    }
}
