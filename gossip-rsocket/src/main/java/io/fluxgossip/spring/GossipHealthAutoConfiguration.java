package io.fluxgossip.spring;

import io.fluxgossip.GossipNode;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.ReactiveHealthIndicator;
import org.springframework.context.annotation.Bean;

/** Adds the health indicator {@code gossip}. */
@AutoConfiguration(after = GossipAutoConfiguration.class)
@ConditionalOnClass(ReactiveHealthIndicator.class)
@ConditionalOnBean({GossipNode.class, GossipAutoConfiguration.class})
@ConditionalOnEnabledHealthIndicator("gossip")
public final class GossipHealthAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean(name = "gossipHealthIndicator")
    ReactiveHealthIndicator gossipHealthIndicator(GossipNode node) {
        return new GossipHealthIndicator(node);
    }
}
