package io.fluxgossip.spring.cloud;

import java.util.List;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import reactor.core.publisher.Flux;

/** Provides the services of the members to Spring Cloud. */
record GossipDiscoveryClient(Services services) implements ReactiveDiscoveryClient {

    private static final String DESCRIPTION = "members of a gossip cluster";

    /** Members are asked before other sources, which serve what no member offers. */
    private static final int ORDER = DEFAULT_ORDER - 1;

    @Override
    public String description() {
        return DESCRIPTION;
    }

    @Override
    public Flux<ServiceInstance> getInstances(String service) {
        return Flux.defer(() -> Flux.fromIterable(new Blocking(services).getInstances(service)));
    }

    @Override
    public Flux<String> getServices() {
        return Flux.defer(() -> Flux.fromIterable(services.current().keySet()));
    }

    @Override
    public int getOrder() {
        return ORDER;
    }

    /** Provides the same services to applications without WebFlux. Its methods do not block either. */
    record Blocking(Services services) implements DiscoveryClient {
        @Override
        public String description() {
            return DESCRIPTION;
        }

        @Override
        public List<ServiceInstance> getInstances(String service) {
            return services.instancesOf(service);
        }

        @Override
        public List<String> getServices() {
            return List.copyOf(services.current().keySet());
        }

        @Override
        public int getOrder() {
            return ORDER;
        }
    }
}
