package io.fluxgossip.protocol.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Lease;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.ByteAllowance;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Message.State;
import io.fluxgossip.protocol.message.Message.StateRequest;
import io.fluxgossip.protocol.message.PieceReader;
import io.fluxgossip.protocol.message.Segment;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The pieces of a stream deliver the whole state once, for any piece size and with writes between the pieces. */
class StateReaderTest {

    private static final int SEEDS = 300;
    private static final int NO_LIMIT = Integer.MAX_VALUE;

    private final Replica here = replica("here");
    private final Replica there = replica("there");

    private static Replica replica(String name) {
        return Replica.empty(TopicConfig.of("t"), new NodeId(name, 1));
    }

    private static NodeId origin(int number) {
        return new NodeId("o" + number, 1);
    }

    /** Applies the next write of a random origin. One write in four leaves a gap before it. */
    private static void write(Replica replica, SplittableRandom random, long timestamp) {
        NodeId origin = origin(random.nextInt(6));
        Entry entry = new Entry(
                Bytes.utf8("k" + random.nextInt(200)),
                Bytes.utf8("v".repeat(random.nextInt(30))),
                new Version(timestamp, origin));
        long after = random.nextInt(4) == 0 ? timestamp - 1 : replica.watermark(origin);
        receive(replica, new Segment(origin, after, timestamp, List.of(entry)));
    }

    private static void receive(Replica replica, Segment segment) {
        replica.apply(segment, Long.MAX_VALUE, new ArrayList<>());
    }

    private StateReader reader(Digest beyond, int pieceBytes) {
        return new StateReader("t", here, beyond, null, settings(pieceBytes));
    }

    private void applyAtPeer(Delta delta) {
        delta.segments().forEach(segment -> receive(there, segment));
    }

    @Test
    void piecesAddUpToTheFinalStateDespiteConcurrentWrites() {
        for (long seed : TestSeeds.from(0, SEEDS)) {
            Replica from = replica("from");
            Replica to = replica("to");
            SplittableRandom random = new SplittableRandom(seed);
            long timestamp = 0;
            for (int i = random.nextInt(100); i > 0; i--) {
                write(from, random, ++timestamp);
            }
            StateReader reader = new StateReader("t", from, Digest.EMPTY, null, settings(random.nextInt(1, 2_000)));
            State piece;
            do {
                piece = reader.next(0);
                piece.delta().segments().forEach(segment -> receive(to, segment));
                piece.beyondGaps().segments().forEach(segment -> receive(to, segment));
                if (!piece.last() && random.nextInt(3) == 0) {
                    write(from, random, ++timestamp);
                }
            } while (!piece.last());
            assertThat(to.digest()).as("seed %d", seed).isEqualTo(from.digest());
            assertThat(to.size()).as("seed %d", seed).isLessThanOrEqualTo(from.size());
        }
    }

    @Test
    void smallStateIsReadAsOnePiece() {
        receive(here, segment(origin(1), 0, 5, "k"));
        receive(here, segment(origin(1), 7, 8, "beyond a gap"));
        receive(here, segment(origin(2), 0, 6, "l"));
        State all = reader(Digest.EMPTY, 1_000).next(0);
        assertThat(all.last()).isTrue();
        assertThat(all.delta()).isEqualTo(Delta.of(segment(origin(1), 0, 5, "k"), segment(origin(2), 0, 6, "l")));
        assertThat(all.beyondGaps()).isEqualTo(Delta.of(segment(origin(1), 7, 8, "beyond a gap")));
    }

    private static Segment segment(NodeId origin, long after, long upTo, String key) {
        Entry entry = new Entry(Bytes.utf8(key), Bytes.EMPTY, new Version(upTo, origin));
        return new Segment(origin, after, upTo, List.of(entry));
    }

    @Test
    void entriesCoveredByThePeersDigestAreOmitted() {
        receive(here, segment(origin(1), 0, 5, "k"));
        receive(here, segment(origin(1), 5, 8, "l"));
        State rest = reader(Digest.of(origin(1), 5), 1_000).next(0);
        assertThat(rest.delta()).isEqualTo(Delta.of(segment(origin(1), 5, 8, "l")));
        assertThat(reader(Digest.of(origin(1), 8), 1_000).next(0).delta()).isEqualTo(Delta.EMPTY);
    }

    @Test
    void pieceContainsOneEntryEvenIfItExceedsTheBudget() {
        for (int i = 1; i <= 20; i++) {
            receive(here, segment(origin(i % 3), here.watermark(origin(i % 3)), i, "key " + i));
        }
        StateReader reader = reader(Digest.EMPTY, 1);
        int pieces = 0;
        State piece;
        do {
            piece = reader.next(0);
            assertThat(piece.delta().entryCount()).isLessThanOrEqualTo(1);
            applyAtPeer(piece.delta());
            pieces++;
        } while (!piece.last());
        assertThat(there.fingerprint()).isEqualTo(here.fingerprint());
        assertThat(pieces).isBetween(20, 21);
    }

    @Test
    void unopenedTopicYieldsOneEmptyLastPiece() {
        State nothing = new StateReader("t", null, Digest.EMPTY, null, settings(1)).next(0);
        assertThat(nothing).isEqualTo(new State("t", Delta.EMPTY, Delta.EMPTY, true));
    }

    private static StateReader.Settings settings(int pieceBytes) {
        return new StateReader.Settings(pieceBytes, NO_LIMIT, now -> now, new ByteAllowance(1 << 20), passes -> true);
    }

    private void streamToPeer(PieceReader reader) {
        State piece;
        do {
            piece = (State) reader.next(0);
            applyAtPeer(piece.delta());
            applyAtPeer(piece.beyondGaps());
        } while (!piece.last());
    }

    /** No digest shows these writes, so no exchange would make up for them. */
    @ParameterizedTest
    @ValueSource(ints = {1, 60, 100, 200})
    void writesAfterGapsArriveAlthoughTheyTakeSeveralPieces(int pieceBytes) {
        for (long timestamp : List.of(2L, 4L, 6L, 7L, 8L, 9L)) {
            receive(here, segment(origin(1), timestamp - 1, timestamp, "k" + timestamp));
        }

        streamToPeer(reader(Digest.EMPTY, pieceBytes));

        assertThat(there.size()).isEqualTo(6);
    }

    @Test
    void recentEventsComeFirstFromTheLastOldOneAndAllOthersFollow() {
        List<Entry> events = LongStream.rangeClosed(1, 9)
                .mapToObj(millis -> new Entry(
                        Bytes.utf8("e" + millis),
                        Bytes.EMPTY,
                        millis,
                        origin(1),
                        new Lease(100, 100 + millis),
                        Entry.NONE_SEEN))
                .toList();
        receive(here, new Segment(origin(1), 0, 9, events));
        RecentFirstReader reader = new RecentFirstReader(
                here,
                new StateRequest("t", Digest.EMPTY, /* recentMillis= */ 3),
                /* leaseMillis= */ 10,
                (after, upTo) -> new StateReader("t", here, after, upTo, settings(1)));

        applyAtPeer(reader.next(0).beyondGaps());
        assertThat(there.liveEntries()).extracting(Entry::timestamp).containsExactly(6L);

        streamToPeer(reader);
        assertThat(there.size()).isEqualTo(9);
    }
}
