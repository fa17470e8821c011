package io.fluxgossip.protocol.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.message.DormantTombstone;
import io.fluxgossip.protocol.message.Segment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A replica can compute the state checksum of a peer that has not yet received the latest writes. */
class ExpectedPeerStateTest {

    private static final int SEEDS = 50;
    private static final int WRITES = 200;
    private static final int KEYS = 12;
    private static final NodeId X = new NodeId("x", 1);
    private static final NodeId Y = new NodeId("y", 1);
    private static final List<NodeId> WRITERS = List.of(X, Y, new NodeId("y", 2));

    private final Replica ours = Replica.empty(TopicConfig.of("t"), new NodeId("ours", 1));
    private final Replica theirs = Replica.empty(TopicConfig.of("t"), new NodeId("theirs", 1));

    private static Entry write(NodeId writer, long timestamp, String key) {
        return new Entry(Bytes.utf8(key), Bytes.EMPTY, new Version(timestamp, writer));
    }

    /** Applies the entry as the next write of its origin. */
    private static void receive(Replica replica, Entry entry) {
        NodeId writer = entry.origin();
        Segment segment = new Segment(writer, replica.watermark(writer), entry.timestamp(), List.of(entry));
        replica.apply(segment, Long.MAX_VALUE, new ArrayList<>());
    }

    /** Applies the entry as the next write of its origin, in the form of a dormant tombstone. */
    private static void receiveDormantTombstone(Replica replica, Entry entry) {
        NodeId writer = entry.origin();
        List<DormantTombstone> deleted =
                List.of(new DormantTombstone(entry.key().longHash(), entry.timestamp()));
        Segment segment = new Segment(writer, replica.watermark(writer), entry.timestamp(), List.of(), deleted, 0);
        replica.apply(segment, Long.MAX_VALUE, new ArrayList<>());
    }

    /** Returns random writes and deletes of a few keys, one for each timestamp from 1. */
    private static List<Entry> randomWrites(SplittableRandom random) {
        return LongStream.rangeClosed(1, WRITES)
                .mapToObj(timestamp -> new Entry(
                        Bytes.utf8("key " + random.nextInt(KEYS)),
                        random.nextInt(4) == 0 ? null : Bytes.EMPTY,
                        new Version(timestamp, WRITERS.get(random.nextInt(WRITERS.size())))))
                .toList();
    }

    private long expected(Replica peer) {
        OptionalLong sum = ours.expectedPeerState().expectedSum(peer.digest());
        assertThat(sum).isPresent();
        return sum.getAsLong();
    }

    @Test
    void expectedChecksumMatchesAPeerThatStoppedAtAnyWrite() {
        for (long seed : TestSeeds.from(0, SEEDS)) {
            SplittableRandom random = new SplittableRandom(seed);
            Replica all = Replica.empty(TopicConfig.of("t"), new NodeId("all", 1));
            Replica stopped = Replica.empty(TopicConfig.of("t"), new NodeId("stopped", 1));
            int received = random.nextInt(WRITES);
            for (Entry entry : randomWrites(random)) {
                if (entry.timestamp() <= received) {
                    receive(stopped, entry);
                }
                if (entry.isTombstone() && random.nextBoolean()) {
                    receiveDormantTombstone(all, entry);
                } else {
                    receive(all, entry);
                }
                if (all.holds(entry) && entry.isTombstone() && random.nextBoolean()) {
                    all.makeDormant(entry);
                }
            }
            assertThat(all.expectedPeerState().expectedSum(stopped.digest()))
                    .as("seed %d, %d writes heard", seed, received)
                    .hasValue(stopped.fingerprint().state());
        }
    }

    /** A cycle among superseded writes must not make the computation loop forever. */
    @Test
    @Timeout(20)
    void checksumTerminatesWhenRestampedWriteIsSupersededByItsOriginal() {
        NodeId self = ours.writer();
        receive(ours, write(X, 1, "k"));
        ours.write(new PendingWrite(Bytes.utf8("k"), Bytes.EMPTY), 100, 0);
        ours.beginHistory(true, 50, 70, 0);
        ours.apply(new Segment(self, 99, 100, List.of(write(self, 100, "k"))), Long.MAX_VALUE, new ArrayList<>());
        receive(theirs, write(X, 1, "k"));
        assertThat(ours.expectedPeerState().expectedSum(theirs.digest())).isPresent();
    }

    /** The constant difference distinguishes a lost entry from entries in flight. */
    @Test
    void entryLostAtPeerGivesAConstantDifferenceDuringWrites() {
        Entry lost = write(X, 1, "lost");
        receive(ours, lost);
        receive(theirs, lost);
        drop(theirs, lost);
        Set<Long> differences = new TreeSet<>();
        for (long timestamp = 2; timestamp < WRITES; timestamp++) {
            receive(ours, write(X, timestamp, "key " + timestamp % KEYS));
            if (timestamp > KEYS + 1) {
                receive(theirs, write(X, timestamp - KEYS, "key " + (timestamp - KEYS) % KEYS));
            }
            differences.add(theirs.fingerprint().state() - expected(theirs));
        }
        assertThat(differences).hasSize(1).doesNotContain(0L);
    }

