package io.fluxgossip.storm;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The calls that wait for members keep their guarantees from the first millisecond of a node. */
@Tag("storm")
class JoiningStormTest {

    @Test
    void callsOfNewNodesCountTheRealCluster() {
        StormSeeds.each(
                "storm of new nodes",
                SampleSize.of(600, 6_000),
                List.of(JoiningStorm.Call.values()),
                new JoiningStorm());
    }
}
