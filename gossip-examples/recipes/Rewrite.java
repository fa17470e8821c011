// src/main/java/shop/Rewrite.java
package shop;

import io.fluxgossip.*;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import org.springframework.stereotype.Component;

@Component
class Rewrite {

    static final Codec<Article> JSON = Codec.json(Article.class);

    Rewrite(GossipNode node, Topic<String, Article> articles) {
        node.singleton("rewrite-articles")
                .run(stop -> articles.converged(Ack.holders())
                        .next()
                        .flatMapIterable(state -> state.entries().keySet())
                        .filter(id -> needsRewrite(articles.entry(id)))
                        .concatMap(id -> articles.update(id, article -> copyOf(article)), 0)
                        .then(articles.converged(Ack.holders()).next())
                        .doOnNext(state -> System.out.println("all articles are rewritten")))
                .subscribe();
    }

    /** An update writes nothing if its function returns the object that it has received. */
    static Article copyOf(Article article) {
        return article == null ? null : new Article(article.name(), article.title());
    }

    /** Owned values end with their instance, so none with the old field outlives the previous step. */
    static boolean needsRewrite(Entry entry) {
        Bytes stored = entry == null || entry.isOwned() ? null : entry.value();
        return stored != null && !stored.equals(JSON.encode(JSON.decode(stored)));
    }
}
