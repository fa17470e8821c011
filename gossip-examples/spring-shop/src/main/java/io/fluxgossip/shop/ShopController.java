package io.fluxgossip.shop;

import org.springframework.http.MediaType;
import org.springframework.http.codec.ServerSentEvent;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Handles the requests of the page. The name of an article must be a single word. */
@RestController
class ShopController {

    private final Shop shop;
    private final Prices prices;

    ShopController(Shop shop, Prices prices) {
        this.shop = shop;
        this.prices = prices;
    }

    @GetMapping(path = "/shop", produces = MediaType.TEXT_EVENT_STREAM_VALUE)
    Flux<ServerSentEvent<Shop.View>> visit() {
        return Heartbeat.around(shop.visit());
    }

    @PutMapping("/flags/{flag}")
    Mono<Void> set(@PathVariable String flag, @RequestBody String on) {
        return shop.set(flag, Boolean.parseBoolean(on));
    }

    @PutMapping(path = "/flags/{flag}", params = "everywhere")
    Mono<Void> setEverywhere(@PathVariable String flag, @RequestBody String on) {
        return shop.setEverywhere(flag, Boolean.parseBoolean(on));
    }

    @GetMapping("/prices/{article:\\w+}")
    Mono<String> price(@PathVariable String article) {
        return Mono.fromCallable(() -> prices.of(article)).subscribeOn(Schedulers.boundedElastic());
    }

    @PutMapping("/prices/{article:\\w+}")
    Mono<Void> change(@PathVariable String article, @RequestBody String price) {
        // cache() keeps a client that disconnects from interrupting the change before its eviction.
        return Mono.<Void>fromRunnable(() -> prices.change(article, price))
                .subscribeOn(Schedulers.boundedElastic())
                .cache();
    }
}
