// src/main/java/shop/Training.java
package shop;

import static java.time.Duration.ofSeconds;

import io.fluxgossip.*;
import io.fluxgossip.rsocket.*;
import io.fluxgossip.rsocket.secret.Keyring;
import java.util.UUID;

/** The training run for an AOT cache. Its cluster has no seeds outside this process, and no store. */
public class Training {
    static void main() {
        RSocketGossip training = RSocketGossip.cluster("training").secret(Keyring.of(UUID.randomUUID().toString()));
        // With the codecs of your own topics, the cache covers those too.
        var spec = TopicSpec.of("training", Codec.utf8(), Codec.utf8());
        try (GossipNode first = training.name("a").startNow(ofSeconds(10));
                GossipNode second = training.name("b").seeds(Seeds.fixed(first.address())).startNow(ofSeconds(10))) {
            Topic<String, String> writer = first.topic(spec);
            Topic<String, String> reader = second.topic(spec);
            reader.changes().subscribe();
            // The cache records which methods are hot, and a later start compiles those early.
            for (int update = 0; update < 2_000; update++) {
                writer.put("key", "value " + update).flatMap(reader::await).block(ofSeconds(10));
            }
            writer.remove("key").block(ofSeconds(10));
        }
    }
}
