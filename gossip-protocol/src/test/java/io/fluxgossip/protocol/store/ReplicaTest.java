package io.fluxgossip.protocol.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Fingerprint;
import io.fluxgossip.model.Lease;
import io.fluxgossip.model.Limits;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.WriteConflictException;
import io.fluxgossip.model.WriteRefusedException;
import io.fluxgossip.model.internal.Hashing;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.message.DormantTombstone;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.store.MergeResult.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica keeps its totals and checksums up to date, enforces its limits, and knows which writes peers lack. */
class ReplicaTest {

    private static final int SEEDS = 40;
    private static final int STEPS = 300;
    private static final int KEYS = 20;

    private static final NodeId SELF = new NodeId("self", 1);
    private static final NodeId X = new NodeId("x", 1);
    private static final NodeId Y = new NodeId("y", 1);
    private static final List<NodeId> OTHERS = List.of(X, Y, new NodeId("z", 1));

    /** Returns a replica whose limits apply to received entries exactly. */
    private static Replica replica(Limits limits) {
        return replica(limits, EntryRules.VALUES);
    }

    private static Replica replica(Limits limits, EntryRules rules) {
        return Replica.empty(TopicConfig.of("t").withLimits(limits).withPartial(true), SELF, rules);
    }

    private static MergeResult receive(
            Replica replica, NodeId origin, long timestamp, String key, @Nullable String value) {
        Entry entry =
                new Entry(Bytes.utf8(key), value == null ? null : Bytes.utf8(value), new Version(timestamp, origin));
        return receive(replica, new Segment(origin, replica.knownUpTo(origin), timestamp, List.of(entry)));
    }

    private static MergeResult receive(Replica replica, Segment segment) {
        return replica.apply(segment, Long.MAX_VALUE, new ArrayList<>());
    }

    // Totals and checksums

    /** Applies random operations to a replica, one per step. */
    private static final class RandomOperations {
        private final SplittableRandom random;
        private final Replica replica = replica(Limits.DEFAULT);
        private long timestamp;

        RandomOperations(long seed) {
            random = new SplittableRandom(seed);
        }

        void step() {
            timestamp += 1 + random.nextInt(3);
            Bytes key = Bytes.utf8("key " + random.nextInt(KEYS));
            Bytes value = Bytes.utf8("v".repeat(random.nextInt(9)));
            NodeId origin = OTHERS.get(random.nextInt(OTHERS.size()));
            Entry held = replica.get(key);
            switch (random.nextInt(9)) {
                case 0 -> replica.write(new PendingWrite(key, value), timestamp, 0);
                case 1 -> replica.write(new PendingWrite(key, value, Lease.of(5, true), null), timestamp, 0);
                case 2 -> replica.write(new PendingWrite(key, null), timestamp, 0);
                case 3 ->
                    receive(segment(origin, List.of(new Entry(key, value, new Version(timestamp, origin))), List.of()));
                case 4 -> receive(segment(origin, List.of(), List.of(new DormantTombstone(key.longHash(), timestamp))));
                case 5 -> replica.purgeUpTo(Math.max(0, timestamp - random.nextInt(200)));
                case 6 -> receive(new Segment(origin, timestamp, timestamp, List.of(), List.of(), timestamp / 2));
                default -> touch(held);
            }
        }

        private Segment segment(NodeId origin, List<Entry> entries, List<DormantTombstone> deleted) {
            return new Segment(origin, replica.watermark(origin), timestamp, entries, deleted, 0);
        }

        private void receive(Segment segment) {
            ReplicaTest.receive(replica, segment);
        }

        private void touch(@Nullable Entry held) {
            if (held == null) {
                return;
            }
            if (held.isTombstone()) {
                replica.makeDormant(held);
            } else if (held.isOwned() && random.nextBoolean()) {
                replica.replace(held, held.hidden(held.isShown()));
            } else if (held.expires()) {
                replica.expire(held);
            } else if (!held.origin().equals(SELF)) {
                DormantTombstone over = new DormantTombstone(held.key().longHash(), held.timestamp());
                receive(Segment.end(held.origin(), over, held.timestamp()));
            }
        }
    }

