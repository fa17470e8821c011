package io.fluxgossip.spring.cloud;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Topic;
import io.fluxgossip.fixtures.Allocations;
import io.fluxgossip.testing.SimulatedCluster;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.cloud.client.ServiceInstance;

/** A look-up decodes the offers only after a change, and always finds that change. */
class LookupsTest {

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(1, 1);

    private final Services services = new Services(cluster.node("n1"));
    private final Topic<String, Services.Offer> offers = cluster.node("n1").topic(Services.OFFERS);

    private void offer(String service, String node) {
        offers.put(node, new Services.Offer(service, node, "127.0.0.1", 8080, false, Map.of("version", "v2")))
                .block();
    }

    private List<ServiceInstance> orders() {
        return services.instancesOf("orders");
    }

    @Test
    void instancesOfOtherServicesDoNotRaiseTheCostOfALookup() {
        offer("orders", "orders-1");
        long alone = Allocations.perRun(this::orders);

        for (int i = 0; i < 300; i++) {
            offer("service-" + i % 100, "pod-" + i);
        }

        assertThat(Allocations.perRun(this::orders)).isLessThan(2 * alone);
    }

    @Test
    void lookupFindsEachChangeAtOnceAlsoDuringAShutdown() {
        assertThat(orders()).isEmpty();
        offer("orders", "orders-1");
        assertThat(orders()).hasSize(1);

        cluster.node("n1").completeStreams();
        cluster.advance(ofSeconds(1));
        offer("orders", "orders-2");
        assertThat(orders()).hasSize(2);
        offers.remove("orders-1").block();

        assertThat(orders()).extracting(ServiceInstance::getInstanceId).containsExactly("orders-2");
    }

    @Test
    void callerThatModifiesAnInstanceDoesNotAffectLaterLookups() {
        offer("orders", "orders-1");

        Objects.requireNonNull(orders().get(0).getMetadata()).clear();

        assertThat(orders().get(0).getMetadata()).containsEntry("version", "v2");
    }
}
