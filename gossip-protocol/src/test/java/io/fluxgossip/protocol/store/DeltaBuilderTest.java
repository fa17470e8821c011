package io.fluxgossip.protocol.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Digest;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.message.Budget;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.DormantTombstone;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.message.WireSize;
import io.fluxgossip.protocol.store.DeltaBuilder.Excerpt;
import io.fluxgossip.protocol.table.VersionFilter;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** An excerpt contains the requested entries and reports whether more remain. {@link BudgetTest} covers truncation. */
class DeltaBuilderTest {

    private static final NodeId A = new NodeId("a", 1);
    private static final NodeId B = new NodeId("b", 1);
    private static final NodeId C = new NodeId("c", 1);

    /** A history without a gap, of entries with these timestamps. */
    private static History history(NodeId origin, long... timestamps) {
        History history = new History(origin, new GcWatermark());
        for (long timestamp : timestamps) {
            history.add(entry(origin, timestamp));
            history.ranges().cover(0, timestamp);
        }
        return history;
    }

    private static DeltaBuilder of(History... histories) {
        TreeMap<NodeId, History> all = new TreeMap<>();
        List.of(histories).forEach(history -> all.put(history.origin(), history));
        return new DeltaBuilder(all, origin -> all.getOrDefault(origin, history(origin)));
    }

    private static Entry entry(NodeId origin, long timestamp) {
        return new Entry(Bytes.utf8(origin + "-" + timestamp), Bytes.EMPTY, new Version(timestamp, origin));
    }

    private static Segment segment(NodeId origin, long after, long upTo, long... timestamps) {
        return new Segment(
                origin,
                after,
                upTo,
                LongStream.of(timestamps)
                        .mapToObj(timestamp -> entry(origin, timestamp))
                        .toList());
    }

    private static Digest digest(Map<NodeId, Long> watermarks) {
        return new Digest(new TreeMap<>(watermarks));
    }

    private static Budget noLimit() {
        return new Budget(Integer.MAX_VALUE);
    }

    private static Excerpt all(Segment... segments) {
        return new Excerpt(Delta.of(segments), false);
    }

    @Test
    void peerThatIsEqualOrAheadGetsAnEmptyDelta() {
        DeltaBuilder deltaBuilder = of(history(A, 1, 3), history(B, 2));
        assertThat(deltaBuilder.writesAfter(digest(Map.of(A, 3L, B, 9L)), noLimit()))
                .isEqualTo(all());
    }

    @Test
    void deltaContainsOnlyRequestedOriginsInOrder() {
        DeltaBuilder deltaBuilder = of(history(C, 5), history(B, 2), history(A, 1, 3));
        assertThat(deltaBuilder.writesAfter(digest(Map.of(C, 0L, A, 1L)), noLimit()))
                .isEqualTo(all(segment(A, 1, 3, 3), segment(C, 0, 5, 5)));
    }

    @Test
    void unknownOriginIsSkipped() {
        DeltaBuilder deltaBuilder = of(history(B, 2));
        assertThat(deltaBuilder.writesAfter(digest(Map.of(A, 0L, B, 0L)), noLimit()))
                .isEqualTo(all(segment(B, 0, 2, 2)));
    }

    @Test
    void entriesBeyondAGapAreOmitted() {
        History history = history(A, 1, 2);
        history.add(entry(A, 7));
        history.ranges().cover(6, 7);
        assertThat(of(history).writesAfter(Digest.of(A, 0), noLimit())).isEqualTo(all(segment(A, 0, 2, 1, 2)));
    }

    /** A segment contains all writes of its range, including deletes whose keys are no longer stored. */
    @Test
    void dormantTombstonesAreIncludedInTimestampOrder() {
        History history = history(A, 2, 4, 6);
        List.of(1L, 3L, 5L, 7L).forEach(timestamp -> history.addDormant(timestamp, timestamp));
        for (int upTo = 0; upTo <= 7; upTo++) {
            long last = upTo;
            Segment segment = Objects.requireNonNull(history.readSegment(0, upTo, noLimit()));
            assertThat(segment.entries()).extracting(Entry::timestamp).isEqualTo(upTo(last, 2, 4, 6));
            assertThat(segment.deleted())
                    .extracting(DormantTombstone::timestamp)
                    .isEqualTo(upTo(last, 1, 3, 5, 7));
        }
        int bytes = WireSize.segmentHeader(A) + WireSize.DORMANT_TOMBSTONE + WireSize.entry(entry(A, 2));
        assertThat(history.readSegment(0, 7, new Budget(bytes)))
                .isEqualTo(new Segment(A, 0, 2, List.of(entry(A, 2)), List.of(new DormantTombstone(1, 1)), 0)
                        .withHorizon(6));
    }

    private static List<Long> upTo(long last, long... timestamps) {
        return LongStream.of(timestamps)
                .filter(timestamp -> timestamp <= last)
                .boxed()
                .toList();
    }

    @Test
    void noSegmentFollowsATruncatedOne() {
        History overwritten = history(B, 3);
        overwritten.remove(entry(B, 3));
        DeltaBuilder deltaBuilder = of(history(A, 1, 2), overwritten);
        assertThat(deltaBuilder.writesAfter(digest(Map.of(A, 0L, B, 0L)), new Budget(1)))
                .isEqualTo(new Excerpt(Delta.of(segment(A, 0, 1, 1).withHorizon(2)), true));
    }

    @Test
    void exactlySufficientBudgetLeavesNoRemainder() {
        DeltaBuilder deltaBuilder = of(history(A, 1, 2));
        int bytes = WireSize.segmentHeader(A) + WireSize.entry(entry(A, 1)) + WireSize.entry(entry(A, 2));
        assertThat(deltaBuilder.writesAfter(Digest.of(A, 0), new Budget(bytes)).hasMore())
                .isFalse();
        assertThat(deltaBuilder
                        .writesAfter(Digest.of(A, 0), new Budget(bytes - 1))
                        .hasMore())
                .isTrue();
    }

    @Test
    void onlyEntriesOfRequestedHistoriesAreCounted() {
        DeltaBuilder deltaBuilder = of(history(A, 1, 2, 3), history(B, 4, 5), history(C, 6));
        Digest held = digest(Map.of(A, 1L, B, 0L));
        assertThat(deltaBuilder.hasEntriesAfter(held, 4)).isTrue();
        assertThat(deltaBuilder.hasEntriesAfter(held, 5)).isFalse();
        assertThat(deltaBuilder.hasEntriesAfter(digest(Map.of(new NodeId("nobody", 1), 0L)), 1))
                .isFalse();
    }

    @Test
    void deltaForAFilterContainsTheEntriesThePeerLacks() {
        DeltaBuilder here = of(history(A, 1, 2), history(B, 2, 3));
        DeltaBuilder there = of(history(A, 1), history(B, 2));
        assertThat(here.writesMissingFrom(there.buildFilter(1_000, 1), noLimit()))
                .isEqualTo(all(segment(A, 1, 2, 2), segment(B, 2, 3, 3)));
        assertThat(there.writesMissingFrom(here.buildFilter(1_000, 1), noLimit()))
                .isEqualTo(all());
    }

    @Test
    void truncatedFilterDeltaReportsMoreEvenIfLaterOriginsAreHeld() {
        DeltaBuilder here = of(history(A, 1, 2), history(B, 3));
        VersionFilter there = of(history(B, 3)).buildFilter(1_000, 1);
        assertThat(here.writesMissingFrom(there, new Budget(1)))
                .isEqualTo(new Excerpt(Delta.of(segment(A, 0, 1, 1).withHorizon(2)), true));
    }
}
