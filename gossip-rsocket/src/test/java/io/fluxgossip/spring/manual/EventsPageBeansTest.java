package io.fluxgossip.spring.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Codec;
import io.fluxgossip.EventSpec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.TopicSpec;
import io.fluxgossip.spring.Applications;
import io.fluxgossip.spring.events.ClusterEvent;
import io.fluxgossip.spring.events.ClusterEventAutoConfiguration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;

/** Runs the example for Spring Boot in docs/events.md on two instances that have just started. */
class EventsPageBeansTest {

    /** The beans of the page. */
    @Configuration(proxyBeanMethods = false)
    static class Shop {
        private final CompletableFuture<OrderPlaced> received = new CompletableFuture<>();

        // docs begin
        /** Reaches the listeners of all instances. */
        @ClusterEvent
        record OrderPlaced(String order) {}

        @Bean
        EventSpec<OrderPlaced> orders() {
            return TopicSpec.events("orders", Codec.json(OrderPlaced.class));
        }

        void place(ApplicationEventPublisher publisher) {
            publisher.publishEvent(new OrderPlaced("tea"));
        }
        // docs end

        @EventListener
        void placed(OrderPlaced event) {
            received.complete(event);
        }
    }

    @Test
    void theFirstEventReachesTheInstanceThatStartedLast() {
        ApplicationContextRunner shop = Applications.bare()
                .withConfiguration(AutoConfigurations.of(ClusterEventAutoConfiguration.class))
                .withUserConfiguration(Shop.class);
        shop.run(one -> shop.withPropertyValues(
                        "fluxgossip.name=shop-2",
                        "fluxgossip.seeds=" + one.getBean(GossipNode.class).address())
                .run(other -> {
                    one.getBean(Shop.class).place(one);
                    assertThat(other.getBean(Shop.class).received)
                            .succeedsWithin(Applications.LIMIT)
                            .isEqualTo(new Shop.OrderPlaced("tea"));
                }));
    }
}
