package io.fluxgossip.shop;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.http.MediaType;
import org.springframework.messaging.rsocket.RSocketRequester;

/** Checks that a plain RSocket client, without Flux Gossip, can read the live table. */
@Tag("slow")
class RatingsRouteTest {

    @Test
    void theRouteSendsAResetAndThenChangesAsJson() {
        try (RunningShop shop = RunningShop.start("")) {
            shop.ratings().put("tea", 5).block(RunningShop.LIMIT);
            RSocketRequester client = RSocketRequester.builder()
                    .dataMimeType(MediaType.APPLICATION_JSON)
                    .websocket(URI.create("ws://127.0.0.1:" + shop.port() + "/rsocket"));
            List<String> received = client.route("ratings")
                    .retrieveFlux(String.class)
                    .take(2)
                    .delayUntil(diff -> shop.ratings().remove("tea"))
                    .collectList()
                    .doFinally(end -> client.dispose())
                    .block(RunningShop.LIMIT);

            assertThat(received)
                    .containsExactly(
                            "{\"reset\":true,\"put\":{\"tea\":5},\"removed\":[]}",
                            "{\"reset\":false,\"put\":{},\"removed\":[\"tea\"]}");
            assertThat(shop.node().currentMembers()).isEmpty();
        }
    }
}
