package io.fluxgossip.cluster;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.Seeds;
import io.fluxgossip.model.Detection;
import io.fluxgossip.storm.SampleSize;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that an isolated node reports its isolation, and that partitions of any duration heal. */
@Tag("virtual-time")
class IsolationTest {

    private final SimulatedCluster cluster = SimulatedCluster.of(
            5,
            3,
            spec -> spec.seeds(Seeds.fixed("n1:1"))
                    .detection(Detection.probing().withForgetAfter(Duration.ofHours(1))));

    private Health.State health(String name) {
        return cluster.node(name).currentHealth().state();
    }

    @Test
    @Tag("slow")
    void nodeStaysIsolatedAfterForgettingAllMembers() {
        cluster.partition("n5");
        cluster.advance(Duration.ofMinutes(SampleSize.of(75, 180)));
        assertThat(health("n5")).isEqualTo(Health.State.ISOLATED);
        assertThat(health("n1")).isEqualTo(Health.State.UP);
        cluster.heal();
        cluster.advance(Duration.ofMinutes(2));
        assertThat(health("n5")).isEqualTo(Health.State.UP);
    }

    /** The only seed that both halves know has crashed permanently. */
    @Test
    @Tag("long")
    void partitionedHalvesRejoinAfterForgettingEachOther() {
        cluster.crash("n1");
        cluster.partition(List.of(List.of("n2", "n3"), List.of("n4", "n5")));
        cluster.advance(Duration.ofHours(30));
        cluster.heal();
        cluster.advance(Duration.ofHours(1));
        assertThat(cluster.nodes()).allMatch(node -> node.currentMembers().size() == 3);
    }

    @ParameterizedTest
    @CsvSource({"50, ISOLATED", "70, UP"})
    @Tag("slow")
    void crashCountsTowardsAnIsolationForAnHour(int minutes, Health.State expected) {
        try (SimulatedCluster three = SimulatedCluster.of(3, 1)) {
            three.crash("n3");
            three.advance(ofMinutes(minutes));

            three.runUntil(three.node("n2").leave().toFuture()::isDone);
            three.advance(ofHours(1));

            assertThat(three.node("n1").currentHealth().state()).isEqualTo(expected);
        }
    }

    @Test
    @Tag("slow")
    void oldCrashDoesNotIsolateAnInstanceThatJoinedLater() {
        try (SimulatedCluster three = SimulatedCluster.of(3, 1)) {
            three.crash("n3");
            three.advance(ofMinutes(70));
            GossipNode last = three.add("n4");
            three.advance(ofMinutes(1));

            three.runUntil(three.node("n1").leave().toFuture()::isDone);
            three.runUntil(three.node("n2").leave().toFuture()::isDone);
            three.advance(ofMinutes(1));

            assertThat(last.currentHealth().state()).isEqualTo(Health.State.UP);
        }
    }
}
