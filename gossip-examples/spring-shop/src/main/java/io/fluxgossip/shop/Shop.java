package io.fluxgossip.shop;

import io.fluxgossip.Ack;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.stereotype.Service;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The shop as visitors see it: the same at every instance. */
@Service
class Shop {

    private final GossipNode node;
    private final Topic<String, Boolean> flags;
    private final Topic<String, String> visitors;
    private final Flux<Map<String, Long>> visitorsByInstance;

    Shop(GossipNode node, Topic<String, Boolean> flags, @Qualifier("visitorsTopic") Topic<String, String> visitors) {
        this.node = node;
        this.flags = flags;
        this.visitors = visitors;
        this.visitorsByInstance =
                visitors.view().<String>countBy((visitor, instance) -> instance).states();
    }

    /**
     * The shop at one moment.
     *
     * @param instance the name of the instance that sends this view
     * @param visitors the number of visitors of each instance
     */
    record View(String instance, Map<String, Boolean> flags, Map<String, Long> visitors) {}

    Mono<Void> set(String flag, boolean on) {
        return flags.put(flag, on).then();
    }

    /** Sets a flag, and completes when the other instances have it, or have all failed. */
    Mono<Void> setEverywhere(String flag, boolean on) {
        return flags.put(flag, on, Put.heldBy(Ack.holders().orAlone(), Duration.ofSeconds(2)))
                .then();
    }

    /** The shop now, then after each change. A subscriber is a visitor until it cancels. */
    Flux<View> visit() {
        Flux<View> views = Flux.combineLatest(
                flags.view().states(),
                visitorsByInstance,
                (set, counts) -> new View(node.id().name(), new TreeMap<>(set), new TreeMap<>(counts)));
        return Flux.defer(() ->
                        visitors.track(UUID.randomUUID().toString(), node.id().name(), Duration.ZERO, views))
                .onBackpressureLatest();
    }
}
