package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.ChildJvm;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.SketchKey;
import io.fluxgossip.testing.SimulatedCluster;
import io.micrometer.core.instrument.Metrics;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The application does not notice the warm-up. */
class WarmUpTest {

    @Test
    void leavesNoLogLineAndNoMeter() {
        int meters = Metrics.globalRegistry.getMeters().size();
        try (LogLines log = LogLines.ofAllLevels()) {
            WarmUp.run();
            assertThat(log.all()).isEmpty();

            SimulatedCluster.of(1, 1).close();
            assertThat(log.all()).as("other nodes log as before").isNotEmpty();
        }
        assertThat(Metrics.globalRegistry.getMeters()).hasSize(meters);
    }

    /** The JDK's own HMAC would load four more providers and its policy files. */
    @Test
    @Tag("slow")
    void firstHashOfASketchLoadsNoClassAfterTheWarmUpAndNoCipherProviderAtAll() throws IOException {
        Process process = ChildJvm.of(getClass(), List.of("-verbose:class"))
                .redirectErrorStream(true)
                .start();
        List<String> lines = process.inputReader().lines().toList();

        assertThat(lines.subList(lines.indexOf("warm"), lines.indexOf("hashed")))
                .containsExactly("warm");
        assertThat(lines)
                .noneMatch(line -> line.contains("javax.crypto.JceSecurity") || line.contains("com.sun.crypto."));
    }

    public static void main(String[] arguments) {
        WarmUp.run();
        System.out.println("warming");
        System.out.println("warm");
        var _ = new SketchKey(1, 2).hash().of(new NodeId("a", 1));
        System.out.println("hashed");
    }
}
