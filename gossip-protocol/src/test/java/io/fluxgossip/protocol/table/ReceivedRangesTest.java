package io.fluxgossip.protocol.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.TestSeeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Received ranges track which parts of a history are held, up to the watermark and beyond gaps, in any order of
 * arrival.
 */
class ReceivedRangesTest {

    private final ReceivedRanges ranges = new ReceivedRanges();

    @Test
    void nothingIsHeldAtFirst() {
        assertThat(ranges.watermark()).isZero();
        assertThat(ranges.knownUpTo()).isZero();
        assertThat(ranges.covers(1)).isFalse();
    }

    @Test
    void repeatedRangeChangesNothing() {
        ranges.cover(0, 9);
        ranges.cover(12, 14);
        ranges.cover(2, 5);
        ranges.cover(12, 14);
        assertThat(ranges.watermark()).isEqualTo(9);
        assertThat(ranges.heldOutOfOrder()).containsExactly(Map.entry(12L, 14L));
    }

    @Test
    void aRangeBeyondAGapIsHeldAndTheWatermarkStays() {
        ranges.cover(0, 3);
        ranges.cover(5, 7);
        assertThat(ranges.watermark()).isEqualTo(3);
        assertThat(LongStream.rangeClosed(1, 8).filter(ranges::covers)).containsExactly(1L, 2L, 3L, 6L, 7L);
    }

    @Test
    void filledGapAdvancesTheWatermarkOverAdjacentRanges() {
        ranges.cover(5, 7);
        ranges.cover(8, 9);
        ranges.cover(12, 14);
        ranges.cover(0, 8);
        assertThat(ranges.watermark()).isEqualTo(9);
        assertThat(ranges.heldOutOfOrder()).containsExactly(Map.entry(12L, 14L));
    }

    @Test
    void adjacentOrOverlappingRangesAreMerged() {
        ranges.cover(5, 7);
        ranges.cover(10, 12);
        ranges.cover(20, 22);
        ranges.cover(7, 10);
        assertThat(ranges.heldOutOfOrder()).containsExactly(Map.entry(5L, 12L), Map.entry(20L, 22L));
        ranges.cover(4, 30);
        assertThat(ranges.heldOutOfOrder()).containsExactly(Map.entry(4L, 30L));
    }

    @Test
    void aRangeWithinAnotherAddsNothing() {
        ranges.cover(5, 12);
        ranges.cover(6, 9);
        ranges.cover(5, 12);
        assertThat(ranges.heldOutOfOrder()).containsExactly(Map.entry(5L, 12L));
    }

    @Test
    void rangesAreIndependentOfArrivalOrder() {
        List<Map.Entry<Long, Long>> received = new ArrayList<>(List.of(
                Map.entry(0L, 2L), Map.entry(2L, 4L), Map.entry(6L, 8L), Map.entry(7L, 11L), Map.entry(20L, 21L)));
        for (long seed : TestSeeds.from(0, 50)) {
            Collections.shuffle(received, new Random(seed));
            ReceivedRanges shuffled = new ReceivedRanges();
            received.forEach(range -> shuffled.cover(range.getKey(), range.getValue()));
            assertThat(shuffled.watermark()).as("%s", shuffled).isEqualTo(4);
            assertThat(shuffled.heldOutOfOrder())
                    .as("%s", shuffled)
                    .containsExactly(Map.entry(6L, 11L), Map.entry(20L, 21L));
        }
    }

    @Test
    void refusedEntryCanBeCoveredLater() {
        ranges.cover(0, 4);
        ranges.markRefused(5);
        ranges.cover(5, 9);
        ranges.cover(4, 5);
        assertThat(ranges.watermark()).isEqualTo(9);
    }

    @Test
    void watermarkStaysBeforeTheFirstRefusalEvenBeyondTheRefusalLimit() {
        long last = 2L * ReceivedRanges.MAX_REFUSED;
        ranges.cover(0, last);
        LongStream.rangeClosed(2, last).forEach(ranges::markRefused);
        assertThat(ranges.watermark()).isEqualTo(1);
        assertThat(ranges.knownUpTo()).isEqualTo(last);
        ranges.forgetRefused();
        assertThat(ranges.knownUpTo()).as("all is to be told again").isEqualTo(1);
        ranges.cover(1, last);
        assertThat(ranges.watermark()).isEqualTo(last);
    }

    @Test
    void rangesAfterRefusedEntriesAreHeldOutOfOrder() {
        ranges.cover(0, 9);
        ranges.markRefused(4);
        ranges.markRefused(7);
        assertThat(ranges.watermark()).isEqualTo(3);
        assertThat(ranges.heldOutOfOrder()).containsExactly(Map.entry(4L, 6L), Map.entry(7L, 9L));
        ranges.cover(3, 5);
        assertThat(ranges.watermark()).as("it was told again").isEqualTo(6);
    }

    /** A replica records a refusal only for an entry that is not covered, so a refused entry must stay uncovered. */
    @Test
    void refusedTimestampIsNotCovered() {
        ranges.cover(0, 9);
        ranges.markRefused(4);
        assertThat(LongStream.rangeClosed(1, 9).filter(ranges::covers)).containsExactly(1L, 2L, 3L, 5L, 6L, 7L, 8L, 9L);
    }
}
