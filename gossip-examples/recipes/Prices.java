// src/main/java/shop/Prices.java
package shop;

import java.nio.file.*;
import org.springframework.cache.annotation.*;
import org.springframework.context.annotation.Configuration;
import org.springframework.stereotype.Service;
import org.springframework.web.bind.annotation.*;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

@Configuration
@EnableCaching
class Caching {}

@Service
class Prices {

    @Cacheable("prices")
    public Mono<String> read(String article) {
        return Mono.fromCallable(() -> Files.readString(Path.of(article + ".price")))
                .subscribeOn(Schedulers.boundedElastic());
    }

    @CacheEvict(cacheNames = "prices", key = "#article")
    public Mono<Void> change(String article, String price) {
        return Mono.fromCallable(() -> Files.writeString(Path.of(article + ".price"), price))
                .subscribeOn(Schedulers.boundedElastic())
                .then();
    }
}

@RestController
record PriceController(Prices prices) {

    @GetMapping("/prices/{article:\\w+}")
    Mono<String> read(@PathVariable String article) {
        return prices.read(article);
    }

    @PutMapping("/prices/{article:\\w+}/{price}")
    Mono<Void> change(@PathVariable String article, @PathVariable String price) {
        return prices.change(article, price).cache();
    }
}