    private static List<Entry> held(Replica replica) {
        List<Entry> held = new ArrayList<>();
        replica.keys().forEachRemaining(key -> held.add(replica.get(key)));
        return held;
    }

    private static void check(Replica replica) {
        List<Entry> held = held(replica);
        assertThat(replica.bytes())
                .isEqualTo(held.stream()
                        .filter(entry -> !entry.isTombstone())
                        .mapToLong(Entry::payloadBytes)
                        .sum());
        assertThat(replica.size())
                .isEqualTo((int) held.stream().filter(Entry::isShown).count());
        assertThat(replica.liveEntries()).hasSize(replica.size());
        long state = 0;
        long digest = 0;
        int dormant = 0;
        for (History history : replica.histories().values()) {
            dormant += history.listDormant().size();
            state += history.hashSumAfter(0);
            digest += history.watermark() == 0
                    ? 0
                    : Fingerprint.shareOf(Hashing.hash(history.origin()), history.watermark());
        }
        assertThat(replica.fingerprint()).isEqualTo(new Fingerprint(digest, state));
        assertThat(replica.dormantCount()).isEqualTo(dormant);
        assertThat(replica.entryCount()).isEqualTo(held.size() + dormant);
        assertThat(replica.tombstones())
                .isEqualTo(
                        dormant + (int) held.stream().filter(Entry::isTombstone).count());
        assertThat(held)
                .allSatisfy(entry -> assertThat(replica.find(entry.version())).isEqualTo(entry));
        assertThat(replica.tombstonesAndExpiring())
                .containsExactlyInAnyOrderElementsOf(held.stream()
                        .filter(entry -> entry.isTombstone() || entry.expires())
                        .toList());
    }

    @Test
    void totalsAndChecksumsMatchHeldEntriesUnderRandomOperations() {
        for (long seed : TestSeeds.from(0, SEEDS)) {
            RandomOperations operations = new RandomOperations(seed);
            for (int step = 0; step < STEPS; step++) {
                operations.step();
                check(operations.replica);
            }
        }
    }

    @Test
    void outcomeReportsNewAndDuplicateWritesAndGaps() {
        Replica replica = replica(Limits.DEFAULT);
        receive(replica, X, 1, "k", "v");
        Entry first = new Entry(Bytes.utf8("k"), Bytes.utf8("v"), new Version(1, X));
        Entry second = new Entry(Bytes.utf8("l"), Bytes.utf8("v"), new Version(2, X));
        DormantTombstone third = new DormantTombstone(Bytes.utf8("k").longHash(), 3);
        Segment segment = new Segment(X, 0, 3, List.of(first, second), List.of(third), 0);
        MergeResult news = receive(replica, segment);
        assertThat(news).isEqualTo(new MergeResult(1, 3, 2, 1, Refusal.NONE, false, List.of()));
        assertThat(news.hasNewData()).isTrue();
        MergeResult again = receive(replica, segment);
        assertThat(again).isEqualTo(new MergeResult(3, 3, 0, 3, Refusal.NONE, false, List.of()));
        assertThat(again.hasNewData()).isFalse();
        MergeResult empty = receive(replica, new Segment(X, 3, 4, List.of()));
        assertThat(empty.hasGap()).isFalse();
        assertThat(empty.hasNewData()).as("so much is known now").isTrue();
        assertThat(replica.hasGap(X)).isFalse();
        assertThat(receive(replica, new Segment(X, 5, 6, List.of())).hasGap()).isTrue();
        assertThat(replica.hasGap(X)).isTrue();
    }

    @Test
    void unknownOriginHasNoEntriesGapOrWatermark() {
        Replica replica = replica(Limits.DEFAULT);
        assertThat(replica.find(new Version(1, X))).isNull();
        assertThat(replica.containsVersion(new Version(1, X))).isFalse();
        assertThat(replica.hasGap(X)).isFalse();
        assertThat(replica.watermark(X)).isZero();
    }

