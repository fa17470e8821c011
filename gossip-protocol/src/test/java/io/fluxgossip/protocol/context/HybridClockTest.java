package io.fluxgossip.protocol.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import org.junit.jupiter.api.Test;

/** Timestamps increase with every write, regardless of the wall clock and of received timestamps. */
class HybridClockTest {

    private final HybridClock clock = new HybridClock();

    /** The timestamp with these milliseconds and this counter. */
    private static long at(long millis, long counter) {
        return (millis << Version.COUNTER_BITS) + counter;
    }

    @Test
    void timestampEncodesWallClockMillis() {
        Version version = new Version(clock.next(1_767_225_600_000L), new NodeId("a", 1));
        assertThat(version.millis()).isEqualTo(1_767_225_600_000L);
    }

    @Test
    void writesWithinOneMillisecondIncrementTheCounter() {
        assertThat(clock.next(7)).isEqualTo(at(7, 0));
        assertThat(clock.next(7)).isEqualTo(at(7, 1));
        assertThat(clock.next(8)).as("the counter begins anew").isEqualTo(at(8, 0));
    }

    @Test
    void counterKeepsIncreasingUntilASetBackWallClockCatchesUp() {
        clock.next(10);
        assertThat(clock.next(3)).isEqualTo(at(10, 1));
        assertThat(clock.next(10)).isEqualTo(at(10, 2));
        assertThat(clock.next(11)).isEqualTo(at(11, 0));
    }

    @Test
    void nextTimestampExceedsAnObservedOne() {
        clock.observe(at(50, 4));
        assertThat(clock.next(7)).isEqualTo(at(50, 5));
    }

    @Test
    void olderObservedTimestampDoesNotSetTheClockBack() {
        clock.next(10);
        clock.observe(at(3, 9));
        assertThat(clock.next(10)).isEqualTo(at(10, 1));
    }

    @Test
    void observedTimestampIsNotIssuedAgain() {
        long given = clock.next(10);
        clock.observe(given);
        assertThat(clock.next(10)).isGreaterThan(given);
    }

    @Test
    void counterOverflowRunsAheadUntilTheWallClockCatchesUp() {
        for (int i = 0; i < 1 << Version.COUNTER_BITS; i++) {
            clock.next(7);
        }
        assertThat(clock.next(7)).isEqualTo(at(8, 0));
        assertThat(clock.next(8)).isEqualTo(at(8, 1));
        assertThat(clock.next(9)).isEqualTo(at(9, 0));
    }
}
