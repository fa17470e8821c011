package io.fluxgossip.storm;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Each call that waits for members ends within a bound that follows from the mode, and not before its data is there.
 */
@Tag("storm")
class ProgressStormTest {

    @Test
    void callsEndInTimeAndWithTheirData() {
        StormSeeds.each("storm of progress", SampleSize.of(400, 4_000), new ProgressStorm());
    }
}
