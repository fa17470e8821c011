package io.fluxgossip.shop;

import io.fluxgossip.Diff;
import io.fluxgossip.Topic;
import java.time.Duration;
import java.util.Map;
import org.springframework.http.MediaType;
import org.springframework.messaging.handler.annotation.MessageMapping;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A live table of ratings, for browsers and for RSocket clients. Neither is a member of the cluster. */
@RestController
class RatingsController {

    private final Topic<String, Integer> ratings;

    RatingsController(Topic<String, Integer> ratings) {
        this.ratings = ratings;
    }

    /** The first element resets the table, so a client may reconnect to any instance. */
    @GetMapping(path = "/ratings", produces = MediaType.TEXT_EVENT_STREAM_VALUE)
    @MessageMapping("ratings")
    Flux<Diff<String, Integer>> table() {
        return ratings.view().diffs(Duration.ofMillis(100));
    }

    /** Takes a JSON object with the stars of some articles. */
    @PutMapping("/ratings")
    Mono<Void> rate(@RequestBody Map<String, Integer> stars) {
        return ratings.putAll(stars);
    }

    @DeleteMapping("/ratings")
    Mono<Void> remove(@RequestParam String article) {
        return ratings.remove(article).then();
    }
}
