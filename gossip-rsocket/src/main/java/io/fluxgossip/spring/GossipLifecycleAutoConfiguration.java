package io.fluxgossip.spring;

import io.fluxgossip.GossipNode;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/**
 * Ties the start, the readiness and the end of an application to its nodes, whether the library or the application has
 * defined them.
 */
@AutoConfiguration(after = GossipAutoConfiguration.class, before = ApplicationAvailabilityAutoConfiguration.class)
@ConditionalOnBean(GossipNode.class)
final class GossipLifecycleAutoConfiguration {

    @Bean
    @ConditionalOnProperty(name = ReadinessWait.PROPERTY, matchIfMissing = true)
    static ReadinessWait gossipReadinessWait(ConfigurableApplicationContext context) {
        return new ReadinessWait(context, ReadinessWait.PATIENCE);
    }

    /** It has the name and the type of the bean that Spring Boot would define. */
    @Bean
    @ConditionalOnMissingBean(ApplicationAvailability.class)
    static HeldBackAvailability applicationAvailability(
            ConfigurableListableBeanFactory beans, ApplicationEventPublisher events) {
        return new HeldBackAvailability(beans, events);
    }

    /** Static, since it runs before there are other beans. */
    @Bean
    static LeavePostProcessor gossipLeave(ConfigurableListableBeanFactory beans) {
        return new LeavePostProcessor(beans);
    }
}
