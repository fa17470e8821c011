package io.fluxgossip.spring;

import io.fluxgossip.GossipNode;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.SchedulingConfigurer;

/**
 * Ties the start, the readiness and the end of an application to its nodes, whether the library or the application has
 * defined them.
 */
@AutoConfiguration(after = GossipAutoConfiguration.class, before = ApplicationAvailabilityAutoConfiguration.class)
@ConditionalOnBean(GossipNode.class)
final class GossipLifecycleAutoConfiguration {

    /** Lets runners, jobs and requests wait for the topics. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnProperty(name = ReadinessWait.PROPERTY, matchIfMissing = true)
    static class Waiting {

        @Bean
        static StateArrival gossipStateArrival(ConfigurableApplicationContext context) {
            return new StateArrival(context);
        }

        @Bean
        static ReadinessWait gossipReadinessWait(ConfigurableApplicationContext context, StateArrival state) {
            return new ReadinessWait(context, state);
        }

        /** It is defined after the application's own configurers, so it wraps the scheduler that those have chosen. */
        @Bean
        static SchedulingConfigurer gossipStartingJobs(StateArrival state) {
            return jobs -> StartingJobs.postpone(jobs, state, ReadinessWait.PATIENCE);
        }

        /** Delays the requests of WebFlux. */
        @Configuration(proxyBeanMethods = false)
        @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
        static class InWebFlux {

            @Bean
            static StartingRequests.Reactive gossipStartingRequests(StateArrival state, BeanFactory beans) {
                return new StartingRequests.Reactive(new StartingRequests(state, beans, ReadinessWait.PATIENCE));
            }
        }

        /** Delays the requests of Spring MVC. */
        @Configuration(proxyBeanMethods = false)
        @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
        static class InServlets {

            @Bean
            static StartingRequests.Blocking gossipStartingRequests(
                    StateArrival state, BeanFactory beans, Environment environment) {
                return new StartingRequests.Blocking(
                        new StartingRequests(state, beans, ReadinessWait.PATIENCE), environment);
            }
        }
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