    @Test
    void noChecksumIsExpectedOfAPeerThatLagsTooFar() {
        int max = SupersededLog.MAX_VERSIONS / 2;
        LongStream.rangeClosed(1, max).forEach(timestamp -> receive(ours, write(X, timestamp, "key " + timestamp)));
        assertThat(ours.expectedPeerState().expectedSum(Digest.EMPTY)).hasValue(0);
        receive(ours, write(Y, 1, "one more"));
        assertThat(ours.expectedPeerState().expectedSum(Digest.EMPTY)).isEmpty();
        assertThat(ours.expectedPeerState().expectedSum(Digest.of(Y, 1))).isPresent();
    }

    @Test
    void digestIsCoveredOnlyUpToGapFreeWatermarks() {
        receive(ours, write(X, 5, "k"));
        ours.apply(new Segment(Y, 3, 4, List.of(write(Y, 4, "beyond a gap"))), Long.MAX_VALUE, new ArrayList<>());
        assertThat(ours.expectedPeerState().covers(Digest.EMPTY)).isTrue();
        assertThat(ours.expectedPeerState().covers(Digest.of(X, 5))).isTrue();
        assertThat(ours.expectedPeerState().covers(Digest.of(X, 6))).isFalse();
        assertThat(ours.expectedPeerState().covers(Digest.of(Y, 4))).isFalse();
    }

    @Test
    void stateAtATimestampIsTheLastWriteToEachKeyUpToThen() {
        for (long seed : TestSeeds.from(0, SEEDS)) {
            SplittableRandom random = new SplittableRandom(seed);
            Replica all = Replica.empty(TopicConfig.of("t"), new NodeId("all", 1));
            long moment = random.nextInt(WRITES);
            Map<Bytes, Version> then = new TreeMap<>();
            for (Entry entry : randomWrites(random)) {
                receive(all, entry);
                if (entry.timestamp() <= moment) {
                    then.put(entry.key(), entry.version());
                }
            }
            assertThat(stateUpTo(moment, all))
                    .as("seed %d, up to %d", seed, moment)
                    .containsExactlyInAnyOrderElementsOf(then.values());
        }
    }

    /** Applies a peer's report that the entry was deleted. */
    private static void drop(Replica replica, Entry entry) {
        DormantTombstone write = new DormantTombstone(entry.key().longHash(), entry.timestamp());
        replica.apply(Segment.end(entry.origin(), write, entry.timestamp()), Long.MAX_VALUE, new ArrayList<>());
    }

    private static List<Version> stateUpTo(long timestamp, Replica replica) {
        List<Version> state = new ArrayList<>();
        StateSnapshot snapshot = replica.expectedPeerState().asOf(timestamp);
        snapshot.cursor().read(Integer.MAX_VALUE, origin -> held -> state.add(new Version(held, origin)));
        snapshot.close();
        return state;
    }

    /** The write that superseded it was dropped. */
    @Test
    void supersededEntryThatIsRestoredIsSummedOnce() {
        Entry first = write(X, 1, "k");
        Entry later = write(Y, 2, "k");
        receive(theirs, first);
        receive(ours, first);
        receive(ours, later);
        drop(ours, later);
        ours.apply(new Segment(X, 0, 1, List.of(first)), Long.MAX_VALUE, new ArrayList<>());
        assertThat(expected(theirs)).isEqualTo(theirs.fingerprint().state());
        assertThat(stateUpTo(1, ours)).containsExactly(first.version());
    }

    @Test
    void sharedPrefixEndsBeforeTheFirstWriteThePeerLacks() {
        receive(ours, write(X, 2, "k"));
        receive(theirs, write(X, 2, "k"));
        assertThat(ours.expectedPeerState().sharedUpTo(theirs.digest())).isEqualTo(Long.MAX_VALUE);
        receive(ours, write(Y, 7, "l"));
        receive(ours, write(Y, 8, "m"));
        assertThat(ours.expectedPeerState().sharedUpTo(theirs.digest())).isEqualTo(6);
    }

    @Test
    void sharedPrefixEndsBeforeAMissingWriteEvenIfItIsSuperseded() {
        receive(ours, write(Y, 7, "k"));
        receive(ours, write(X, 9, "k"));
        assertThat(ours.expectedPeerState().sharedUpTo(Digest.EMPTY)).isEqualTo(6);
    }

    /** The second write, which the peer lacks, has superseded the first, and so has the third. */
    @Test
    void peerThatLacksAnIntermediateWriteIsExpectedToHoldOnlyTheLast() {
        receive(ours, write(X, 1, "k"));
        receive(ours, write(Y, 2, "k"));
        receive(ours, write(X, 3, "k"));
        receive(theirs, write(X, 1, "k"));
        receive(theirs, write(X, 3, "k"));
        assertThat(expected(theirs)).isEqualTo(theirs.fingerprint().state());
    }
}
