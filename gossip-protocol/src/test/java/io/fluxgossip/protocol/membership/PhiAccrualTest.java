package io.fluxgossip.protocol.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;

/** Phi grows with the time since the last heartbeat of a member, relative to its mean interval. */
class PhiAccrualTest {

    private final PhiAccrual phi = new PhiAccrual(0);

    private void beatEvery(long interval, int times) {
        for (int i = 1; i <= times; i++) {
            phi.recordHeartbeat(i * interval);
        }
    }

    /** The expected values use the same scale as Cassandra. */
    @Test
    void phiGrowsWithTheTimeSinceTheLastOfRegularHeartbeats() {
        beatEvery(111, 5);
        assertThat(phi.phi(666)).isCloseTo(0.434, within(0.0005));
        assertThat(phi.phi(3_000)).isCloseTo(9.566, within(0.0005));
    }

    @Test
    void meanUsesOnlyTheLastHundredIntervals() {
        beatEvery(10, 1_000);
        for (int i = 1; i <= 100; i++) {
            phi.recordHeartbeat(10_000 + i * 1_000);
        }
        assertThat(phi.phi(110_000 + 1_000)).isCloseTo(0.434, within(0.0005));
    }

    /** Other messages show that the member is alive, but do not change its heartbeat interval. */
    @Test
    void otherMessageResetsTheSilenceButNotTheMean() {
        beatEvery(1_000, 10);
        phi.recordSignOfLife(12_000);
        assertThat(phi.phi(13_000)).isCloseTo(0.434, within(0.0005));
    }

    @Test
    void expectedIntervalAppliesBeforeTheFirstSample() {
        PhiAccrual fresh = new PhiAccrual(500);
        fresh.recordHeartbeat(1_000);
        assertThat(fresh.phi(1_500)).isCloseTo(0.434, within(0.0005));
    }
}
