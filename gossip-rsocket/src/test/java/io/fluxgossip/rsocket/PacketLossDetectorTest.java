package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Only a connection that still receives data is said to lose large packets. */
class PacketLossDetectorTest {

    /** Linux retransmits after 200 ms at the earliest, and doubles that time. */
    @Test
    void partitionOfAnyAgeIsNoLossInOneDirection() {
        for (int retransmissions = 0; retransmissions < 10; retransmissions++) {
            long ageMillis = 200L * ((1 << retransmissions) - 1);

            assertThat(PacketLossDetector.isLossInOneDirection(retransmissions, ageMillis))
                    .isFalse();
        }
    }

    @Test
    void retransmissionsWhileDataArrivesAreALossInOneDirection() {
        assertThat(PacketLossDetector.isLossInOneDirection(5, 1_000)).isTrue();
    }
}
