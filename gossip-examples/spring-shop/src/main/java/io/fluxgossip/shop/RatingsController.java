package io.fluxgossip.shop;

import io.fluxgossip.Diff;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.View;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.stream.Collectors;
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

    /** The ten articles with the most stars. All clients share one ranking. */
    private final View<String, Integer> best;

    RatingsController(GossipNode node, Topic<String, Integer> ratings) {
        this.ratings = ratings;
        this.best = node.viewOfMaps(ratings.view()
                .top(10, Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .map(rows -> rows.stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue))));
    }

    /** The first element resets the table, so a client may reconnect to any instance. */
    @GetMapping(path = "/ratings", produces = MediaType.TEXT_EVENT_STREAM_VALUE)
    @MessageMapping("ratings")
    Flux<Diff<String, Integer>> table() {
        return ratings.view().diffs(Duration.ofMillis(100));
    }

    /** Sends only the rows that enter, change in or leave the ranking. The client sorts them. */
    @GetMapping(path = "/ratings/best", produces = MediaType.TEXT_EVENT_STREAM_VALUE)
    Flux<Diff<String, Integer>> best() {
        return best.diffs(Duration.ofMillis(100));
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
