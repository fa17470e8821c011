package io.fluxgossip.examples;

import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.View;
import io.fluxgossip.model.Detection;
import io.fluxgossip.model.Version;
import io.fluxgossip.rsocket.RSocketGossip;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Addresses of services by name. A registration expires when its node fails or leaves. */
public final class ServiceRegistry {

    static final TopicSpec<String, String> SPEC = TopicSpec.of("services", Codec.utf8(), Codec.utf8());

    /** The address of each instance, under the key {@code service@address}. */
    private final Topic<String, String> instances;

    private final View<String, List<String>> byService;
    private final AtomicInteger picked = new AtomicInteger();

    ServiceRegistry(GossipNode node) {
        this.instances = node.topic(SPEC);
        this.byService = instances
                .view()
                .groupBy((key, address) -> key.split("@", 2)[0])
                .mapValues((service, found) -> found.values().stream().sorted().toList());
    }

    Mono<Version> register(String service, String address) {
        return instances.put(service + "@" + address, address, Put.owned());
    }

    /** The addresses now, then after each change. A node that was started again has none until it registers again. */
    Flux<List<String>> addresses(String service) {
        return byService.value(service).map(found -> found.orElse(List.of()));
    }

    /** Picks an address round-robin. Completes empty if the service has none. */
    Mono<String> pick(String service) {
        return addresses(service)
                .next()
                .filter(found -> !found.isEmpty())
                .map(found -> found.get(Math.floorMod(picked.getAndIncrement(), found.size())));
    }

    public static void main(String[] args) {
        Terminal terminal = Terminal.open(ServiceRegistry.class, args);
        terminal.print(Flux.usingWhen(
                RSocketGossip.cluster("service-registry")
                        .bind("127.0.0.1", terminal.port())
                        .seeds(terminal.seeds())
                        .node(spec -> spec.detection(Detection.probing().every(Duration.ofMillis(300))))
                        .start(),
                node -> serve(node, terminal.lines()),
                GossipNode::leave));
    }

    private static Flux<?> serve(GossipNode node, Flux<String> lines) {
        ServiceRegistry registry = new ServiceRegistry(node);
        Flux<?> shown = registry.register("orders", node.address().toString()).thenMany(registry.addresses("orders"));
        return Terminal.converse(lines, shown, enter -> registry.pick("orders").map("calls "::concat));
    }
}
