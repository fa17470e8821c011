package io.fluxgossip.protocol.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.Allocations;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Limits;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.message.Segment;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The segments that wait behind a lost one. */
class StageTest {

    private static final NodeId WRITER = new NodeId("writer", 1);

    private static Segment write(long timestamp, long key) {
        Entry entry = new Entry(Bytes.utf8("k" + key), Bytes.utf8("v" + timestamp), new Version(timestamp, WRITER));
        return new Segment(WRITER, timestamp - 1, timestamp, List.of(entry)).ordered();
    }

    private static Replica empty() {
        return Replica.empty(TopicConfig.of("t"), new NodeId("self", 1));
    }

    /** Returns the segment {@code (after, upTo]} of a history in which the write at each timestamp has its own key. */
    private static Segment writes(long after, long upTo, long horizon, long lastStep) {
        List<Entry> entries = LongStream.rangeClosed(after + 1, upTo)
                .mapToObj(timestamp -> write(timestamp, timestamp).entries().getFirst())
                .toList();
        return new Segment(WRITER, after, upTo, entries).withHorizon(horizon).withLastStep(lastStep);
    }

    private static void receive(Replica replica, Segment segment) {
        replica.stage(segment).forEach(whole -> replica.apply(whole, Long.MAX_VALUE, new ArrayList<>()));
    }

    /** Every tenth segment is lost, and the losses are repaired in their order at the end. */
    private static long bytesForEachOf(int segments) {
        Replica replica = empty();
        long before = Allocations.soFar();
        for (boolean isRepair : List.of(false, true)) {
            for (int timestamp = 1; timestamp <= segments; timestamp++) {
                if ((timestamp % 10 == 1) == isRepair) {
                    receive(replica, write(timestamp, timestamp));
                }
            }
        }
        assertThat(replica.size()).isEqualTo(segments);
        return (Allocations.soFar() - before) / segments;
    }

    @Test
    void workForEachSegmentDoesNotGrowWithTheSegmentsThatWait() {
        bytesForEachOf(100); // loads the classes

        // Both sizes exceed the slack below which nothing is compacted.
        assertThat(bytesForEachOf(16_000)).isLessThan(2 * bytesForEachOf(4_000));
    }

    @Test
    void supersededWritesAreGivenUpAndTheLastStateArrives() {
        Replica replica = empty();
        for (int timestamp = 2; timestamp <= 20_000; timestamp++) {
            receive(replica, write(timestamp, timestamp % 10));
        }
        assertThat(replica.size()).isZero();
        assertThat(replica.keyIndex().heapAccount().budget().stagedBytes()).isBetween(1L, 600_000L);

        receive(replica, write(1, 1));

        assertThat(replica.liveEntries()).map(Entry::timestamp).hasSize(10).allMatch(timestamp -> timestamp > 19_990);
        assertThat(replica.keyIndex().heapAccount().budget().stagedBytes()).isZero();
    }

    @Test
    void singleWritesWaitOnlyWhileTheStepBeforeThemIsMissing() {
        Replica replica = empty();
        receive(replica, writes(0, 2, 4, 4));
        receive(replica, writes(6, 7, 7, 4));
        assertThat(replica.size()).isZero();
        assertThat(replica.knownUpTo(WRITER)).isEqualTo(2);

        receive(replica, writes(2, 4, 4, 4));
        assertThat(replica.liveEntries()).map(Entry::timestamp).containsExactlyInAnyOrder(1L, 2L, 3L, 4L, 7L);

        receive(replica, writes(8, 9, 12, 4));
        assertThat(replica.size()).isEqualTo(6);
    }

    @Test
    void stepWaitsForEarlierSingleWritesButNotForThoseThatAreMerged() {
        Replica replica = empty();
        receive(replica, writes(2, 3, 3, 0));
        receive(replica, writes(3, 6, 6, 6));
        assertThat(replica.size()).isOne();

        receive(replica, writes(0, 2, 2, 0));

        assertThat(replica.watermark(WRITER)).isEqualTo(6);
    }

    @Test
    void emptySegmentOfARetiredHistoryCompletesAStep() {
        Replica replica = empty();
        receive(replica, writes(0, 2, 4, 4));
        assertThat(replica.size()).isZero();

        receive(replica, new Segment(WRITER, 2, 4, List.of()));

        assertThat(replica.watermark(WRITER)).isEqualTo(4);
    }

    @Test
    void segmentsThatTheTopicCouldNotHoldDoNotWait() {
        Replica replica = Replica.empty(
                TopicConfig.of("t")
                        .withLimits(new Limits(3, 1_024, 10, 1 << 20))
                        .withPartial(true),
                new NodeId("self", 1));
        receive(replica, writes(0, 3, 100, 100));
        assertThat(replica.size()).isZero();

        receive(replica, writes(3, 4, 100, 100));

        assertThat(replica.size()).isEqualTo(3);
    }

    @Test
    void waitingSegmentsCauseNoRefusalAndEndWhenTheHeapHasNoRoomForThem() {
        HeapBudget budget = new HeapBudget(100_000, 30_000, false, bytes -> bytes);
        Replica replica = empty();
        replica.capacity().chargeTo(budget, HeapBudget.Kind.VALUE);
        receive(replica, writes(0, 500, 500, 500));
        long used = budget.usedBytes();
        receive(replica, writes(500, 700, 2_000, 2_000));
        assertThat(budget.usedBytes()).isEqualTo(used);
        assertThat(used + budget.stagedBytes()).isBetween(100_000L, 130_000L);
        assertThat(replica.capacity().hasRoom()).isTrue();

        receive(replica, writes(700, 900, 2_000, 2_000));

        assertThat(budget.stagedBytes()).isZero();
    }
}
