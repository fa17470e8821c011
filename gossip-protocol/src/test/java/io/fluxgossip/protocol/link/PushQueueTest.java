package io.fluxgossip.protocol.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.model.internal.NodeConfig;
import io.fluxgossip.protocol.context.CoreContext;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.message.Budget;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Message.Announce.Purpose;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.store.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * A push is computed when the peer is ready for it, from cursors that record how much of each history the peer holds.
 */
class PushQueueTest {

    private static final NodeId SELF = new NodeId("self", 1);
    private static final NodeId A = new NodeId("a", 1);
    private static final NodeId B = new NodeId("b", 1);
    private static final int NO_LIMIT = Integer.MAX_VALUE;

    private final PushQueue queue = new PushQueue();

    private static CoreContext context() {
        return new CoreContext(NodeConfig.of(SELF), new SplittableRandom(1));
    }

    /** Returns a replica with the gap-free history of an origin, with a separate key for each timestamp. */
    private static Replica replica(NodeId origin, long... timestamps) {
        Replica replica = Replica.empty(TopicConfig.of("t"), SELF);
        long after = 0;
        for (long timestamp : timestamps) {
            hold(replica, after, entry("key-" + timestamp, origin, timestamp));
            after = timestamp;
        }
        return replica;
    }

    private static void hold(Replica replica, long after, Entry entry) {
        Segment segment = new Segment(entry.origin(), after, entry.timestamp(), List.of(entry));
        replica.apply(segment, Long.MAX_VALUE, new ArrayList<>());
    }

    private static Entry entry(String key, NodeId origin, long timestamp) {
        return new Entry(Bytes.utf8(key), Bytes.EMPTY, new Version(timestamp, origin));
    }

    private static Segment segment(NodeId origin, long after, long upTo, long... timestamps) {
        return new Segment(
                origin,
                after,
                upTo,
                LongStream.of(timestamps)
                        .mapToObj(timestamp -> entry("key-" + timestamp, origin, timestamp))
                        .toList());
    }

    private Delta take(Replica replica) {
        return queue.takeDelta("t", replica, new Budget(NO_LIMIT), context());
    }

    private Delta takeOne(Replica replica) {
        return queue.takeDelta("t", replica, new Budget(1), context());
    }

    @Test
    void burstBecomesOneSegmentFromCursorToWatermark() {
        queue.extend("t", A, 2, 1);
        queue.extend("t", A, 3, 1);
        assertThat(take(replica(A, 1, 2, 3, 4))).isEqualTo(Delta.of(segment(A, 2, 4, 3, 4)));
        assertThat(queue.isEmpty()).isTrue();
    }

    @Test
    void onlyNewestValueOfAKeyIsSentAndOthersAreCountedAsConflated() {
        Replica replica = replica(A, 1);
        hold(replica, 1, entry("key-1", A, 2));
        hold(replica, 2, entry("key-1", A, 3));
        queue.extend("t", A, 0, 3);
        CoreContext context = context();
        assertThat(queue.takeDelta("t", replica, new Budget(NO_LIMIT), context))
                .isEqualTo(Delta.of(new Segment(A, 0, 3, List.of(entry("key-1", A, 3)))));
        assertThat(context.counters().get(Counter.CONFLATED_FOR_PEERS)).isEqualTo(2);
    }

    @Test
    void entriesFromThePeerAreNotSentBack() {
        queue.extend("t", A, 0, 2);
        queue.raise("t", A, 1, 2);
        assertThat(take(replica(A, 1, 2))).isEqualTo(Delta.of(segment(A, 1, 2, 2)));
        queue.extend("t", A, 0, 2);
        queue.raise("t", A, 2, 2);
        assertThat(queue.isEmpty()).isTrue();
        assertThat(take(replica(A, 1, 2))).isEqualTo(Delta.EMPTY);
    }

