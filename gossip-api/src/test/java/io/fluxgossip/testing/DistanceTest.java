package io.fluxgossip.testing;

import static io.fluxgossip.fixtures.TestNodes.SPEC;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The latency between groups of a simulated cluster, and machines that lose power. */
class DistanceTest {

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(3, 1).latency(ofMillis(10));

    private long millisOfAWrite(String from, String to) {
        cluster.topics(SPEC);
        cluster.advance(ofSeconds(10));
        String key = cluster.time().toString();
        cluster.node(from).topic(SPEC).put(key, "").block();
        Topic<String, String> reader = cluster.node(to).topic(SPEC);
        return cluster.runUntil(() -> reader.containsKey(key)).toMillis();
    }

    @Test
    void latencyIsAddedInBothDirectionsAndOnlyBetweenTheGroups() {
        cluster.latency(List.of("n1", "n2"), List.of("n3"), ofMillis(70));

        assertThat(millisOfAWrite("n1", "n3")).isEqualTo(80);
        assertThat(millisOfAWrite("n3", "n2")).isEqualTo(80);
        assertThat(millisOfAWrite("n1", "n2")).isEqualTo(10);
    }

    @Test
    void laterCallReplacesTheLatencyOfItsPairs() {
        cluster.latency(List.of("n1", "n2"), List.of("n3"), ofMillis(70));
        cluster.latency(List.of("n3"), List.of("n1"), ofMillis(50));
        assertThat(millisOfAWrite("n1", "n3")).isEqualTo(60);
        assertThat(millisOfAWrite("n2", "n3")).isEqualTo(80);

        cluster.latency(List.of("n1"), List.of("n3"), Duration.ZERO);
        assertThat(millisOfAWrite("n1", "n3")).isEqualTo(10);
    }

    @Test
    void latencyOutlastsHealingAndRestarts() {
        cluster.latency(List.of("n1", "n2"), List.of("n3"), ofMillis(70));
        cluster.heal();
        cluster.crash("n3");
        cluster.restart("n3");

        assertThat(millisOfAWrite("n1", "n3")).isEqualTo(80);
    }

    @Test
    void nodeThatIsAddedLaterConnectsInFourRoundTripsIfItIsDistant() {
        cluster.latency(List.of("n1", "n2", "n3"), List.of("far"), ofMillis(90));

        assertThat(timeToConnect("far")).isEqualTo(ofMillis(4 * 200));
        assertThat(timeToConnect("near")).isEqualTo(ofMillis(20));
    }

    private Duration timeToConnect(String name) {
        GossipNode added = cluster.add(name);
        return cluster.runUntil(() -> !added.currentMembers().isEmpty());
    }

    @Test
    void closedPortRefusesADistantNodeAfterOneRoundTrip() {
        cluster.latency(List.of("n1", "n2", "n3"), List.of("far"), ofMillis(90));
        cluster.crash("n1");
        cluster.add("far");

        assertThat(cluster.runUntil(() -> cluster.counts("far").failedDials() > 0))
                .isEqualTo(ofMillis(200));
    }

    @Test
    void wrongArgumentsAreRefusedAndChangeNothing() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> cluster.latency(List.of("n1"), List.of("n2"), ofMillis(-1)))
                .withMessage("latency must be 0 or more, was PT-0.001S");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> cluster.latency(List.of("n1", "n2"), List.of("n2"), ofMillis(70)))
                .withMessageContaining("'n2' is on both sides");

        assertThat(millisOfAWrite("n1", "n2")).isEqualTo(10);
    }

    @Test
    void machineWithoutPowerAnswersNoDialUntilItsNodeIsRestarted() {
        cluster.hooks().losePower("n3");
        cluster.add("new");
        cluster.advance(ofSeconds(3));
        cluster.heal();
        cluster.advance(ofSeconds(1));
        assertThat(cluster.counts("n1").connections()).isEqualTo(3);
        assertThat(cluster.runUntil(() -> cluster.counts("new").failedDials() > 0))
                .isBetween(ofSeconds(6), ofSeconds(7));

        cluster.restart("n3");

        assertThat(millisOfAWrite("n1", "n3")).isEqualTo(10);
    }
}
