package io.fluxgossip.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import java.net.URI;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.http.MediaType;
import org.springframework.messaging.rsocket.RSocketRequester;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Flux;

/** Checks that a plain RSocket client, without Flux Gossip, can read the live table, and a browser the ranking. */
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

    @Test
    void theRankingSendsOnlyTheRowsThatEnterAndLeave() {
        try (RunningShop shop = RunningShop.start("")) {
            shop.ratings()
                    .putAll(Flux.range(1, 20).map(stars -> Map.entry("article-" + stars, stars)))
                    .block(RunningShop.LIMIT);
            List<String> received = WebClient.create("http://127.0.0.1:" + shop.port())
                    .get()
                    .uri("/ratings/best")
                    .accept(MediaType.TEXT_EVENT_STREAM)
                    .retrieve()
                    .bodyToFlux(String.class)
                    .take(2)
                    .delayUntil(diff -> shop.ratings().put("tea", 99))
                    .collectList()
                    .block(RunningShop.LIMIT);

            assertThat(received)
                    .first(STRING)
                    .contains("\"reset\":true", "\"article-11\"", "\"article-20\"")
                    .doesNotContain("\"article-10\"");
            assertThat(received)
                    .last()
                    .isEqualTo("{\"reset\":false,\"put\":{\"tea\":99},\"removed\":[\"article-11\"]}");
        }
    }
}