    @Test
    void oldEntryFromThePeerDoesNotLowerItsCursor() {
        queue.extend("t", A, 2, 1);
        queue.raise("t", A, 1, 3);
        assertThat(take(replica(A, 1, 2, 3))).isEqualTo(Delta.of(segment(A, 2, 3, 3)));
    }

    @Test
    void loweredCursorSendsEarlierEntries() {
        queue.extend("t", A, 2, 1);
        queue.lower("t", A, 1);
        queue.lower("t", A, 2);
        assertThat(take(replica(A, 1, 2, 3))).isEqualTo(Delta.of(segment(A, 1, 3, 2, 3)));
    }

    @Test
    void cursorsBeyondHeldEntriesProduceNoDelta() {
        queue.extend("t", B, 0, 1);
        queue.lower("t", A, 5);
        assertThat(take(replica(A, 1, 2))).isEqualTo(Delta.EMPTY);
        assertThat(queue.isEmpty()).isTrue();
    }

    @Test
    void originsAreSentInTheirOrderWhicheverChangedFirst() {
        Replica replica = replica(A, 1);
        hold(replica, 0, entry("key-2", B, 2));
        queue.extend("t", B, 0, 1);
        queue.extend("t", A, 0, 1);
        assertThat(take(replica)).isEqualTo(Delta.of(segment(A, 0, 1, 1), segment(B, 0, 2, 2)));
    }

    @Test
    void remainderOverTheBudgetIsQueuedBehindOtherTopics() {
        Replica replica = replica(A, 1, 2);
        queue.extend("t", A, 0, 2);
        queue.release("t");
        queue.release("u");
        assertThat(queue.pollReleased()).isEqualTo("t");
        assertThat(takeOne(replica)).isEqualTo(Delta.of(segment(A, 0, 1, 1).withHorizon(2)));
        assertThat(queue.pollReleased()).isEqualTo("u");
        assertThat(queue.pollReleased()).isEqualTo("t");
        assertThat(takeOne(replica)).isEqualTo(Delta.of(segment(A, 1, 2, 2)));
        assertThat(queue.pollReleased()).isNull();
    }

    @Test
    void deltaSentInPartsIsNotCountedAsConflated() {
        Replica replica = replica(A, 1, 2, 3);
        queue.extend("t", A, 0, 3);
        CoreContext context = context();
        queue.takeDelta("t", replica, new Budget(1), context);
        queue.takeDelta("t", replica, new Budget(NO_LIMIT), context);
        assertThat(context.counters().get(Counter.CONFLATED_FOR_PEERS)).isZero();
    }

    @Test
    void unchangedPeerWatermarkTriggersResendOnlyAtPowersOfTwo() {
        assertThat(IntStream.rangeClosed(1, 20).filter(time -> isSentAfterReport("t", A, 5)))
                .containsExactly(1, 2, 4, 8, 16);
        assertThat(isSentAfterReport("t", A, 6)).as("it has moved").isTrue();
        assertThat(isSentAfterReport("t", A, 6)).isTrue();
        assertThat(isSentAfterReport("t", A, 6)).isFalse();
    }

    @Test
    void resendBackoffIsKeptPerTopicAndOrigin() {
        IntStream.rangeClosed(1, 2).forEach(time -> isSentAfterReport("t", A, 5));
        assertThat(isSentAfterReport("t", B, 5)).isTrue();
        assertThat(isSentAfterReport("u", A, 5)).isTrue();
        assertThat(isSentAfterReport("t", A, 5)).isFalse();
    }

    @Test
    void resendBackoffIsResetWhenTooManyOriginsAreTracked() {
        IntStream.rangeClosed(1, 2).forEach(time -> isSentAfterReport("t", A, 5));
        LongStream.rangeClosed(1, 10_000).forEach(i -> isSentAfterReport("t", new NodeId("many", i), 5));
        assertThat(isSentAfterReport("t", A, 5)).as("the third time").isTrue();
    }

