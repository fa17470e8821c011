// src/main/java/shop/Rewrite.java
package shop;

import io.fluxgossip.*;
import io.fluxgossip.model.Entry;
import org.springframework.stereotype.Component;

@Component
class Rewrite {

    /** An update that returns its argument writes only the articles that are stored in an outdated form. */
    Rewrite(GossipNode node, Topic<String, Article> articles) {
        node.singleton("rewrite-articles")
                .run(stop -> articles.converged(Ack.holders())
                        .next()
                        .flatMapIterable(state -> state.entries().keySet())
                        .filter(id -> outlivesItsWriter(articles.entry(id)))
                        .concatMap(id -> articles.update(id, article -> article), 0)
                        .then(articles.converged(Ack.holders()).next())
                        .doOnNext(state -> System.out.println("all articles are rewritten")))
                .subscribe();
    }

    /** Owned values end with their instance, so none with the old field outlives the previous step. */
    static boolean outlivesItsWriter(Entry entry) {
        return entry != null && !entry.isOwned();
    }
}
