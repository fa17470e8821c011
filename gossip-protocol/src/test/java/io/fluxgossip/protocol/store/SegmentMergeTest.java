package io.fluxgossip.protocol.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Fingerprint;
import io.fluxgossip.model.Limits;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.internal.Hashing;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.context.Role;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.message.Budget;
import io.fluxgossip.protocol.message.DormantTombstone;
import io.fluxgossip.protocol.message.Dropped;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.store.MergeResult.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A replica that has purged tombstones recognizes deleted writes when it receives them again. */
class SegmentMergeTest {

    private static final NodeId SELF = new NodeId("self", 1);
    private static final NodeId X = new NodeId("x", 1);
    private static final NodeId Y = new NodeId("y", 1);
    private static final Bytes KEY = Bytes.utf8("k");

    /** The timestamp up to which tombstones are purged. */
    private static final long PURGED_UP_TO = 7;

    private final Replica replica = Replica.empty(TopicConfig.of("t"), SELF);

    private boolean originsArePresent = true;

    @BeforeEach
    void setUpMembers() {
        replica.setMembers(_ -> originsArePresent);
    }

    private MergeResult receive(Segment segment) {
        return replica.apply(segment, Long.MAX_VALUE, new ArrayList<>());
    }

    /**
     * Makes all writes of x up to 9 known, none of them current, and any key possibly deleted up to the GC watermark.
     */
    private void purge() {

        receive(new Segment(X, 0, 9, List.of(), List.of(), PURGED_UP_TO));
    }

    private static Entry write(long timestamp, @Nullable Bytes value) {
        return new Entry(KEY, value, new Version(timestamp, X));
    }

    private MergeResult receiveWriteAt(long timestamp) {
        return receive(new Segment(X, timestamp - 1, timestamp, List.of(write(timestamp, Bytes.EMPTY))));
    }

    private static DormantTombstone hashed(long timestamp) {
        return new DormantTombstone(KEY.longHash(), timestamp);
    }

    // Values

    /** Returns a replica whose entry size limit refuses every non-empty value. */
    private Replica small() {
        Replica small = Replica.empty(TopicConfig.of("t").withLimits(Limits.DEFAULT.withMaxEntryBytes(1)), SELF);
        small.setMembers(_ -> originsArePresent);
        return small;
    }

    /** Otherwise the write could be fetched when there is room, after the tombstone has been purged. */
    @Test
    void refusedWriteIsSupersededByALaterTombstone() {
        Replica small = small();
        small.apply(new Segment(X, 0, 5, List.of(write(5, Bytes.utf8("large")))), Long.MAX_VALUE, new ArrayList<>());
        assertThat(small.watermark(X)).isEqualTo(4);
        assertThat(small.hasRefusedWrites()).isTrue();
        Entry delete = new Entry(KEY, null, new Version(6, Y));
        small.apply(new Segment(Y, 0, 6, List.of(delete)), Long.MAX_VALUE, new ArrayList<>());
        assertThat(small.watermark(X)).isEqualTo(5);
        assertThat(small.hasRefusedWrites()).isFalse();
    }

    @Test
    void aRefusedWriteIsSupersededByADormantTombstone() {
        Replica small = small();
        small.apply(new Segment(X, 0, 5, List.of(write(5, Bytes.utf8("large")))), Long.MAX_VALUE, new ArrayList<>());
        small.apply(new Segment(Y, 0, 6, List.of(), List.of(hashed(6)), 0), Long.MAX_VALUE, new ArrayList<>());
        assertThat(small.watermark(X)).isEqualTo(5);
        assertThat(small.hasRefusedWrites()).isFalse();
    }