    @Test
    void urgentProbesAreDeduplicatedAndLimitedTo64() {
        List<Message.Notice> probes = LongStream.rangeClosed(1, 65)
                .<Message.Notice>mapToObj(i -> new Message.PingReq(new NodeId("n", i)))
                .toList();
        queue.addUrgent(probes.get(0));
        probes.forEach(queue::addUrgent);
        for (Message.Notice probe : probes.subList(0, 64)) {
            assertThat(queue.pollUrgent()).isEqualTo(probe);
        }
        assertThat(queue.pollUrgent()).as("beyond the limit").isNull();
    }

    @Test
    void originsAreAnnouncedTogetherByTopicOnceEach() {
        queue.announce("u", A, Purpose.REPORT);
        queue.announce("t", B, Purpose.REPORT);
        queue.announce("t", A, Purpose.REPORT);
        queue.announce("t", B, Purpose.REPORT);
        assertThat(queue.pollAnnouncement()).isEqualTo(new PushQueue.Announcement("u", Purpose.REPORT, Set.of(A)));
        assertThat(queue.pollAnnouncement()).isEqualTo(new PushQueue.Announcement("t", Purpose.REPORT, Set.of(A, B)));
        assertThat(queue.pollAnnouncement()).isNull();
    }

    @Test
    void aTopicThatIsAnnouncedAllTheTimeDoesNotKeepOthersWaiting() {
        queue.announce("busy", A, Purpose.REPORT);
        queue.announce("quiet", A, Purpose.REPORT);
        assertThat(queue.pollAnnouncement()).isEqualTo(new PushQueue.Announcement("busy", Purpose.REPORT, Set.of(A)));
        queue.announce("busy", A, Purpose.REPORT);
        assertThat(queue.pollAnnouncement()).isEqualTo(new PushQueue.Announcement("quiet", Purpose.REPORT, Set.of(A)));
    }

    @Test
    void aQueueIsEmptyWhenNothingOfAnyKindWaits() {
        queue.prune("t");
        assertThat(queue.isEmpty()).isFalse();
        assertThat(queue.pollPrune()).isEqualTo("t");
        assertThat(queue.isEmpty()).isTrue();
        queue.announce("t", A, Purpose.REPORT);
        assertThat(queue.isEmpty()).isFalse();
        queue.pollAnnouncement();
        queue.addUrgent(new Message.PingReq(A));
        assertThat(queue.isEmpty()).isFalse();
        queue.pollUrgent();
        assertThat(queue.isEmpty()).isTrue();
    }

    @Test
    void queueIsNotReadyAfterSendAndOnlyPushesUpdatePushTime() {
        queue.becomeReady();
        queue.onSent(5, new Message.Push("t", Delta.EMPTY));
        assertThat(queue.isReady()).isFalse();
        queue.becomeReady();
        queue.onSent(9, new Message.Prune("t"));
        assertThat(queue.sentMillis()).isEqualTo(9);
        assertThat(queue.pushedMillis()).as("an announcement is no push").isEqualTo(5);
    }

    private boolean isSentAfterReport(String topic, NodeId origin, long watermark) {
        queue.onBehind(topic, origin, watermark);
        return queue.isWorthSending(topic, origin);
    }

    @Test
    void originThatHasEndedItsPassWaitsUntilTheOthersHave() {
        Replica replica = replica(A, 1, 2, 3, 4, 5, 6);
        hold(replica, 0, entry("other", B, 1));
        queue.extend("t", A, 0, 6);
        queue.extend("t", B, 0, 1);
        assertThat(takeOne(replica).origins()).containsExactly(A);
        assertThat(takeOne(replica).origins()).containsExactly(B);

        hold(replica, 1, new Entry(Bytes.utf8("other"), Bytes.wrap(new byte[10_000]), new Version(2, B)));
        queue.extend("t", B, 1, 1);

        assertThat(Stream.generate(() -> takeOne(replica).origins().get(0)).limit(6))
                .containsExactly(A, A, A, A, A, B);
    }
}
