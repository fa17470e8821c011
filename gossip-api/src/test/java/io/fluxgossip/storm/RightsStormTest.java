package io.fluxgossip.storm;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Members that may only read get each write in time, and cause no refusals. */
@Tag("storm")
class RightsStormTest {

    @Test
    void readersGetEachWriteInTime() {
        StormSeeds.each("storm of rights", SampleSize.of(200, 2_000), new RightsStorm());
    }
}
