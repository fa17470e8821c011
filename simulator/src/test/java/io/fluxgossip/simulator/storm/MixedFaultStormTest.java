package io.fluxgossip.simulator.storm;

import io.fluxgossip.simulator.Invariants;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.storm.StormSeeds;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Clusters with changing members keep every invariant under all faults of {@link Fault}, and converge afterwards.
 * {@code -Dgossip.without=loss,full_topics} excludes faults, and {@code -Dgossip.only=leaps} selects only those named.
 */
@Tag("storm")
class MixedFaultStormTest {

    private static final int SEEDS = SampleSize.of(50, 1_000);

    @Test
    void invariantsHoldUnderAllFaultsAndReplicasConvergeAfterwards() {
        List<?> checks = Stream.concat(Stream.of(Invariants.Check.values()), Stream.of(MixedFaultStorm.Check.values()))
                .toList();
        StormSeeds.each("tempest", SEEDS, checks, new MixedFaultStorm(Fault.allowed(), StormSeeds.trace())::run);
    }
}
