package io.fluxgossip.protocol.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Lease;
import io.fluxgossip.model.Limits;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.message.Budget;
import io.fluxgossip.protocol.message.Dropped;
import io.fluxgossip.protocol.message.HashedWrite;
import io.fluxgossip.protocol.message.Segment;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An owned value that was dropped for lack of room is marked until it is back, so that it never counts as deleted. */
class DroppedValueMarksTest {

    private static final NodeId OWNER = new NodeId("owner", 1);
    private static final Entry FIRST = owned("a", 2);
    private static final Entry SECOND = owned("b", 4);

    private final Replica replica = withRoomFor(2);

    private static Replica withRoomFor(int keys) {
        return Replica.empty(TopicConfig.of("t").withLimits(Limits.DEFAULT.withMaxKeys(keys)), new NodeId("self", 1));
    }

    private static Entry owned(String key, long timestamp) {
        return new Entry(Bytes.utf8(key), Bytes.utf8("v"), timestamp, OWNER, Lease.of(0, true), Entry.NONE_SEEN);
    }

    private static MergeResult receive(Replica receiver, Segment segment) {
        return receiver.apply(segment, Long.MAX_VALUE, new ArrayList<>());
    }

    private static Segment both() {
        return new Segment(OWNER, 0, 4, List.of(FIRST, SECOND));
    }

    private static boolean confirms(Replica holder, Entry value) {
        return holder.heldWrites().holds(new HashedWrite(value.key().longHash(), value.version(), /* ended= */ false));
    }

    private static History historyAt(Replica holder) {
        return Objects.requireNonNull(holder.historyForSending(OWNER));
    }

    private Segment segment(long after, long upTo) {
        return Objects.requireNonNull(historyAt(replica).readSegment(after, upTo, new Budget(1_000)));
    }

    private void drop(Entry value, boolean isDormant) {
        Entry tombstone = Objects.requireNonNull(replica.drop(value).entry());
        if (isDormant) {
            replica.makeDormant(tombstone);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void droppedValueIsNotConfirmedUntilItIsReceivedAgain(boolean isDormant) {
        receive(replica, both());
        drop(FIRST, isDormant);
        assertThat(confirms(replica, FIRST)).isFalse();
        assertThat(confirms(replica, SECOND)).isTrue();
        assertThat(replica.heldWrites()
                        .toHashedWrite(FIRST.key().longHash(), FIRST.version())
                        .ended())
                .isFalse();
        long mark = replica.heldWrites().writtenKeys().mark();

        assertThat(receive(replica, both()).applied()).isEqualTo(1);

        assertThat(replica.liveEntries()).containsExactlyInAnyOrder(FIRST, SECOND);
        assertThat(historyAt(replica).hasDroppedValues()).isFalse();
        assertThat(replica.heldWrites().writtenKeys().mark()).isEqualTo(mark + 1);
        replica.checkConsistency();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nodeThatReceivesOnlyTheTombstoneTakesTheValueLater(boolean isDormant) {
        receive(replica, both());
        drop(FIRST, isDormant);
        assertThat(segment(0, 1).hasDroppedValues()).isFalse();
        assertThat(segment(2, 4).hasDroppedValues()).isFalse();
        Replica joiner = withRoomFor(2);

        receive(joiner, segment(0, 4));
        assertThat(confirms(joiner, FIRST)).isFalse();
        assertThat(historyAt(joiner).droppedUpTo()).isEqualTo(2);

        receive(joiner, both());
        assertThat(joiner.liveEntries()).containsExactlyInAnyOrder(FIRST, SECOND);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void markStaysUntilAllValuesAreBack(boolean isDormant) {
        receive(replica, both());
        drop(FIRST, isDormant);
        drop(SECOND, isDormant);
        assertThat(replica.showsValueOf(OWNER)).isFalse();

        receive(replica, new Segment(OWNER, 1, 2, List.of(FIRST)));
        assertThat(historyAt(replica).droppedAfter()).isEqualTo(2);
        assertThat(confirms(replica, SECOND)).isFalse();
        assertThat(replica.showsValueOf(OWNER)).isTrue();

        receive(replica, new Segment(OWNER, 2, 4, List.of(SECOND)));
        assertThat(historyAt(replica).hasDroppedValues()).isFalse();
    }

    @Test
    void hiddenValueWithoutRoomStaysMarkedUntilItFits() {
        Replica small = Replica.empty(
                TopicConfig.of("t").withLimits(Limits.DEFAULT.withMaxKeys(1)).withPartial(true), new NodeId("self", 1));
        small.setMembers(JournalReader.NO_MEMBERS);
        assertThat(receive(small, both().hidden()).refusal()).isEqualTo(MergeResult.Refusal.NONE);
        small.setMembers(_ -> true);

        assertThat(receive(small, both()).refusal()).isEqualTo(MergeResult.Refusal.TOPIC_FULL);
        assertThat(confirms(small, SECOND)).isFalse();

        small.write(new PendingWrite(FIRST.key(), null), 5, 0);
        receive(small, both());
        assertThat(small.liveEntries()).containsExactly(SECOND);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deleteAfterTheDropWins(boolean isDormant) {
        receive(replica, both());
        drop(FIRST, isDormant);
        Update deleted = replica.write(new PendingWrite(FIRST.key(), null), 5, 0);
        if (isDormant) {
            replica.makeDormant(Objects.requireNonNull(deleted.entry()));
        }

        receive(replica, both());

        assertThat(replica.liveEntries()).containsExactly(SECOND);
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 4})
    void markSurvivesTheRetirementOfItsOrigin(long watermark) {
        receive(replica, new Segment(OWNER, 0, watermark, List.of(FIRST)));
        replica.setMembers(JournalReader.NO_MEMBERS);
        drop(FIRST, /* isDormant= */ true);
        replica.purgeUpTo(2);
        assertThat(replica.histories()).isEmpty();
        assertThat(historyAt(replica).droppedAfter()).isEqualTo(1);
        assertThat(historyAt(replica).droppedUpTo()).isEqualTo(watermark);

        replica.setMembers(_ -> true);
        replica.onMembersChanged(List.of(OWNER), List.of());

        assertThat(replica.heldWrites().mayHaveDropped(FIRST.version())).isTrue();
        assertThat(replica.heldWrites().mayHaveDropped(new Version(1, OWNER))).isFalse();
    }

    @Test
    void eventsThatTheSenderHasDroppedAreMarkedUnlessTheyWereReceivedBefore() {
        Replica events = Replica.empty(TopicConfig.of("t"), new NodeId("self", 1), EntryRules.EVENTS);
        receive(events, new Segment(OWNER, 0, 4, List.of()));

        receive(events, new Segment(OWNER, 0, 4, List.of(), List.of(), 0, List.of(), Dropped.OWNED, 0, 0));
        receive(events, new Segment(OWNER, 4, 9, List.of(), List.of(), 0, List.of(), Dropped.OWNED, 0, 0));

        assertThat(historyAt(events).droppedAfter()).isEqualTo(4);
        assertThat(historyAt(events).droppedUpTo()).isEqualTo(9);
    }
}
