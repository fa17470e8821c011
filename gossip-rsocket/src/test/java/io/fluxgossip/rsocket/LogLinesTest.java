package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.GossipMeter;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.rsocket.secret.Keyring;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/** The first test leaves two nodes running that refuse each other, and the second one must not see their lines. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LogLinesTest {

    @AutoClose
    private final Cluster leftRunning = new Cluster();

    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();

    @Test
    @Order(1)
    void linesOfOwnNodesAreCaptured() {
        try (LogLines log = new LogLines()) {
            leftRunning.start("a", spec -> spec.secret(Keyring.of("the key of the first node")));
            leftRunning.start("b", spec -> spec.meters(meters));

            log.await("b@", "refused: connection to");
        }
    }

    @Test
    @Order(2)
    void linesOfTheNodesOfAnEarlierTestAreLeftOut() {
        try (LogLines log = new LogLines()) {
            double before = refusals();
            Await.until("further refusals", () -> refusals() > before + 1);

            assertThat(log.warnings()).isEmpty();
        }
    }

    private double refusals() {
        return meters.get(GossipMeter.REFUSED.meterName()).functionCounter().count();
    }
}
