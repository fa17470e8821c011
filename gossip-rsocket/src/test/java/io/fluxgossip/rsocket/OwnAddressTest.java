package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.Seeds;
import io.fluxgossip.fixtures.Await;
import io.fluxgossip.fixtures.FreePorts;
import io.fluxgossip.fixtures.LogLines;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that a node that is bound to all interfaces advertises an address at which others can reach it. */
@Tag("long")
class OwnAddressTest {

    @Test
    void aNodeThatIsBoundToAllInterfacesIsReachedAtItsOwnAddress() {
        assumeThat(OwnAddress.find()).as("a network").isPresent();
        GossipNode everywhere =
                RSocketGossip.cluster("test").bind("0.0.0.0", 0).insecure().startNow(Cluster.LIMIT);
        assertThat(everywhere.address().host()).isEqualTo(OwnAddress.find().orElseThrow());
        GossipNode other = RSocketGossip.cluster("test")
                .seeds(Seeds.fixed(everywhere.address()))
                .startNow(Cluster.LIMIT);
        Cluster.awaitMet(other, everywhere.id().name());
        other.dispose();
        everywhere.dispose();
    }

    @Test
    void startLogsTheAddressOnceAndNoFailureForASeedThatIsTheNodeItself() {
        int port = FreePorts.next();
        try (LogLines log = LogLines.ofAllLevels()) {
            GossipNode node = RSocketGossip.cluster("test")
                    .name("quiet")
                    .bind("0.0.0.0", port)
                    .insecure()
                    .seeds(Seeds.fixed("localhost:" + port))
                    .startNow(Cluster.LIMIT);
            Await.until("it is its own only seed", () -> node.currentHealth().state() == Health.State.UP);
            node.close();

            assertThat(log.countAtAnyLevel("quiet", "0.0.0.0:" + port)).isOne();
            assertThat(log.countAtAnyLevel("quiet", "cannot connect")).isZero();
        }
    }
}
