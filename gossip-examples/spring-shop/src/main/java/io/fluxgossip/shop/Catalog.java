package io.fluxgossip.shop;

import io.fluxgossip.Ack;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import java.util.Map;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Mono;

/** The articles, which one instance imports for all. A request waits until the first import is complete. */
@RestController
class Catalog {

    private final Topic<String, String> articles;
    private final Mono<String> importer;

    /** The names of the articles by their ids, and the instance that has imported them last. */
    record Listing(String importer, Map<String, String> articles) {}

    Catalog(
            GossipNode node,
            @Qualifier("articlesTopic") Topic<String, String> articles,
            @Qualifier("importsTopic") Topic<String, String> imports) {
        this.articles = articles;
        node.singleton("catalog")
                .run(stop -> articles.mirrorMaps(load())
                        .then(articles.converged(Ack.holders().orAlone()).next())
                        .then(imports.put("catalog", node.id().name())))
                .subscribe();
        Mono<String> imported =
                imports.view().value("catalog").flatMap(Mono::justOrEmpty).next();
        this.importer = imported;
    }

    private static Mono<Map<String, String>> load() {
        return Mono.just(Map.of("tea", "Green tea", "cup", "Cup of porcelain"));
    }

    @GetMapping("/catalog")
    Mono<Listing> list() {
        return importer.map(name -> new Listing(name, articles.snapshot()));
    }
}
