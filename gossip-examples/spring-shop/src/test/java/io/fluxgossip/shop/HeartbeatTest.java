package io.fluxgossip.shop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.web.reactive.function.client.WebClient;

/** The web server waits for open responses when it shuts down, so they must end with the node's streams. */
class HeartbeatTest {

    @Test
    @Tag("slow")
    void responseWithAHeartbeatEndsWithItsData() {
        try (RunningShop shop = RunningShop.start("")) {
            List<String> events = WebClient.create("http://127.0.0.1:" + shop.port())
                    .get()
                    .uri("/shop")
                    .retrieve()
                    .bodyToFlux(String.class)
                    .doOnNext(event -> shop.node().completeStreams())
                    .collectList()
                    .block(RunningShop.LIMIT);

            assertThat(events).isNotEmpty().allMatch(event -> event.contains("visitors"));
        }
    }
}
