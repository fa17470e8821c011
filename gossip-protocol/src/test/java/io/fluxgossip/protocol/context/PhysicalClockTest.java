package io.fluxgossip.protocol.context;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A node dates its writes by its own clock while that is close to the clocks of its peers, and otherwise by theirs. */
class PhysicalClockTest {

    private static final long NOW = 1_767_225_600_000L;
    private static final long HOUR = 3_600_000;

    private final PhysicalClock clock = new PhysicalClock();

    @Test
    void nodeWithoutPeersUsesItsOwnClock() {
        clock.set(NOW, NOW + HOUR);
        assertThat(clock.millis(NOW)).isEqualTo(NOW + HOUR);
        assertThat(clock.aheadMillis()).isZero();
    }

    @Test
    void peerClockWithinToleranceIsIgnored() {
        clock.compare("a", NOW + PhysicalClock.TOLERANCE_MILLIS, 0, NOW);
        assertThat(clock.millis(NOW)).isEqualTo(NOW);
    }

    /** An offset of up to half a round trip does not show a wrong clock: the delay may be in either direction. */
    @Test
    void offsetIsReducedByTheUncertaintyOfTheRoundTrip() {
        clock.compare("a", NOW + 1_500, 1_500, NOW);
        assertThat(clock.millis(NOW)).isEqualTo(NOW);
        clock.compare("a", NOW + HOUR, 1_500, NOW);
        assertThat(clock.millis(NOW)).isEqualTo(NOW + HOUR - 1_500);
    }

    @Test
    void laterOfTwoDisagreeingClocksIsUsed() {
        clock.compare("a", NOW + HOUR, 0, NOW);
        assertThat(clock.millis(NOW)).isEqualTo(NOW + HOUR);
        clock.compare("a", NOW - HOUR, 0, NOW);
        assertThat(clock.millis(NOW)).isEqualTo(NOW);
    }

    @Test
    void singleWrongClockAmongThreeIsOutvoted() {
        clock.compare("a", NOW, 0, NOW);
        clock.compare("b", NOW + 24 * HOUR, 0, NOW);
        assertThat(clock.millis(NOW)).isEqualTo(NOW);
        clock.set(NOW, NOW - HOUR);
        assertThat(clock.millis(NOW)).isEqualTo(NOW);
        assertThat(clock.aheadMillis()).isEqualTo(-HOUR);
        assertThat(clock.ownMillis(NOW)).isEqualTo(NOW - HOUR);
    }

    @Test
    void forwardStepIsASleepIfPeerClocksAdvancedToo() {
        clock.compare("a", NOW, 0, NOW);
        clock.set(NOW + 1, NOW + HOUR);
        assertThat(clock.elapsedMillis(NOW + 1)).as("not known yet").isEqualTo(NOW + 1);
        clock.compare("a", NOW + HOUR, 0, NOW + 1);
        assertThat(clock.elapsedMillis(NOW + 1)).isEqualTo(NOW + HOUR);
        assertThat(clock.takeSlept()).isPositive();
        assertThat(clock.takeSlept()).isZero();
    }

    @Test
    void forwardStepIsNoSleepIfThePeerHasCorrectedItsOwnClockMeanwhile() {
        clock.compare("a", NOW - HOUR, 0, NOW);
        clock.set(NOW + 1, NOW + 5_000);
        clock.compare("a", NOW + 1, 0, NOW + 1);
        assertThat(clock.takeSlept()).isZero();
    }

    @Test
    void forwardStepIsASleepIfAWrongPeerClockHasKeptItsDistance() {
        clock.compare("a", NOW - HOUR, 0, NOW);
        clock.set(NOW, NOW + 5_000);
        clock.compare("a", NOW - HOUR + 5_000, 0, NOW);
        assertThat(clock.takeSlept()).isEqualTo(5_000);
    }

    @Test
    void forwardStepIsAGlitchIfPeerClocksDidNotAdvance() {
        clock.compare("a", NOW, 0, NOW);
        clock.set(NOW + 1, NOW + HOUR);
        clock.compare("a", NOW + 1, 0, NOW + 1);
        assertThat(clock.elapsedMillis(NOW + 1)).isEqualTo(NOW + 1);
        assertThat(clock.takeSlept()).isZero();
    }

    @Test
    void backwardCorrectionIsReportedOnce() {
        clock.set(NOW, NOW + HOUR);
        clock.compare("a", NOW, 0, NOW);
        assertThat(clock.takeStepBack()).as("of two the later counts").isZero();
        clock.compare("b", NOW, 0, NOW);
        assertThat(clock.takeStepBack()).isEqualTo(HOUR);
        assertThat(clock.takeStepBack()).isZero();
    }

    @Test
    void stalePeerClockSampleIsDiscarded() {
        clock.compare("a", NOW + HOUR, 0, NOW);
        clock.set(NOW + HOUR, NOW + HOUR);
        assertThat(clock.millis(NOW + HOUR)).isEqualTo(NOW + HOUR);
        assertThat(clock.isCompared()).isFalse();
    }
}
