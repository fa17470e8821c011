package io.fluxgossip.protocol.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.message.Message.State;
import io.fluxgossip.protocol.message.Segment;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reading a journal restores the entries that the replica held at the last append. */
class JournalCursorTest {

    private static final TopicConfig TOPIC = TopicConfig.of("t");
    private static final NodeId A = new NodeId("a", 1);
    private static final NodeId B = new NodeId("b", 1);
    private static final Bytes KEY = Bytes.utf8("k");

    private final Replica replica = Replica.empty(TOPIC, A);
    private final JournalCursor cursor = new JournalCursor("t", replica, now -> now);
    private final List<State> journal = new ArrayList<>();

    private void write(String value, long timestamp) {
        changed(List.of(replica.write(new PendingWrite(KEY, Bytes.utf8(value)), timestamp, 0)));
    }

    private void changed(List<Update> updates) {
        cursor.recordRemovals(updates);
    }

    private void receive(Segment segment) {
        List<Update> updates = new ArrayList<>();
        replica.apply(segment, Long.MAX_VALUE, updates);
        changed(updates);
    }

    private static Entry entryOfB(String key, long timestamp) {
        return new Entry(Bytes.utf8(key), Bytes.utf8("v"), timestamp, B, null, Entry.NONE_SEEN);
    }

    /** Appends pieces to the journal until it is up to date. */
    private void flush() {
        State piece;
        do {
            piece = cursor.next(0);
            journal.add(piece);
            cursor.onPieceStored();
        } while (!piece.last());
    }

    private Replica read() {
        JournalReader reader = new JournalReader(new NodeId("a", 2));
        journal.forEach(piece -> reader.read(piece, 0));
        reader.finish();
        return reader.replica();
    }

    @Test
    void entryOverwrittenBeforeTheFlushIsNotJournaled() {
        write("1", 1);
        write("2", 2);
        flush();
        assertThat(journal).hasSize(1);
        assertThat(journal.get(0).delta().entryCount()).isEqualTo(1);
        assertThat(read().fingerprint().state()).isEqualTo(replica.fingerprint().state());
        assertThat(cursor.next(0).delta().isEmpty()).isTrue();
        assertThat(cursor.storedUpTo(A)).isEqualTo(2);
    }

    @Test
    void keyDeletedAndPurgedBeforeTheFlushIsNotRestored() {
        write("1", 1);
        flush();
        write("2", 2);
        Update deleted = replica.write(new PendingWrite(KEY, null), 3, 0);
        changed(List.of(deleted));
        replica.makeDormant(Objects.requireNonNull(deleted.entry()));
        replica.purgeUpTo(3);
        flush();
        assertThat(read().get(KEY)).isNull();
        assertThat(read().gcWatermark()).isEqualTo(3);
    }

    @Test
    void entryBeyondAGapIsJournaled() {
        receive(new Segment(B, 5, 9, List.of(entryOfB("late", 8))));
        flush();
        receive(new Segment(B, 0, 5, List.of(entryOfB("early", 4))));
        assertThat(read().get(Bytes.utf8("late"))).isNotNull();
        assertThat(read().watermark(B)).isZero();
        flush();
        assertThat(read().get(Bytes.utf8("early"))).isNotNull();
        assertThat(read().watermark(B)).isEqualTo(9);
    }

    @Test
    void watermarkOfRetiredOriginIsJournaled() {
        replica.setMembers(A::equals);
        receive(new Segment(B, 0, 5, List.of(entryOfB("k", 4))));
        write("newer", 10);
        assertThat(replica.histories()).doesNotContainKey(B);
        flush();
        assertThat(read().watermark(B)).isEqualTo(5);

        journal.clear();
        journal.add(cursor.newCursorFromStart().next(0));
        assertThat(read().watermark(B)).as("in a journal that is written again").isEqualTo(5);
    }

    @Test
    void copyHasWhatLayBeyondAGapAndLeavesLaterWritesToTheChanges() {
        receive(new Segment(B, 5, 8, List.of(entryOfB("beyond the gap", 7))));
        flush();
        JournalCursor copy = cursor.newCursorFromStart();
        receive(new Segment(B, 0, 5, List.of(entryOfB("in the gap", 4))));
        receive(new Segment(B, 8, 9, List.of(entryOfB("later", 9))));

        journal.clear();
        journal.add(copy.next(0));

        assertThat(read().get(Bytes.utf8("beyond the gap"))).isNotNull();
        assertThat(read().get(Bytes.utf8("later"))).isNull();
        flush();
        assertThat(read().entryCount()).isEqualTo(3);
        assertThat(read().watermark(B)).isEqualTo(9);
    }

