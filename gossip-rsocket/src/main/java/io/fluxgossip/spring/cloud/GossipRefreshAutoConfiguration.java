package io.fluxgossip.spring.cloud;

import io.fluxgossip.GossipNode;
import io.fluxgossip.spring.GossipAutoConfiguration;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.cloud.endpoint.event.RefreshEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/** Adds {@code /actuator/gossiprefresh}. */
@AutoConfiguration(after = GossipAutoConfiguration.class)
@ConditionalOnClass({ConditionalOnAvailableEndpoint.class, RefreshEvent.class})
@ConditionalOnBean(GossipNode.class)
@ConditionalOnAvailableEndpoint(GossipRefreshEndpoint.class)
public final class GossipRefreshAutoConfiguration {

    @Bean
    ApplicationStart gossipApplicationStart(ApplicationContext context) {
        return new ApplicationStart(context);
    }

    @Bean
    GossipRefreshEndpoint gossipRefreshEndpoint(
            GossipNode node, Environment environment, ApplicationEventPublisher events, ApplicationStart start) {
        return new GossipRefreshEndpoint(
                node, environment.getProperty("spring.application.name", ""), events, start.whenEnded());
    }
}
