package io.fluxgossip.mvstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Message.State;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.storage.Storage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Rare results of a power failure during the first commit after a restart. Only that commit may be lost. */
@DisabledOnOs(OS.WINDOWS)
class TornWriteTest {

    private static final NodeId NODE = new NodeId("n1", 1);

    /** {@link Integer#MAX_VALUE} as MVStore writes a length. */
    private static final byte[] LARGEST_LENGTH = {-1, -1, -1, -1, 7};

    private final Path file;
    private byte[] closed = {};
    private byte[] torn = {};

    /** The position of the interrupted record in {@link #torn}. */
    private int recordPosition;

    TornWriteTest(@TempDir Path directory) {
        file = directory.resolve("n1.mv");
    }

    private static Storage.JournalRecord journalRecord(int number) {
        Entry entry = new Entry(Bytes.utf8("k" + number), Bytes.utf8("v".repeat(2_000)), number, NODE, null, 7);
        Segment segment = new Segment(NODE, number - 1, number, List.of(entry), List.of(), 0);
        return new Storage.JournalRecord(1, number, new State("t", Delta.of(segment), Delta.EMPTY, true));
    }

    private JournalFile open() {
        return JournalOpening.forTool(file, "shop", "n1");
    }

    @BeforeEach
    void writeBeforeAndAfterARestart() throws IOException {
        try (JournalFile journal = open()) {
            journal.append(journalRecord(1), /* forced= */ true);
        }
        closed = Files.readAllBytes(file);
        try (JournalFile journal = open()) {
            journal.append(journalRecord(2), /* forced= */ true);
            torn = Files.readAllBytes(file);
        }
        recordPosition = new String(torn, StandardCharsets.ISO_8859_1)
                .indexOf(new String(RecordFormat.write(journalRecord(2)), StandardCharsets.ISO_8859_1));
    }

    private void assertOnlyTheLastCommitIsLost() throws IOException {
        Files.write(file, torn);
        try (JournalFile journal = open()) {
            assertThat(journal.records()).extracting(Storage.Entry::record).containsExactly(journalRecord(1));
        }
        assertThat(file.resolveSibling(".").toFile().list()).containsExactly("n1.mv");
    }

    @Test
    void headerWithOneOldCopyDoesNotCountAsClosed() throws IOException {
        System.arraycopy(closed, 0, torn, 0, ChunkHeaders.BLOCK_BYTES);
        torn[recordPosition + 100] = 0;

        assertOnlyTheLastCommitIsLost();
    }

    @Test
    void arbitraryLengthOfARecordDoesNotExhaustTheHeap() throws IOException {
        System.arraycopy(LARGEST_LENGTH, 0, torn, recordPosition - 2, LARGEST_LENGTH.length);

        assertOnlyTheLastCommitIsLost();
    }

    @Test
    void arbitraryLengthInTheListOfChunksDoesNotPreventTheStart() throws IOException {
        int key = new String(torn, StandardCharsets.ISO_8859_1).indexOf("chunk.", recordPosition);
        System.arraycopy(LARGEST_LENGTH, 0, torn, key - 1, LARGEST_LENGTH.length);

        assertOnlyTheLastCommitIsLost();
    }
}
