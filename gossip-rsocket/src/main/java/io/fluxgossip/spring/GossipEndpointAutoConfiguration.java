package io.fluxgossip.spring;

import io.fluxgossip.GossipNode;
import io.fluxgossip.ReplicatedTopic;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/** Adds {@code /actuator/gossip}. */
@AutoConfiguration(after = GossipAutoConfiguration.class)
@ConditionalOnClass(ConditionalOnAvailableEndpoint.class)
@ConditionalOnBean(GossipNode.class)
@ConditionalOnAvailableEndpoint(GossipEndpoint.class)
public final class GossipEndpointAutoConfiguration {

    @Bean
    GossipEndpoint gossipEndpoint(GossipNode node, ObjectProvider<ReplicatedTopic> topics, Environment environment) {
        Show values = Binder.get(environment)
                .bind("management.endpoint.gossip.show-values", Show.class)
                .orElseGet(() -> Show.NEVER);
        String zone = environment.getProperty("fluxgossip.zone", "");
        return new GossipEndpoint(
                node, zone.isBlank() ? null : zone, topics.stream().toList(), values);
    }

    @Bean
    GossipWebExtension gossipWebExtension(GossipEndpoint endpoint) {
        return new GossipWebExtension(endpoint);
    }
}
