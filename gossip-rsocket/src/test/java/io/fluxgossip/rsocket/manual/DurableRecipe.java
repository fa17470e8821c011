package io.fluxgossip.rsocket.manual;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.mvstore.MvStorage;
import io.fluxgossip.rsocket.RSocketGossip;
import java.nio.file.Path;
import reactor.core.publisher.Mono;

/** The example of durable topics from the documentation, as compiled code. {@link DocsTest} compares the two. */
final class DurableRecipe {

    private DurableRecipe() {}

    static Mono<Topic<String, String>> start() {
        // docs begin
        TopicSpec<String, String> flags =
                TopicSpec.of("flags", Codec.utf8(), Codec.utf8()).durable();
        RSocketGossip settings = RSocketGossip.cluster("shop").storage(MvStorage.in(Path.of("/var/lib/shop")));
        // docs end
        return settings.start().map((GossipNode started) -> started.topic(flags));
    }
}
