// src/main/java/shop/Catalog.java
package shop;

import io.fluxgossip.*;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.stereotype.Component;
import org.springframework.web.bind.annotation.*;
import reactor.core.publisher.Mono;

record Product(Map<String, String> names) {
    static Product of(Article article) {
        return new Product(Map.of("en", article.name()));
    }
}

@Component
record Catalog(Topic<String, Article> articles, Topic<String, Product> products) {

    Mono<Void> put(String id, Article article) {
        return Mono.when(articles.put(id, article), products.put(id, Product.of(article)));
    }

    Mono<Void> remove(String id) {
        return Mono.when(articles.remove(id), products.remove(id));
    }
}

@Component
class Copy {

    Copy(GossipNode node, Topic<String, Article> articles, Topic<String, Product> products) {
        View<String, Product> converted = articles.view().mapValues((id, article) -> Product.of(article));
        node.singleton("copy-articles")
                .run(stop -> articles.converged(Ack.holders())
                        .next()
                        .then(products.mirror(converted.diffs(Duration.ZERO).takeUntilOther(stop))))
                .subscribe();
    }
}

@Configuration
class ProductTopics {

    @Bean
    TopicSpec<String, Product> products() {
        return TopicSpec.of("products", Codec.utf8(), Codec.json(Product.class));
    }
}

@RestController
record ProductController(Topic<String, Product> products) {

    @GetMapping("/products")
    Map<String, Product> list() {
        return new TreeMap<>(products.snapshot());
    }
}
