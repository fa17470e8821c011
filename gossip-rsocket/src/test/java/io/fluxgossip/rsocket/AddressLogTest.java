package io.fluxgossip.rsocket;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.GossipNode;
import io.fluxgossip.fixtures.LogLines;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** What a node logs about its address. */
class AddressLogTest {

    @AutoClose
    private final LogLines log = LogLines.ofAllLevels();

    @Test
    void nodeBehindAProxyLogsBothAddresses() {
        try (GossipNode node = RSocketGossip.cluster("shop")
                .bind("127.0.0.1", 0)
                .advertise("proxy.example", 7400)
                .startNow(ofSeconds(60))) {
            assertThat(log.countAtAnyLevel("is listening on 127.0.0.1:", ", and advertises " + node.address()))
                    .isOne();
        }
    }
}
