package io.fluxgossip.protocol.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Message.State;
import io.fluxgossip.protocol.message.Segment;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a restart shows of a history with steps that needs several records. */
class JournalStepsTest {

    private static final NodeId WRITER = new NodeId("writer", 1);

    /** A record has room for five such values. */
    private static final Bytes VALUE = Bytes.wrap(new byte[50_000]);

    private final Replica replica = Replica.empty(TopicConfig.of("t"), new NodeId("self", 1));
    private final JournalCursor cursor = new JournalCursor("t", replica, millis -> millis);
    private final List<State> records = new ArrayList<>();

    private static Segment writes(long after, long upTo, long horizon, long lastStep) {
        List<Entry> entries = LongStream.rangeClosed(after + 1, upTo)
                .mapToObj(timestamp -> new Entry(Bytes.utf8("k" + timestamp), VALUE, new Version(timestamp, WRITER)))
                .toList();
        return new Segment(WRITER, after, upTo, entries).withHorizon(horizon).withLastStep(lastStep);
    }

    private void receive(long after, long upTo, long horizon, long lastStep) {
        replica.stage(writes(after, upTo, horizon, lastStep))
                .forEach(whole -> replica.apply(whole, Long.MAX_VALUE, new ArrayList<>()));
    }

    private void storeOneRecord() {
        records.add(cursor.next(0));
        cursor.onPieceStored();
    }

    private void storeAll() {
        do {
            storeOneRecord();
        } while (!records.getLast().last());
    }

    private int keysAfterRestart() {
        JournalReader reader = new JournalReader(new NodeId("self", 2));
        records.forEach(record -> reader.read(record, 0));
        reader.finish();
        return reader.replica().size();
    }

    @Test
    void restartHasAllRowsOfANodeThatLacksLaterSingleWrites() {
        // A node without room for waiting segments merges them at once.
        replica.apply(writes(0, 12, 100, 8), Long.MAX_VALUE, new ArrayList<>());
        assertThat(replica.histories().get(WRITER)).extracting(History::horizon).isEqualTo(100L);

        storeAll();

        assertThat(records).hasSize(3);
        assertThat(keysAfterRestart()).isEqualTo(12);
    }

    @Test
    void restartHasAStoredWriteThatAnUnfinishedCopyLeftOutAsSuperseded() {
        Segment copyWithoutTheSixth =
                new Segment(WRITER, 5, 7, writes(6, 7, 7, 0).entries()).withHorizon(7);
        List<Segment> old = List.of(writes(0, 3, 3, 0));
        List<Segment> copy = List.of(writes(0, 5, 8, 4), copyWithoutTheSixth);
        List<Segment> changes = List.of(writes(3, 6, 8, 4), writes(6, 8, 8, 0));
        Stream.of(old, copy, changes)
                .flatMap(List::stream)
                .forEach(segment ->
                        records.add(new State("t", new Delta(List.of(segment)), new Delta(List.of()), false)));

        assertThat(keysAfterRestart()).isEqualTo(8);
    }

    @Test
    void stepIsNeitherConfirmedNorRestoredBeforeItsLastRecord() {
        receive(0, 8, 8, 8);

        storeOneRecord();
        assertThat(cursor.storedUpTo(WRITER)).isZero();
        assertThat(keysAfterRestart()).isZero();

        storeOneRecord();
        assertThat(cursor.storedUpTo(WRITER)).isEqualTo(8);
        assertThat(keysAfterRestart()).isEqualTo(8);
    }

    @Test
    void singleWritesAfterAStepAreConfirmedAndRestoredRecordByRecord() {
        receive(0, 2, 2, 2);
        storeAll();
        receive(2, 20, 20, 2);

        storeOneRecord();

        assertThat(cursor.storedUpTo(WRITER)).isEqualTo(7);
        assertThat(keysAfterRestart()).isEqualTo(7);
    }

    @Test
    void stepBehindAGapThatWasFilledIsRestoredWithTheRowsThatWereStoredBeforeIt() {
        receive(3, 10, 10, 0);
        storeAll();
        receive(10, 12, 12, 12);
        receive(0, 3, 3, 0);
        assertThat(replica.watermark(WRITER)).isEqualTo(12);

        storeAll();

        assertThat(keysAfterRestart()).isEqualTo(12);
    }
}
