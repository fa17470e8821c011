package io.fluxgossip.storm;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replicas agree, and keep their mode, while the writes never stop. */
@Tag("storm")
class BusyStormTest {

    @Test
    void quietKeysBecomeEqualWhileOthersAreOverwritten() {
        StormSeeds.each("storm of busy keys", SampleSize.of(100, 2_000), new BusyStorm());
    }
}
