package io.fluxgossip.benchmarks.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The time for which a subscriber shows a replaced value, or none, without getting a newer one. */
class StalenessTest {

    private double now;
    private final Staleness staleness = new Staleness(() -> now);
    private final Staleness.Subscriber subscriber = staleness.subscriber("watched"::equals);

    @Test
    void valueThatNeverArrivesCountsUntilNow() {
        staleness.written("other", 1);
        now = 2;
        staleness.written("watched", 2);
        now = 5;

        assertThat(staleness.longestSeconds()).isEqualTo(3);
    }

    @Test
    void newerValueEndsTheTimeEvenIfItIsReplacedAlready() {
        staleness.written("watched", 1);
        staleness.written("watched", 2);
        now = 3;
        subscriber.shows("watched", 1);
        now = 4;
        subscriber.shows("watched", 1);
        now = 5;

        assertThat(staleness.longestSeconds()).isEqualTo(3);
        assertThat(staleness.currentSeconds()).isEqualTo(2);
    }

    @Test
    void deletedValueIsStaleUntilItsRemovalArrives() {
        staleness.written("watched", 1);
        subscriber.shows("watched", 1);
        staleness.written("watched", Staleness.NONE);
        now = 7;
        subscriber.shows("watched", Staleness.NONE);
        now = 20;

        assertThat(staleness.longestSeconds()).isEqualTo(7);
    }
}
