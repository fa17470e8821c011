package io.fluxgossip.storm;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** With default settings, no instance is ready without the state, so a rollout loses no value. */
@Tag("storm")
class RolloutStormTest {

    @Test
    void rolloutsBehindFaultsLoseNoValueAndEndWhenTheFaultDoes() {
        StormSeeds.each(
                "storm of rollouts",
                SampleSize.of(100, 2_000),
                List.of(RolloutStorm.Check.values()),
                new RolloutStorm());
    }
}
