package io.fluxgossip.protocol.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Lease;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.message.Segment;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Writes dated too far ahead for peers to accept are rewritten in a new history, with the same order and spacing. */
class RestampingTest {

    private static final NodeId SELF = new NodeId("n", 1);
    private static final NodeId NEXT = SELF.nextHistory();
    private static final NodeId OTHER = new NodeId("other", 1);

    /** The latest timestamp that peers accept. */
    private static final long LATEST = 50;

    private final Replica replica = Replica.empty(TopicConfig.of("t"), SELF);

    private Entry write(String key, @Nullable Bytes value, long timestamp) {
        PendingWrite write = new PendingWrite(Bytes.utf8(key), value);
        return Objects.requireNonNull(replica.write(write, timestamp, 0).entry());
    }

    private @Nullable Entry held(String key) {
        return replica.get(Bytes.utf8(key));
    }

    @Test
    void onlyWritesBeyondTheLatestTimestampAreRestamped() {
        write("fine", Bytes.EMPTY, 10);
        write("late", Bytes.EMPTY, 100);
        write("later", Bytes.EMPTY, 107);
        replica.beginHistory(false, LATEST, 70, 0);
        assertThat(held("fine")).extracting(Entry::timestamp, Entry::origin).containsExactly(10L, SELF);
        assertThat(held("late")).extracting(Entry::timestamp, Entry::origin).containsExactly(30L, NEXT);
        assertThat(held("later")).extracting(Entry::timestamp, Entry::origin).containsExactly(37L, NEXT);
        assertThat(replica.watermark(SELF)).isEqualTo(10);
        assertThat(replica.watermark(NEXT)).isEqualTo(37);
    }

    @Test
    void writeAtTheLimitIsKeptAndRestampingStartsNoLaterThanTheLimit() {
        write("fine", Bytes.EMPTY, LATEST);
        Entry late = write("late", Bytes.EMPTY, 100);
        write("later", Bytes.EMPTY, 101);
        assertThat(replica.beginHistory(false, LATEST, 10, 0))
                .hasSize(2)
                .first()
                .satisfies(update -> {
                    assertThat(update.previous()).isEqualTo(late);
                    assertThat(update.entry()).isEqualTo(held("late"));
                });
        assertThat(held("fine")).extracting(Entry::origin).isEqualTo(SELF);
        assertThat(held("late")).extracting(Entry::timestamp).isEqualTo(LATEST);
        assertThat(held("later")).extracting(Entry::timestamp).isEqualTo(LATEST + 1);
    }

    /** The local write was dated by a clock that was ahead, and had superseded a later write of another node. */
    @Test
    void entrySupersededByARestampedWriteCanBeAppliedAgain() {
        write("k", Bytes.EMPTY, 100);
        Entry later = new Entry(Bytes.utf8("k"), Bytes.utf8("later"), new Version(40, OTHER));
        Segment segment = new Segment(OTHER, 0, 40, List.of(later));
        replica.apply(segment, LATEST, new ArrayList<>());
        replica.beginHistory(false, LATEST, 70, 0);
        assertThat(replica.watermark(OTHER)).isZero();
        replica.apply(segment, LATEST, new ArrayList<>());
        assertThat(held("k")).isEqualTo(later);
    }

    /** Only the watermark of a retired origin is kept. */
    @Test
    void watermarkOfRetiredOriginIsResetIfLaterThanTheRestampedWrite() {
        NodeId early = new NodeId("early", 1);
        replica.setMembers(JournalReader.NO_MEMBERS);
        replica.apply(new Segment(early, 0, 20, List.of()), LATEST, new ArrayList<>());
        replica.apply(new Segment(OTHER, 0, 40, List.of()), LATEST, new ArrayList<>());
        assertThat(replica.recentlyRetired()).containsExactly(early, OTHER);
        write("late", Bytes.EMPTY, 100);
        replica.beginHistory(false, LATEST, 70, 0);
        assertThat(replica.watermark(OTHER)).isZero();
        assertThat(replica.watermark(early)).isEqualTo(20);
    }

    @Test
    void conflictingHistoryIsRewrittenCompletely() {
        write("k", Bytes.EMPTY, 10);
        replica.beginHistory(true, LATEST, 0, 0);
        assertThat(held("k")).extracting(Entry::timestamp, Entry::origin).containsExactly(10L, NEXT);
    }

    @Test
    void dormantTombstoneIsRestampedToo() {
        replica.makeDormant(write("k", null, 100));
        replica.beginHistory(false, LATEST, 70, 0);
        assertThat(Objects.requireNonNull(replica.histories().get(NEXT)).listDormant())
                .singleElement()
                .matches(tombstone -> tombstone.timestamp() == 30);
        assertThat(replica.histories()).doesNotContainKey(SELF);
    }

    private static long atSecond(long second) {
        return (second * 1_000) << Version.COUNTER_BITS;
    }

    private void receiveFromOther(String key, long timestamp, boolean isOwned) {
        Entry entry = new Entry(Bytes.utf8(key), Bytes.EMPTY, timestamp, OTHER, Lease.of(0, isOwned), Entry.NONE_SEEN);
        replica.apply(
                new Segment(OTHER, replica.watermark(OTHER), timestamp, List.of(entry)),
                Long.MAX_VALUE,
                new ArrayList<>());
    }

    @Test
    void restampedWriteStaysNewerThanTheValueThatItHasReplaced() {
        receiveFromOther("k", atSecond(40), /* isOwned= */ false);
        write("k", Bytes.EMPTY, atSecond(100));

        replica.beginHistory(false, atSecond(50), atSecond(70), 0);

        assertThat(held("k")).extracting(Entry::writtenMillis).isEqualTo(40_001L);
    }

    @Test
    void copyOfAnOwnedValueOfAnotherNodeLosesToTheOwnersCopyAndEndsAfterAMinute() {
        receiveFromOther("owned", atSecond(1_000), /* isOwned= */ true);
        receiveFromOther("plain", atSecond(1_001), /* isOwned= */ false);

        replica.beginHistory(false, atSecond(500), atSecond(700), 5);

        assertThat(held("owned"))
                .extracting(Entry::timestamp, Entry::lease)
                .containsExactly(atSecond(240), new Lease(60_000, 60_005, /* owned= */ true, /* hidden= */ false));
        assertThat(held("plain")).extracting(Entry::timestamp, Entry::expires).containsExactly(atSecond(301), false);
    }

    @Test
    void ofAnAbsentNodeOnlyTheOwnedValuesAreRemoved() {
        receiveFromOther("owned", 100, /* isOwned= */ true);
        receiveFromOther("plain", 101, /* isOwned= */ false);
        replica.setMembers(JournalReader.NO_MEMBERS);

        replica.beginHistory(false, LATEST, 70, 0);

        assertThat(held("owned")).isNull();
        assertThat(held("plain")).isNotNull();
    }

    @Test
    void membersAreAskedForTheNewVersionOfARestampedWrite() {
        Version kept = write("fine", Bytes.EMPTY, 10).version();
        write("fine", Bytes.EMPTY, 11);
        Version moved = write("late", Bytes.EMPTY, 100).version();

        replica.beginHistory(false, LATEST, 70, 0);

        assertThat(replica.heldWrites().afterRestamping(moved)).isEqualTo(new Version(30, NEXT));
        assertThat(replica.heldWrites().afterRestamping(kept)).isEqualTo(kept);
    }
}
