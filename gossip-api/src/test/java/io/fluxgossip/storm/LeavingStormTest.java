package io.fluxgossip.storm;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A leave neither fails nor waits without need while some pairs of members cannot connect. */
@Tag("storm")
class LeavingStormTest {

    @Test
    void leavesEndPromptlyAndLoseNothing() {
        StormSeeds.each("storm of leaves", SampleSize.of(300, 3_000), new LeavingStorm());
    }
}
