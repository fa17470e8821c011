package io.fluxgossip.diagnostics;

import static io.fluxgossip.fixtures.TestNodes.SPEC;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.testing.SimulatedCluster;
import org.junit.jupiter.api.Test;

/** Checks that the log names the members that delay converged state. */
class ConvergedLogTest {

    @Test
    void theMemberThatIsWaitedForIsNamedOnceAMinute() {
        try (LogLines log = new LogLines();
                SimulatedCluster cluster = SimulatedCluster.of(3, 1)) {
            cluster.node("n2").topic(SPEC);
            cluster.node("n1").topic(SPEC).converged(Ack.all()).subscribe();
            cluster.advance(ofSeconds(100));
            assertThat(log.count("topic 't'", "s: n3 (it has not opened the topic", "Ack.holders()"))
                    .isEqualTo(2);
        }
    }
}
