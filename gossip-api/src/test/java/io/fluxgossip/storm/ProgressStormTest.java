package io.fluxgossip.storm;

import io.fluxgossip.storm.ProgressStorm.Call;
import io.fluxgossip.storm.ProgressStorm.Circumstance;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Each call that waits for members ends within a bound that follows from the mode, and not before its data is there.
 */
@Tag("storm")
class ProgressStormTest {

    @Test
    void callsEndInTimeAndWithTheirData() {
        List<?> checks = Stream.concat(Stream.of(Call.values()), Stream.of(Circumstance.values()))
                .toList();
        StormSeeds.each("storm of progress", SampleSize.of(400, 4_000), checks, new ProgressStorm());
    }
}