    /** The history of the departed origin stays listed while the segment is merged. */
    @Test
    void refusedWriteIsSupersededByALaterRefusedWrite() {
        originsArePresent = false;
        Replica small = small();
        List<Entry> large = List.of(write(5, Bytes.utf8("large")), write(6, Bytes.utf8("larger")));
        small.apply(new Segment(X, 0, 5, large.subList(0, 1)), Long.MAX_VALUE, new ArrayList<>());
        small.apply(new Segment(X, 5, 6, large.subList(1, 2)), Long.MAX_VALUE, new ArrayList<>());
        assertThat(small.watermark(X)).isEqualTo(5);
        assertThat(small.fingerprint().digest()).isEqualTo(Fingerprint.shareOf(Hashing.hash(X), 5));
    }

    /** Otherwise a node that holds the older write would drop it, and lack both until the later one arrives. */
    @Test
    void writeOlderThanARefusedWriteIsNotReportedAsDeleted() {
        Replica small = small();
        small.apply(new Segment(X, 0, 5, List.of(write(5, Bytes.utf8("large")))), Long.MAX_VALUE, new ArrayList<>());
        small.apply(new Segment(Y, 0, 9, List.of(), List.of(), PURGED_UP_TO), Long.MAX_VALUE, new ArrayList<>());
        small.apply(new Segment(X, 5, 8, List.of(write(8, Bytes.utf8("larger")))), Long.MAX_VALUE, new ArrayList<>());
        MergeResult again = small.apply(
                new Segment(X, 4, 5, List.of(write(5, Bytes.utf8("large")))), Long.MAX_VALUE, new ArrayList<>());
        assertThat(again.purgedWrites()).isEmpty();
        assertThat(again.refusal()).isEqualTo(Refusal.NONE);
    }

    /** The entry itself did not fit into a message to this node. */
    @Test
    void omittedEntryIsKnownButNotHeld() {
        Segment segment =
                new Segment(X, 0, 9, List.of(write(9, Bytes.EMPTY)), List.of(), 0, List.of(4L), Dropped.NOTHING, 0, 0);
        assertThat(receive(segment).refusal()).isEqualTo(Refusal.ENTRY_TOO_LARGE);
        assertThat(replica.watermark(X)).isEqualTo(3);
        assertThat(replica.knownUpTo(X)).isEqualTo(9);
        assertThat(replica.size()).isOne();
    }

    @Test
    void knownUnheldWriteUpToTheGcWatermarkIsReportedAsDeleted() {
        purge();
        assertThat(receiveWriteAt(PURGED_UP_TO).purgedWrites()).containsExactly(hashed(PURGED_UP_TO));
        assertThat(replica.size()).isZero();
    }

    /** A node that missed both the write and its delete has brought back an older value that was never known here. */
    @Test
    void valueOlderThanADeletedWriteIsDropped() {
        purge();
        receive(new Segment(Y, 0, 3, List.of(new Entry(KEY, Bytes.EMPTY, new Version(3, Y)))));
        assertThat(replica.size()).isOne();
        Entry held = replica.get(KEY);
        List<Update> updates = new ArrayList<>();
        Segment again = new Segment(X, 4, 5, List.of(write(5, Bytes.EMPTY)));
        assertThat(replica.apply(again, Long.MAX_VALUE, updates).purgedWrites()).containsExactly(hashed(5));
        assertThat(replica.size()).isZero();
        assertThat(updates).containsExactly(Update.dropped(Objects.requireNonNull(held)));
    }

    @Test
    void segmentIsStillAppliedAfterItEmptiesItsOwnHistory() {
        originsArePresent = false;

        receive(new Segment(X, 0, 3, List.of(write(3, Bytes.EMPTY))));
        receive(new Segment(X, 3, 9, List.of(), List.of(), PURGED_UP_TO));
        Entry later = new Entry(Bytes.utf8("later"), Bytes.EMPTY, new Version(10, X));
        receive(new Segment(X, 4, 10, List.of(write(5, Bytes.EMPTY), later)));
        assertThat(replica.size()).isOne();
        assertThat(replica.containsVersion(later.version())).isTrue();
    }

    @Test
    void knownUnheldWriteOfAnUnprovenRangeIsRestored() {
        purge();
        replica.unprovenRanges().add(X, 4, 5);

        assertThat(receiveWriteAt(5).purgedWrites()).isEmpty();
        assertThat(replica.size()).isOne();
    }

