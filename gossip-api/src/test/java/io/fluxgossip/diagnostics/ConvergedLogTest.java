package io.fluxgossip.diagnostics;

import static io.fluxgossip.fixtures.TestNodes.SPEC;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Ack;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.fixtures.LogLines;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Checks that the log names the members that delay converged state, and warns of a majority that excludes failed
 * members.
 */
class ConvergedLogTest {

    @Test
    void theMemberThatIsWaitedForIsNamedOnceAMinute() {
        try (LogLines log = new LogLines();
                SimulatedCluster cluster = SimulatedCluster.of(3, 1)) {
            cluster.node("n2").topic(SPEC);
            cluster.node("n1").topic(SPEC).converged().subscribe();
            cluster.advance(ofSeconds(100));
            assertThat(log.count("topic 't'", "s: n3 (it has not opened the topic", "Ack.holders()"))
                    .isEqualTo(2);
        }
    }

    @Test
    void aMajorityThatLeavesOutFailedMembersCausesAWarning() {
        try (LogLines log = new LogLines();
                SimulatedCluster cluster = SimulatedCluster.of(5, 1)) {
            List<Topic<String, String>> topics = cluster.topics(SPEC);
            cluster.partition("n1", "n2");
            cluster.advance(ofMinutes(2));
            topics.forEach(topic -> topic.put("k", "v", Put.heldBy(Ack.majority(), ofSeconds(1)))
                    .subscribe());
            cluster.advance(ofSeconds(2));
            assertThat(log.count("n1@", "2 members count as a majority", "3 of 5", "Ack.of(3)"))
                    .isEqualTo(1);
        }
    }
}