    /** A cell of a counter ends this way when the base has absorbed it. */
    @Test
    void expiredValueLeavesTheJournalWhenPurged() {
        write("1", 1);
        flush();
        changed(List.of(replica.expire(Objects.requireNonNull(replica.get(KEY)))));
        flush();
        assertThat(cursor.hasPendingRemovals()).isFalse();

        replica.makeDormant(Objects.requireNonNull(replica.get(KEY)));
        replica.purgeUpTo(1);

        assertThat(cursor.hasPendingRemovals()).isTrue();
        flush();
        assertThat(read().get(KEY)).isNull();
    }

    /** Receives about 1 MB, which takes several pieces. */
    private void receiveLargeHistory() {
        Bytes value = Bytes.utf8("v".repeat(10_000));
        List<Entry> entries = LongStream.rangeClosed(1, 100)
                .mapToObj(timestamp -> new Entry(Bytes.utf8("k" + timestamp), value, new Version(timestamp, B)))
                .toList();
        receive(new Segment(B, 0, 100, entries));
    }

    @Test
    void journalHasCaughtUpOnlyWhenTheLastPieceOfALargeHistoryIsStored() {
        receiveLargeHistory();
        BooleanSupplier hasCaughtUp = cursor.catchUpCondition();

        journal.add(cursor.next(0));
        cursor.onPieceStored();
        assertThat(hasCaughtUp.getAsBoolean()).isFalse();

        flush();
        assertThat(hasCaughtUp.getAsBoolean()).isTrue();
        assertThat(read().size()).isEqualTo(100);
    }

    @Test
    void historyThatFindsThePieceFullIsInTheNextOne() {
        write("v".repeat(300_000), 1);
        receive(new Segment(B, 0, 1, List.of(entryOfB("b", 1))));
        flush();
        assertThat(read().size()).isEqualTo(2);
    }

    @Test
    void copyForAReopenedTopicHasAllPieces() {
        receiveLargeHistory();
        JournalReader reader = new JournalReader(new NodeId("a", 2));
        cursor.copyTo(reader, 0, 0);
        assertThat(reader.replica().size()).isEqualTo(100);
    }

    @ParameterizedTest
    @ValueSource(strings = {"k", "new key"})
    void repairedWriteInARangeThatIsStoredIsJournaled(String key) {
        write("old", 1);
        receive(new Segment(B, 0, 5, List.of()));
        flush();

        List<Update> updates = new ArrayList<>();
        replica.apply(new Segment(B, 2, 3, List.of(entryOfB(key, 3))), Long.MAX_VALUE, updates);
        updates.forEach(cursor::rewindIfPassed);
        flush();

        assertThat(read().get(Bytes.utf8(key))).isEqualTo(entryOfB(key, 3));
    }

    @Test
    void restoredEntriesCountAsStoredAndAreNotJournaledAgain() {
        receive(new Segment(B, 0, 1, List.of(entryOfB("first", 1))));
        receive(new Segment(B, 4, 5, List.of(entryOfB("after a gap", 5))));

        cursor.markAllStored();

        assertThat(cursor.storedUpTo(B)).isEqualTo(1);
        flush();
        assertThat(read().size()).isZero();
    }

    @Test
    void manyKeysThatAreDeletedAndPurgedBeforeTheFlushAreNotRestored() {
        receiveLargeHistory();
        flush();
        for (int key = 1; key <= 100; key++) {
            Update deleted = replica.write(new PendingWrite(Bytes.utf8("k" + key), null), 100L + key, 0);
            changed(List.of(deleted));
            replica.makeDormant(Objects.requireNonNull(deleted.entry()));
        }
        replica.purgeUpTo(200);
        flush();
        assertThat(read().size()).isZero();
    }

    @Test
    void discardedJournalLeavesNoWatermarkSoThatPeersSendAllAgain() {
        write("1", 1);
        receive(new Segment(B, 0, 5, List.of()));
        flush();
        JournalReader reader = new JournalReader(new NodeId("a", 2));
        journal.forEach(piece -> reader.read(piece, 0));

        reader.discardAll();

        assertThat(reader.replica().entryCount()).isZero();
        assertThat(reader.replica().watermark(A)).isZero();
        assertThat(reader.replica().watermark(B)).isZero();
    }
}
