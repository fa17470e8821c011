package io.fluxgossip.protocol.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.message.Budget;
import io.fluxgossip.protocol.message.Dropped;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.message.WireSize;
import io.fluxgossip.protocol.table.VersionFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * A history yields the current entries of one origin in version order, and a segment never claims more than it covers.
 */
class HistoryTest {

    private static final NodeId ORIGIN = new NodeId("a", 1);
    private static final int NO_LIMIT = Integer.MAX_VALUE;

    /** Returns a history with entries at these timestamps, added in this order, and no covered range. */
    private static History of(long... timestamps) {
        History history = new History(ORIGIN, new GcWatermark());
        LongStream.of(timestamps).forEach(timestamp -> history.add(entry(timestamp)));
        return history;
    }

    /** Returns a history with entries at these timestamps that is covered up to the last one. */
    private static History complete(long... timestamps) {
        History history = of(timestamps);
        history.ranges().cover(0, timestamps[timestamps.length - 1]);
        return history;
    }

    private static Entry entry(long timestamp) {
        return new Entry(Bytes.utf8("key-" + timestamp), Bytes.EMPTY, new Version(timestamp, ORIGIN));
    }

    private static Segment segment(long after, long upTo, long... timestamps) {
        return new Segment(
                ORIGIN,
                after,
                upTo,
                LongStream.of(timestamps).mapToObj(HistoryTest::entry).toList());
    }

    private static List<Segment> notIn(VersionFilter filter, History history) {
        List<Segment> segments = new ArrayList<>();
        assertThat(history.addMissingFrom(filter, new Budget(NO_LIMIT), segments))
                .as("all fitted")
                .isTrue();
        return segments;
    }

    private static VersionFilter filterOf(History history) {
        VersionFilter filter = VersionFilter.sizedFor(1_000, 1);
        history.addTo(filter);
        return filter;
    }

    @Test
    void entryTooLargeForThePeerIsOmittedAndListed() {
        History history = of(1, 2, 3);
        int size = WireSize.entry(entry(2));
        Segment all = history.readSegment(0, 3, new Budget(NO_LIMIT, size));
        assertThat(all).isEqualTo(segment(0, 3, 1, 2, 3));
        Segment none = history.readSegment(0, 3, new Budget(NO_LIMIT, size - 1));
        assertThat(none)
                .isEqualTo(
                        new Segment(ORIGIN, 0, 3, List.of(), List.of(), 0, List.of(1L, 2L, 3L), Dropped.NOTHING, 0, 0));
    }

    @Test
    void segmentIsInVersionOrderRegardlessOfArrivalOrder() {
        History history = of(5, 2, 9, 7, 1);
        assertThat(history.readSegment(0, 9, new Budget(NO_LIMIT))).isEqualTo(segment(0, 9, 1, 2, 5, 7, 9));
    }

    @Test
    void droppedEntryIsOmittedButItsRangeIsStillCovered() {
        History history = of(1, 2, 3);
        history.remove(entry(3));
        history.remove(entry(1));
        assertThat(history.contains(1)).isFalse();
        assertThat(history.contains(2)).isTrue();
        assertThat(history.readSegment(0, 3, new Budget(NO_LIMIT))).isEqualTo(segment(0, 3, 2));
    }

    @Test
    void segmentOfDroppedEntriesIsEmptyButCoversItsRange() {
        History history = of(1, 2);
        history.remove(entry(1));
        history.remove(entry(2));
        assertThat(history.isEmpty()).isTrue();
        assertThat(history.readSegment(0, 2, new Budget(NO_LIMIT))).isEqualTo(segment(0, 2));
    }

    @Test
    void droppedTimestampCanBeReusedByAnotherKey() {
        History history = of(1, 2, 3);
        history.remove(entry(2));
        Entry another = new Entry(Bytes.utf8("another"), Bytes.EMPTY, new Version(2, ORIGIN));
        history.add(another);
        assertThat(history.contains(2)).isTrue();
        assertThat(history.readSegment(1, 2, new Budget(NO_LIMIT)))
                .isEqualTo(new Segment(ORIGIN, 1, 2, List.of(another)));
        history.remove(another);
        assertThat(history.contains(2)).isFalse();
    }

    @Test
    void expiredValueKeepsItsPositionInTheSegment() {
        History history = of(1, 2, 3);
        Entry over = new Entry(entry(2).key(), null, new Version(2, ORIGIN));
        history.replace(over);
        assertThat(history.readSegment(1, 2, new Budget(NO_LIMIT))).isEqualTo(new Segment(ORIGIN, 1, 2, List.of(over)));
    }

    @Test
    void entriesBeyondATimestampAreCountedUpToALimit() {
        History history = of(LongStream.rangeClosed(1, 100).toArray());
        LongStream.rangeClosed(1, 60).forEach(timestamp -> history.remove(entry(timestamp)));
        assertThat(history.countEntriesAfter(0, 1_000)).isEqualTo(40);
        assertThat(history.countEntriesAfter(0, 7)).isEqualTo(7);
        assertThat(history.countEntriesAfter(100, 1_000)).isZero();
    }

    @Test
    void exhaustedBudgetYieldsNoSegment() {
        Budget budget = new Budget(1);
        assertThat(of(1).readSegment(0, 1, budget))
                .as("the first entry always fits")
                .isEqualTo(segment(0, 1, 1));
        assertThat(of(1).readSegment(0, 1, budget)).isNull();
    }

    @Test
    void heldEntriesThatASegmentOmitsFromItsRangeAreListed() {
        History history = of(1, 2, 3, 4, 5, 6);
        history.remove(entry(4));
        assertThat(history.entriesMissingFrom(segment(1, 5, 2, 4))).containsExactly(entry(3), entry(5));
    }

    @Test
    void segmentForAFilterStartsAfterAnEntryThatTheFilterContains() {
        History history = complete(1, 2, 5, 6, 9);
        assertThat(notIn(filterOf(of(2, 9)), history))
                .containsExactly(
                        segment(0, 1, 1).withHorizon(9), segment(2, 6, 5, 6).withHorizon(9));
    }

    @Test
    void segmentForAFilterCoversOnlyItsEntryBeyondAGap() {
        History history = of(1, 2, 7, 9);
        history.ranges().cover(0, 2);
        assertThat(notIn(filterOf(of()), history))
                .containsExactly(segment(0, 2, 1, 2), segment(6, 7, 7), segment(8, 9, 9));
    }
}
