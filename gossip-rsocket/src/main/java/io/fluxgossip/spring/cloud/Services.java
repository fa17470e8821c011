package io.fluxgossip.spring.cloud;

import io.fluxgossip.Agreement;
import io.fluxgossip.Codec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.Put;
import io.fluxgossip.Topic;
import io.fluxgossip.TopicSpec;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The instances of services by name. Each belongs to the member that offers it. */
final class Services {

    static final TopicSpec<String, Offer> OFFERS = TopicSpec.of("services", Codec.utf8(), Codec.json(Offer.class));

    /** For others to hear that an offer is withdrawn, at most; and for requests that are on their way by then. */
    private static final Duration HEARD = Duration.ofSeconds(1);

    private static final Duration ON_THEIR_WAY = Duration.ofMillis(250);

    private final GossipNode node;
    private final Topic<String, Offer> offers;
    private final Flux<Map<String, List<ServiceInstance>>> instances;
    private final Disposable.Swap offering = Disposables.swap();

    /** A service at an address, offered by a node. */
    record Offer(String service, String node, String host, int port, boolean secure, Map<String, String> metadata) {

        ServiceInstance instance() {
            return new DefaultServiceInstance(node, service, host, port, secure, metadata);
        }
    }

    Services(GossipNode node) {
        this.node = node;
        this.offers = node.topic(OFFERS);
        this.instances =
                offers.states().map(now -> byService(now.entries())).replay(1).autoConnect(0);
    }

    private static Map<String, List<ServiceInstance>> byService(Map<String, Offer> offered) {
        return offered.values().stream()
                .sorted(Comparator.comparing(Offer::node))
                .map(Offer::instance)
                .collect(Collectors.groupingBy(ServiceInstance::getServiceId, TreeMap::new, Collectors.toList()));
    }

    /** All that are there, by the name of the service: now, then after each change. */
    Flux<Map<String, List<ServiceInstance>>> all() {
        return instances;
    }

    /** Those of one service: now, then after each change. */
    Flux<List<ServiceInstance>> of(String service) {
        return instances.map(all -> all.getOrDefault(service, List.of())).distinctUntilChanged();
    }

    /** From now on others find this, once this node holds what they hold. */
    void offer(String service, String host, int port, boolean secure, Map<String, String> metadata) {
        Offer offer = new Offer(service, node.id().name(), host, port, secure, metadata);
        offering.update(node.ready()
                .then(offers.put(offer.node(), offer, Put.owned()))
                .onErrorComplete()
                .subscribe());
    }

    /** Completes when all members know that nothing is offered here any more, or have had a second to hear of it. */
    Mono<Void> withdraw() {
        offering.update(Disposables.disposed()); // a context that starts again offers again

        return offers.remove(node.id().name())
                .thenMany(offers.agreement())
                .takeUntil(Agreement::isComplete)
                .take(HEARD)
                .then(Mono.delay(ON_THEIR_WAY))
                .onErrorComplete()
                .then();
    }
}
