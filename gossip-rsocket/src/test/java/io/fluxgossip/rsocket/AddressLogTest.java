package io.fluxgossip.rsocket;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Seeds;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.fixtures.LogLines;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** What a node logs about its address. */
class AddressLogTest {

    private static final TopicSpec<String, String> FLAGS = TopicSpec.of("flags", Codec.utf8(), Codec.utf8());

    private final LogLines log = LogLines.ofAllLevels();

    @AfterEach
    void close() {
        log.close();
    }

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

    @Test
    void onlyANodeThatBeginsAloneDespiteSeedsWarnsOfItsRandomPort() {
        RSocketGossip shop = RSocketGossip.cluster("shop");
        try (GossipNode seed = shop.startNow(ofSeconds(60));
                GossipNode joiner =
                        shop.name("joiner").seeds(Seeds.fixed(seed.address())).startNow(ofSeconds(60));
                GossipNode lost = shop.name("lost")
                        .seeds(Seeds.fixed("127.0.0.1:1"))
                        .node(node -> node.joinWithin(ofMillis(50)))
                        .startNow(ofSeconds(60))) {
            Mono.when(joiner.topic(FLAGS).ready(), lost.topic(FLAGS).ready()).block(ofSeconds(60));

            assertThat(log.warnings()).singleElement().asString().contains("lost has reached none", "set bind");
        }
    }
}
