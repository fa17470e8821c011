package io.fluxgossip.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Health;
import io.fluxgossip.Seeds;
import io.fluxgossip.model.Detection;
import io.fluxgossip.testing.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that an isolated node reports its isolation, and that partitions of any duration heal. */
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
        cluster.advance(Duration.ofHours(3));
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
}
