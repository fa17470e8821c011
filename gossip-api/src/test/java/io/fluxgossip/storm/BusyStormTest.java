package io.fluxgossip.storm;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replicas agree, and keep their mode, while the writes never stop. */
@Tag("storm")
class BusyStormTest {

    @Test
    void quietKeysBecomeEqualWhileOthersAreOverwritten() {
        StormSeeds.each(
                "storm of busy keys", SampleSize.of(100, 2_000), List.of(BusyStorm.Check.values()), new BusyStorm());
    }
}