    @Test
    void rememberedDeleteCountsInAnUnprovenRange() {
        receive(new Segment(X, 0, 9, List.of(), List.of(hashed(PURGED_UP_TO)), 0));
        replica.unprovenRanges().add(X, 0, 9);
        replica.purgeUpTo(PURGED_UP_TO);

        assertThat(receiveWriteAt(5).purgedWrites()).containsExactly(hashed(5));
    }

    @Test
    void knownUnheldWriteAboveTheGcWatermarkIsRestored() {
        purge();
        assertThat(receiveWriteAt(PURGED_UP_TO + 1).purgedWrites()).isEmpty();
        assertThat(replica.size()).isOne();
    }

    @Test
    void unknownWriteBelowTheGcWatermarkIsApplied() {

        receive(new Segment(Y, 0, 9, List.of(), List.of(), PURGED_UP_TO));
        assertThat(receiveWriteAt(5).purgedWrites()).isEmpty();
        assertThat(replica.size()).isOne();
    }

    @Test
    void observerRestoresEachKnownUnheldWrite() {
        purge();
        replica.setRole(Role.OBSERVER);

        assertThat(receiveWriteAt(5).purgedWrites()).isEmpty();
        assertThat(replica.size()).isOne();
    }

    @Test
    void expiringValueIsDroppedByAPeersDeletionReport() {
        Entry leased = new Entry(KEY, Bytes.EMPTY, new Version(5, X), 1_000);
        receive(new Segment(X, 0, 5, List.of(leased)));
        receive(Segment.end(X, hashed(5), PURGED_UP_TO));
        assertThat(replica.size()).isZero();
    }

    @Test
    void segmentTooFarAheadIsAppliedOnlyUpToTheLatestAllowedTimestamp() {
        receive(new Segment(Y, 0, 3, List.of(new Entry(KEY, Bytes.EMPTY, new Version(3, Y)))));
        Entry fine = new Entry(Bytes.utf8("fine"), Bytes.EMPTY, new Version(50, X));
        Entry early = new Entry(Bytes.utf8("early"), Bytes.EMPTY, new Version(51, X));
        Segment segment = new Segment(
                X, 0, 60, List.of(fine, early), List.of(hashed(55)), 0, List.of(56L), Dropped.NOTHING, 0, 0);
        MergeResult outcome = replica.apply(segment, 50, new ArrayList<>());
        assertThat(outcome).isEqualTo(new MergeResult(0, 50, 1, 0, Refusal.CLOCK_AHEAD, false, List.of()));
        assertThat(replica.size()).isEqualTo(2);
        assertThat(replica.hasRefusedWrites()).isFalse();
    }

    @Test
    void segmentEndingAtTheLatestAllowedTimestampIsAccepted() {
        Segment segment = new Segment(X, 0, 50, List.of(write(50, Bytes.EMPTY)), List.of(), 0);
        assertThat(replica.apply(segment, 50, new ArrayList<>()).refusal()).isEqualTo(Refusal.NONE);
        assertThat(replica.watermark(X)).isEqualTo(50);
    }

    // Deletes

    @Test
    void valueOlderThanADormantTombstoneIsNotApplied() {
        receive(new Segment(Y, 0, 6, List.of(), List.of(hashed(6)), 0));
        receiveWriteAt(5);
        assertThat(replica.size()).isZero();
    }

    @Test
    void purgedTombstoneIsNotStoredAgainAndIsReportedToTheSender() {
        purge();
        Segment withKey = new Segment(X, 4, 5, List.of(write(5, null)));
        Segment withoutKey = new Segment(X, 4, 5, List.of(), List.of(hashed(5)), 0);
        assertThat(receive(withKey).purgedWrites()).containsExactly(hashed(5));
        assertThat(receive(withoutKey).purgedWrites()).containsExactly(hashed(5));
        assertThat(replica.tombstones()).isZero();
    }

