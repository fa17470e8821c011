package io.fluxgossip.benchmarks.storm;

import io.fluxgossip.storm.StormSeeds;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the {@link StreamStorm}. */
@Tag("storm")
class StreamStormTest {

    @Test
    void subscribersOfAnySpeedStayFreshAndRetainOnlyWhatTheyHaveSeen() {
        StormSeeds.each("streams", 50, List.of(StreamStorm.Kind.values()), StreamStorm::run);
    }
}