    @Test
    void listenerIsNotifiedOfEachFingerprintChange() {
        Replica replica = replica(Limits.DEFAULT);
        List<Fingerprint> reported = new ArrayList<>();
        replica.setChangeListener(() -> reported.add(replica.fingerprint()));
        receive(replica, X, 1, "k", "v");
        assertThat(reported).last().isEqualTo(replica.fingerprint());
        reported.clear();
        receive(replica, new Segment(X, 1, 2, List.of()));
        assertThat(reported).last().isEqualTo(replica.fingerprint());
    }

    @Test
    void writeRecordsTheTimeSinceThePreviousWriteToItsKey() {
        Replica replica = replica(Limits.DEFAULT);
        PendingWrite write = new PendingWrite(Bytes.utf8("k"), Bytes.EMPTY);
        long second = 1_000L << Version.COUNTER_BITS;
        assertThat(seenMillis(replica, write, second)).isEqualTo(Entry.NONE_SEEN);
        assertThat(seenMillis(replica, write, 3 * second)).isEqualTo(2_000);
        assertThat(seenMillis(replica, write, 3 * second + 1)).isZero();
    }

    @Test
    void dormantTombstoneServesAsThePreviousWriteOfItsKey() {
        Replica replica = replica(Limits.DEFAULT);
        Bytes key = Bytes.utf8("k");
        long second = 1_000L << Version.COUNTER_BITS;
        Entry deleted = Objects.requireNonNull(
                replica.write(new PendingWrite(key, null), second, 0).entry());
        replica.makeDormant(deleted);
        assertThat(seenMillis(replica, new PendingWrite(key, Bytes.EMPTY), 3 * second))
                .isEqualTo(2_000);
    }

    private static int seenMillis(Replica replica, PendingWrite write, long timestamp) {
        return Objects.requireNonNull(replica.write(write, timestamp, 0).entry())
                .seenMillis();
    }

    @Test
    void lastTimestampIncludesRefusedEntriesAndThoseBeyondAGap() {
        Replica replica = replica(Limits.DEFAULT.withMaxEntryBytes(2));
        assertThat(replica.lastTimestamp()).isZero();
        receive(replica, X, 3, "k", "v");
        assertThat(replica.lastTimestamp()).isEqualTo(3);
        Entry beyond = new Entry(Bytes.utf8("l"), Bytes.EMPTY, new Version(8, X));
        receive(replica, new Segment(X, 6, 8, List.of(beyond)));
        assertThat(replica.lastTimestamp()).isEqualTo(8);
        Entry large = new Entry(Bytes.utf8("too large"), Bytes.EMPTY, new Version(11, X));
        receive(replica, new Segment(X, 9, 11, List.of(large)));
        assertThat(replica.lastTimestamp()).isEqualTo(11);
    }

    // Limits

    @Test
    void receivedEntriesAreAcceptedUpToTheLimitAndRefusedAboveIt() {
        Replica replica = replica(Limits.DEFAULT.withMaxEntryBytes(4).withMaxBytes(10));
        assertThat(receive(replica, X, 1, "1", "234").refusal()).isEqualTo(Refusal.NONE);
        assertThat(receive(replica, X, 2, "2", "3456").refusal()).isEqualTo(Refusal.ENTRY_TOO_LARGE);
        assertThat(receive(replica, X, 3, "3", "456").refusal()).isEqualTo(Refusal.NONE);
        assertThat(replica.capacity().hasRoom()).isTrue();
        assertThat(receive(replica, X, 4, "4", "56").refusal()).isEqualTo(Refusal.TOPIC_FULL);
        assertThat(replica.capacity().hasRefusedForRoom()).isTrue();
        assertThat(receive(replica, X, 5, "5", "6").refusal()).isEqualTo(Refusal.NONE);
        assertThat(replica.capacity().hasRoom()).isFalse();
        assertThat(receive(replica, X, 6, "5", "7").refusal())
                .as("no more than before")
                .isEqualTo(Refusal.NONE);
    }

