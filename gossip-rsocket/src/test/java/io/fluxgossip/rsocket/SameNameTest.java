package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.Seeds;
import io.fluxgossip.fixtures.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that two nodes with the same name both report the conflict and identify each other. */
class SameNameTest {

    private static boolean reportsNameConflict(GossipNode node, GossipNode other) {
        Health health = node.currentHealth();
        return health.state() == Health.State.DEGRADED
                && health.toString().contains("same name, " + other.id() + " at " + other.address());
    }

    @Test
    @Tag("slow")
    void nodesWithSameNameAreDegradedAndReportEachOther() {
        try (Cluster cluster = new Cluster()) {
            GossipNode seed = cluster.start("seed");
            GossipNode first = cluster.start("twin", spec -> spec.seeds(Seeds.fixed(seed.address())));
            Cluster.awaitMet(first, "seed");
            GossipNode second = cluster.start("twin", spec -> spec.seeds(Seeds.fixed(seed.address())));
            Await.until(
                    "both report the name conflict",
                    () -> reportsNameConflict(first, second) && reportsNameConflict(second, first));
            second.leave().block(Cluster.LIMIT);
            Await.until("the name is free", () -> first.currentHealth().state() == Health.State.UP);
            assertThat(seed.currentHealth().state()).isEqualTo(Health.State.UP);
        }
    }
}
