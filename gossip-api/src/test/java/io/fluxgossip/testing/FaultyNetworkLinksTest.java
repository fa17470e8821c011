package io.fluxgossip.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two nodes that dial each other at once keep either connection. */
class FaultyNetworkLinksTest {

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void linkIsListedUntilBothConnectionsAreClosed(int closedFirst) {
        FaultyNetwork network = new FaultyNetwork();
        FaultyNetwork.Way way = new FaultyNetwork.Way("a", "b");
        List<FaultyNetwork.Sent> connections = List.of(network.up(way), network.up(way));
        assertThat(network.links()).hasSize(1);

        network.down(way, connections.get(closedFirst));
        assertThat(network.links()).containsExactly(new FaultyNetwork.Link("a", "b", 0, 0));

        network.down(way, connections.get(1 - closedFirst));
        assertThat(network.links()).isEmpty();
    }
}