    @Test
    void purgedTombstoneStillDeletesAnOlderHeldValue() {
        receive(new Segment(Y, 0, 3, List.of(new Entry(KEY, Bytes.EMPTY, new Version(3, Y)))));
        purge();
        receive(new Segment(X, 4, 5, List.of(), List.of(hashed(5)), 0));
        assertThat(replica.size()).isZero();
    }

    @Test
    void tombstoneBelowTheGcWatermarkIsPurgedInsteadOfBecomingDormant() {
        Entry tombstone = write(5, null);
        receive(new Segment(X, 0, 5, List.of(tombstone)));
        receive(new Segment(Y, 0, 9, List.of(), List.of(), PURGED_UP_TO));
        replica.makeDormant(tombstone);
        assertThat(replica.tombstones()).isZero();
    }

    @Test
    void segmentOverPurgedTombstonesCarriesTheGcWatermark() {
        purge();
        Replica next = Replica.empty(TopicConfig.of("t"), Y);
        replica.deltaBuilder()
                .writesAfter(replica.originsAhead(next.digest()), new Budget(1_000))
                .delta()
                .segments()
                .forEach(segment -> next.apply(segment, Long.MAX_VALUE, new ArrayList<>()));
        assertThat(next.gcWatermark()).isEqualTo(PURGED_UP_TO);
    }

    // Writes of this node

    private void writeHere() {
        replica.write(new PendingWrite(KEY, Bytes.EMPTY), 5, 0);
    }

    @Test
    void writerDropsItsOwnWriteOnAPeersDeletionReport() {
        writeHere();
        receive(Segment.end(SELF, hashed(5), PURGED_UP_TO));
        assertThat(replica.size()).isZero();
        assertThat(replica.gcWatermark()).isEqualTo(PURGED_UP_TO);
    }

    @Test
    void writerReportsItsOwnWriteAsDeletedOnceTheTombstoneIsPurged() {
        writeHere();
        Segment own = new Segment(SELF, 0, 5, List.of(new Entry(KEY, Bytes.EMPTY, new Version(5, SELF))));
        assertThat(receive(own)).as("it counts").isEqualTo(new MergeResult(5, 5, 0, 1, Refusal.NONE, false, List.of()));
        receive(new Segment(Y, 0, 6, List.of(), List.of(hashed(6)), 0));
        assertThat(receive(own).purgedWrites()).as("the delete is on its way").isEmpty();
        receive(new Segment(X, 0, 9, List.of(), List.of(), PURGED_UP_TO));
        assertThat(receive(own).purgedWrites()).containsExactly(hashed(5));
    }

    /** The write was deleted and purged here. Then an older value arrived from a node that had missed both. */
    @Test
    void aValueThatIsOlderThanAPurgedWriteOfThisNodeIsDeleted() {
        writeHere();
        receive(new Segment(Y, 0, 6, List.of(), List.of(hashed(6)), 0));
        receive(new Segment(X, 0, 9, List.of(), List.of(), PURGED_UP_TO));
        replica.setRole(Role.OBSERVER); // A member would recognize the value.
        receiveWriteAt(4);
        assertThat(replica.size()).isOne();
        receive(new Segment(SELF, 0, 5, List.of(new Entry(KEY, Bytes.EMPTY, new Version(5, SELF)))));
        assertThat(replica.size()).isZero();
    }

    @Test
    void forgedWriteInOwnHistoryIsRefusedEvenBelowTheWatermark() {
        writeHere();
        Entry forged = new Entry(Bytes.utf8("forged"), Bytes.EMPTY, new Version(4, SELF));
        assertThat(receive(new Segment(SELF, 0, 5, List.of(forged))).refusal()).isEqualTo(Refusal.OWN_HISTORY);
        assertThat(receive(new Segment(SELF, 0, 6, List.of())).refusal())
                .as("it is further")
                .isEqualTo(Refusal.OWN_HISTORY);
    }
}