    @Test
    void localWritesAreAcceptedUpToTheLimitAndRefusedAboveIt() {
        Replica replica =
                replica(Limits.DEFAULT.withMaxEntryBytes(4).withMaxBytes(10).withMaxKeys(2));
        assertThatCode(() -> check(replica, "1", "234")).doesNotThrowAnyException();
        assertThatThrownBy(() -> check(replica, "1", "2345")).isInstanceOf(WriteRefusedException.class);
        receive(replica, X, 1, "1", "234");
        receive(replica, X, 2, "2", "345");
        assertThat(replica.capacity().hasRoom()).as("for a key").isFalse();
        assertThatThrownBy(() -> check(replica, "3", "")).isInstanceOf(WriteRefusedException.class);
        assertThatCode(() -> check(replica, "3", null)).as("a delete").doesNotThrowAnyException();
    }

    @Test
    void fullTopicRefusesRewriteOfADeletedKey() {
        Replica replica = replica(Limits.DEFAULT.withMaxKeys(1));
        receive(replica, X, 1, "k", "v");
        receive(replica, X, 2, "k", null);
        receive(replica, X, 3, "l", "v");
        assertThat(receive(replica, X, 4, "k", "v").refusal()).isEqualTo(Refusal.TOPIC_FULL);
        assertThatThrownBy(() -> check(replica, "k", "v")).isInstanceOf(WriteRefusedException.class);
        assertThatCode(() -> replica.checkWrite(PendingWrite.ofCleanup(Bytes.utf8("k"), Bytes.EMPTY, null)))
                .doesNotThrowAnyException();
    }

    private static void check(Replica replica, String key, @Nullable String value) {
        replica.checkWrite(new PendingWrite(Bytes.utf8(key), value == null ? null : Bytes.utf8(value)));
    }

    @Test
    void failedConditionReportsTheHeldVersion() {
        Replica replica = replica(Limits.DEFAULT);
        PendingWrite never = new PendingWrite(Bytes.utf8("k"), Bytes.EMPTY, null, held -> false);
        assertThatThrownBy(() -> replica.checkWrite(never)).isInstanceOf(WriteConflictException.class);
        receive(replica, X, 1, "k", "v");
        assertThatThrownBy(() -> replica.checkWrite(never)).hasMessageContaining(new Version(1, X).toString());
    }

    @Test
    void refusedEntryIsMissingAgainOnceItIsRequested() {
        Replica replica = replica(Limits.DEFAULT.withMaxKeys(1));
        receive(replica, X, 1, "k", "v");
        receive(replica, X, 2, "l", "v");
        receive(replica, X, 3, "k", "w");
        assertThat(replica.hasRefusedWrites()).isTrue();
        assertThat(replica.originsBehind(Digest.of(X, 3))).isEqualTo(Digest.EMPTY);
        replica.capacity().forgetRefused();
        assertThat(replica.capacity().hasRefusedForRoom()).isFalse();
        assertThat(replica.hasRefusedWrites()).isFalse();
        assertThat(replica.originsBehind(Digest.of(X, 3))).isEqualTo(Digest.of(X, 1));
    }

    // Comparison with digests

    @Test
    void aheadAndBehindListTheOriginsThatDifferFromADigest() {
        Replica replica = replica(Limits.DEFAULT);
        receive(replica, X, 5, "k", "v");
        receive(replica, Y, 7, "l", "v");
        receive(replica, new Segment(OTHERS.get(2), 3, 4, List.of()));
        Digest theirs = digest(Map.of(X, 5L, Y, 6L));
        assertThat(replica.originsAhead(theirs)).isEqualTo(Digest.of(Y, 6));
        assertThat(replica.originsBehind(theirs)).isEqualTo(Digest.EMPTY);
        assertThat(replica.originsAhead(Digest.of(X, 9))).isEqualTo(Digest.of(Y, 0));
        assertThat(replica.originsBehind(digest(Map.of(X, 9L, new NodeId("new", 1), 1L))))
                .isEqualTo(digest(Map.of(X, 5L, new NodeId("new", 1), 0L)));
        assertThat(replica.digest()).isEqualTo(digest(Map.of(X, 5L, Y, 7L)));
    }

