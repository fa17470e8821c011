package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.testing.SimulatedCluster;
import io.micrometer.core.instrument.Metrics;
import org.junit.jupiter.api.Test;

/** The application does not notice the warm-up. */
class WarmUpTest {

    @Test
    void leavesNoLogLineAndNoMeter() {
        int meters = Metrics.globalRegistry.getMeters().size();
        try (LogLines log = LogLines.ofAllLevels()) {
            WarmUp.run();
            assertThat(log.linesOfThisThread()).isEmpty();

            SimulatedCluster.of(1, 1).close();
            assertThat(log.linesOfThisThread()).as("other nodes log as before").isNotEmpty();
        }
        assertThat(Metrics.globalRegistry.getMeters()).hasSize(meters);
    }
}
