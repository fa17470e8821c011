package io.fluxgossip.simulation;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Clusters that come, go and find each other under all kinds of {@link Trouble} hold every invariant, and end equal.
 * {@code -Dgossip.without=loss,full_topics} leaves some out, {@code -Dgossip.only=leaps} draws from these alone.
 */
@Tag("storm")
class TempestTest {

    private static final int SEEDS = Effort.of(120, 1_000);

    @Test
    void everyInvariantHoldsWhateverTheTroubleAndAllAreEqualWhenItEnds() {
        Seeds.each("tempest", SEEDS, new Tempest(Trouble.allowed(), Seeds.trace())::run);
    }
}
