package io.fluxgossip.shop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.http.ResponseEntity;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Flux;

/** The web server waits for open responses when it shuts down, so they must end with the node's streams. */
class HeartbeatTest {

    @Test
    @Tag("slow")
    void responseWithAHeartbeatIsUnbufferedAndEndsWithItsData() {
        try (RunningShop shop = RunningShop.start("")) {
            ResponseEntity<Flux<String>> response = WebClient.create("http://127.0.0.1:" + shop.port())
                    .get()
                    .uri("/shop")
                    .retrieve()
                    .toEntityFlux(String.class)
                    .blockOptional(RunningShop.LIMIT)
                    .orElseThrow();
            List<String> events = Objects.requireNonNull(response.getBody())
                    .doOnNext(event -> shop.node().completeStreams())
                    .collectList()
                    .block(RunningShop.LIMIT);

            assertThat(events).isNotEmpty().allMatch(event -> event.contains("visitors"));
            assertThat(response.getHeaders().getFirst("X-Accel-Buffering")).isEqualTo("no");
        }
    }
}
