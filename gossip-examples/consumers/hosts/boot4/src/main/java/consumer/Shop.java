package consumer;

import io.fluxgossip.Change;
import io.fluxgossip.Codec;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import java.util.Map;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Mono;

/** A service with a replicated topic, and an upload that does not use it. */
@SpringBootApplication
@RestController
public class Shop {

    /** The value of the topic. */
    public record Price(String item, int cents) {}

    private final Topic<String, Price> prices;

    Shop(Topic<String, Price> prices) {
        this.prices = prices;
    }

    @Bean
    static TopicSpec<String, Price> prices() {
        return TopicSpec.of("prices", Codec.utf8(), Codec.json(Price.class));
    }

    @PutMapping("/prices/{item}")
    Mono<Void> set(@PathVariable String item) {
        return prices.put(item, new Price(item, 250)).then();
    }

    @GetMapping("/prices")
    Map<String, Price> all() {
        return prices.snapshot();
    }

    @GetMapping("/change")
    Mono<Change<String, Price>> firstChange() {
        return prices.changes().next();
    }

    @PostMapping("/upload")
    int upload(@RequestBody byte[] body) {
        return body.length;
    }

    public static void main(String[] args) {
        SpringApplication.run(Shop.class, args);
    }
}
