package io.fluxgossip.protocol.context;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The timeout follows RFC 6298, section 2, within the bounds that the caller sets. */
class RttEstimatorTest {

    @Test
    void initialTimeoutAppliesBeforeTheFirstSample() {
        assertThat(new RttEstimator(50, 500).timeoutMillis()).isEqualTo(500);
        assertThat(new RttEstimator(50).timeoutMillis()).isEqualTo(50);
    }

    /** (2.2): R + 4 R/2. */
    @Test
    void timeoutAfterTheFirstSampleIsThreeTimesTheSample() {
        RttEstimator estimator = new RttEstimator(50, 500);
        estimator.addSample(100);
        assertThat(estimator.timeoutMillis()).isEqualTo(300);
    }

    /** (2.3): the deviation is 3/4 50 + 1/4 |100 - 180|, by the mean before; the mean is 7/8 100 + 1/8 180. */
    @Test
    void theSecondSampleMovesTheDeviationByAQuarterAndTheMeanByAnEighth() {
        RttEstimator estimator = new RttEstimator(50);
        estimator.addSample(100);
        estimator.addSample(180);
        assertThat(estimator.timeoutMillis()).isEqualTo(110 + 4 * 57 + 2);
    }

    @Test
    void timeoutConvergesToAConstantRoundTripTime() {
        RttEstimator estimator = new RttEstimator(50);
        for (int i = 0; i < 40; i++) {
            estimator.addSample(100);
        }
        assertThat(estimator.timeoutMillis()).isEqualTo(100);
    }

    @Test
    void unusuallyFastSampleAlsoRaisesTheTimeout() {
        RttEstimator steady = new RttEstimator(1);
        for (int i = 0; i < 40; i++) {
            steady.addSample(100);
        }
        steady.addSample(20);
        assertThat(steady.timeoutMillis()).isGreaterThan(100);
    }

    @Test
    void timeoutIsNeverBelowTheMinimum() {
        RttEstimator estimator = new RttEstimator(50);
        estimator.addSample(0);
        assertThat(estimator.timeoutMillis()).isEqualTo(50);
        estimator.setMinimum(70);
        assertThat(estimator.timeoutMillis()).isEqualTo(70);
    }

    @Test
    void timeoutIsCappedAtTheMaximum() {
        RttEstimator estimator = new RttEstimator(50, 60_000);
        assertThat(estimator.timeoutMillis()).isEqualTo(RttEstimator.MAX_TIMEOUT_MILLIS);
        estimator.addSample(60_000);
        assertThat(estimator.timeoutMillis()).isEqualTo(RttEstimator.MAX_TIMEOUT_MILLIS);
    }

    @Test
    void minimumAboveTheMaximumTakesPrecedence() {
        RttEstimator estimator = new RttEstimator(2 * RttEstimator.MAX_TIMEOUT_MILLIS);
        estimator.addSample(1);
        assertThat(estimator.timeoutMillis()).isEqualTo(2 * RttEstimator.MAX_TIMEOUT_MILLIS);
    }
}
