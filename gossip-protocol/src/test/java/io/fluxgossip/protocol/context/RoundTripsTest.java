package io.fluxgossip.protocol.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.NodeId;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Checks the estimates of round trips, and the timeouts that follow from them. */
class RoundTripsTest {

    private static final NodeId NEAR = new NodeId("near", 1);
    private static final NodeId FAR = new NodeId("far", 1);

    private final RoundTrips roundTrips = new RoundTrips();

    private void answerOftenFromNear() {
        IntStream.range(0, 100).forEach(answer -> roundTrips.onExchangeAnswered(NEAR, 2, false));
    }

    @Test
    void distantMemberKeepsItsOwnTimeoutAmongNearOnes() {
        roundTrips.onExchangeAnswered(FAR, 400, false);
        answerOftenFromNear();

        assertThat(roundTrips.timeoutMillis(NEAR)).isEqualTo(100);
        assertThat(roundTrips.timeoutMillis(FAR)).isEqualTo(600);
        assertThat(roundTrips.questionTimeoutMillis(FAR, /* isRelayed= */ true)).isEqualTo(600);
        assertThat(roundTrips.farthestMillis()).isEqualTo(400);
    }

    @Test
    void answerAfterAPauseCountsOnlyUpToALimit() {
        roundTrips.onExchangeAnswered(FAR, 15_000, false);
        answerOftenFromNear();

        assertThat(roundTrips.timeoutMillis(FAR)).isEqualTo(2_000);
        assertThat(roundTrips.questionTimeoutMillis(FAR, /* isRelayed= */ false))
                .isEqualTo(900);
        assertThat(roundTrips.farthestMillis()).isEqualTo(600);
    }

    @Test
    void timeoutThroughARelayGrowsOnlyWithTheSecondSlowAnswer() {
        answerOftenFromNear();
        roundTrips.onRelayedAnswer(FAR, 200);
        assertThat(roundTrips.questionTimeoutMillis(FAR, /* isRelayed= */ true)).isEqualTo(300);

        roundTrips.onRelayedAnswer(FAR, 1_000);
        assertThat(roundTrips.questionTimeoutMillis(FAR, /* isRelayed= */ true)).isEqualTo(300);

        roundTrips.onRelayedAnswer(FAR, 1_000);
        assertThat(roundTrips.questionTimeoutMillis(FAR, /* isRelayed= */ true)).isEqualTo(1_500);
        assertThat(roundTrips.timeoutMillis(FAR)).isEqualTo(100);
    }

    @Test
    void transferIsTheTimeBeyondTheQuickestAnswerWithoutEntries() {
        roundTrips.onExchangeAnswered(FAR, 900, true);
        assertThat(roundTrips.transferMillis(FAR)).isEqualTo(900);

        roundTrips.onExchangeAnswered(FAR, 400, false);
        roundTrips.onExchangeAnswered(FAR, 700, true);
        assertThat(roundTrips.transferMillis(FAR)).isEqualTo(300);
    }

    @Test
    void departedMemberIsForgotten() {
        roundTrips.onExchangeAnswered(FAR, 400, false);
        answerOftenFromNear();

        roundTrips.retain(NEAR::equals);

        assertThat(roundTrips.farthestMillis()).isEqualTo(2);
    }
}