    private static Digest digest(Map<NodeId, Long> watermarks) {
        return new Digest(new TreeMap<>(watermarks));
    }

    // Writes that have to be fetched again

    @Test
    void rewindRemovesLaterWritesAndLowersTheWatermark() {
        Replica replica = replica(Limits.DEFAULT);
        receive(replica, X, 1, "a", "v");
        receive(replica, X, 2, "b", "v");
        receive(replica, new Segment(X, 2, 3, List.of(), List.of(new DormantTombstone(7, 3)), 0));

        assertThat(replica.rewind(X, 1)).hasSize(1);

        assertThat(replica.watermark(X)).isEqualTo(1);
        assertThat(replica.entryCount()).isEqualTo(1);
        replica.checkConsistency();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rewindRemovesTombstonesOfOtherNodesOnlyInAMergingTopic(boolean isMerging) {
        Replica replica =
                replica(Limits.DEFAULT, isMerging ? EntryRules.ofCells(_ -> false, _ -> false) : EntryRules.VALUES);
        replica.write(new PendingWrite(Bytes.utf8("own"), null), 1, 0);
        receive(replica, Y, 2, "absorbed", null);
        receive(replica, Y, 3, "current", "v");
        receive(replica, X, 4, "absorbing", "v");
        assertThat(replica.isEndedCell(new Version(2, Y))).isEqualTo(isMerging);
        assertThat(replica.isEndedCell(new Version(3, Y))).isFalse();

        replica.rewind(X, 0);

        assertThat(replica.containsVersion(new Version(1, SELF))).isTrue();
        assertThat(replica.containsVersion(new Version(2, Y))).isEqualTo(!isMerging);
        assertThat(replica.containsVersion(new Version(3, Y))).isTrue();
    }

    @Test
    void fullMergingTopicAdmitsOnlyCellsThatReplaceOthersUpToItsLimitForEachWriter() {
        Replica replica = replica(
                Limits.DEFAULT.withMaxKeys(1),
                EntryRules.ofCells(cell -> cell.origin().equals(Y), _ -> false));
        replica.capacity().setPeerCount(1);
        receive(replica, X, 1, "a", "v");

        assertThat(receive(replica, X, 2, "b", "v").refusal()).isEqualTo(Refusal.TOPIC_FULL);
        assertThat(receive(replica, Y, 3, "c", "v").refusal()).isEqualTo(Refusal.NONE);
        assertThat(receive(replica, Y, 4, "d", "v").refusal()).isEqualTo(Refusal.NONE);
        assertThat(receive(replica, Y, 5, "e", "v").refusal()).isEqualTo(Refusal.TOPIC_FULL);
    }

    @Test
    void olderValueIsAcceptedOnceTheRefusalOfALostWriteIsForgotten() {
        Replica replica = replica(Limits.DEFAULT.withMaxKeys(1));
        receive(replica, X, 1, "a", "v");
        receive(replica, X, 5, "b", "lost with its writer");
        assertThat(replica.capacity().areRefusalsStale()).isFalse();
        replica.onMembersChanged(List.of(), List.of(X));
        assertThat(replica.capacity().areRefusalsStale()).isTrue();

        replica.capacity().forgetRefused();
        receive(replica, Y, 2, "a", null);

        assertThat(receive(replica, Y, 3, "b", "older").applied()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"false, 0", "true, 1"})
    void absenceOfAnOldValueCountsAsADeleteUnlessANewerWriteWasRefused(boolean hasRefused, int applied) {
        Replica replica = Replica.empty(TopicConfig.of("t").withLimits(Limits.DEFAULT.withMaxEntryBytes(100)), SELF);
        receive(replica, new Segment(X, 0, 5, List.of(), List.of(), 5));
        if (hasRefused) {
            receive(replica, Y, 6, "k", "v".repeat(200));
            replica.capacity().forgetRefused();
        }

        Entry old = new Entry(Bytes.utf8("k"), Bytes.utf8("v"), new Version(3, X));
        assertThat(receive(replica, new Segment(X, 2, 3, List.of(old))).applied())
                .isEqualTo(applied);
    }
}
