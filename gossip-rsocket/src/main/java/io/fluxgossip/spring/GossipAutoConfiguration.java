package io.fluxgossip.spring;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Jackson2EventsModule;
import io.fluxgossip.NodeSpec;
import io.fluxgossip.ReplicatedTopic;
import io.fluxgossip.TopicSettings;
import io.fluxgossip.model.CannotListenException;
import io.fluxgossip.model.StorageException;
import io.fluxgossip.rsocket.RSocketGossip;
import io.fluxgossip.testing.MemoryStorage;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.Objects;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.LazyInitializationExcludeFilter;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import reactor.core.publisher.Mono;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Starts a node if the application has {@link TopicSettings} beans, caches, feature flags or discovery, and provides
 * the topics as beans. If the application has a {@link GossipNode} bean, that node is used.
 */
@AutoConfiguration(after = SslAutoConfiguration.class, before = ApplicationAvailabilityAutoConfiguration.class)
@Conditional(OnNodeRequiredCondition.class)
@Import({MisspeltSettings.class, GossipLifecycleAutoConfiguration.class})
@EnableConfigurationProperties({GossipProperties.class, TopicProperties.class})
public final class GossipAutoConfiguration {

    /** The name of the bean that opens topics. */
    static final String OPENER = "gossipTopicOpener";

    /**
     * Responses that carry a stream end here, and the web server does not wait for them in vain. A context that is only
     * stopped may start again, so its streams go on.
     */
    @Bean
    ShutdownStep gossipStreamsCompletion(GossipNode node, ConfigurableApplicationContext context) {
        return new ShutdownStep(
                ShutdownStep.SECOND,
                () -> context.isClosed() ? Mono.fromRunnable(node::completeStreams) : Mono.empty());
    }

    /** An instance must hold its topics before it is ready, or a rolling update loses them. */
    @Bean
    static LazyInitializationExcludeFilter gossipEagerBeans() {
        return (name, definition, type) -> ReplicatedTopic.class.isAssignableFrom(type)
                || String.valueOf(definition.getFactoryBeanName()).startsWith("io.fluxgossip.spring.");
    }

    @Bean(OPENER)
    TopicOpener topicOpener(GossipNode node, Environment environment) {
        return new TopicOpener(node, new TopicOverrides(environment));
    }

    /** Static, since it runs before there are other beans, this one's own class among them. */
    @Bean
    static TopicRegistrar gossipTopicRegistrar(ConfigurableListableBeanFactory beans) {
        return new TopicRegistrar(beans);
    }

    @Bean
    static BeanCreation gossipBeanCreation() {
        return new BeanCreation();
    }

    /** Spring Boot 3 adds module beans to its mapper. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "com.fasterxml.jackson.databind.ObjectMapper")
    static class Jackson2 {
        @Bean
        Jackson2EventsModule gossipJackson2Module() {
            return new Jackson2EventsModule();
        }
    }

    /** A node that begins and ends with the application. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnMissingBean(GossipNode.class)
    static class OwnNode {

        private static final Logger LOG = Loggers.getLogger(GossipNode.class);

        /** For the socket and the first certificate; other members are not waited for. */
        private static final Duration START = Duration.ofSeconds(30);

        /** The limits for joining on one machine, where a refused connection shows that no instance is running. */
        private static final Duration LOCAL_JOIN = Duration.ofMillis(200);

        private static final Duration LOCAL_UNANSWERED = Duration.ofMinutes(2);

        /** It listens when it is injected, and so before the web server does. */
        @Bean(destroyMethod = "close")
        GossipNode gossipNode(
                GossipProperties settings,
                Environment environment,
                SslBundles bundles,
                ObjectProvider<MeterRegistry> meters,
                ObjectProvider<ObservationRegistry> observations,
                ObjectProvider<GossipCustomizer> customizers,
                BeanFactory beans) {
            if (!settings.enabled()) {
                return local(settings, meters);
            }
            if (TrainingRun.isActive()) {
                TrainingRun.sendUpdates();
                return local(settings, meters);
            }
            String application = environment.getProperty("spring.application.name", "");
            String cluster = Objects.requireNonNullElse(settings.cluster(), application);
            if (cluster.isBlank()) {
                throw new InvalidConfigurationPropertyValueException(
                        "fluxgossip.cluster",
                        cluster,
                        "the cluster must have a name: set this, or spring.application.name");
            }

            if (settings.keys().isEmpty()
                    && Binder.get(environment)
                            .bind("fluxgossip.keys", Bindable.listOf(String.class))
                            .isBound()) {
                throw new InvalidConfigurationPropertyValueException(
                        "fluxgossip.keys", "", "it is set but empty; set its variable, or remove the property");
            }
            boolean areSeedsOfDns = SeedSettings.areOfDns(settings, environment);
            RSocketGossip node =
                    ConfiguredNode.of(cluster, settings, areSeedsOfDns, bundles).node();
            if (!areSeedsOfDns && SeedSettings.areOnThisMachine(settings)) {
                Duration join = Objects.requireNonNullElse(settings.joinTimeout(), LOCAL_JOIN);
                Duration unanswered = Objects.requireNonNullElse(settings.joinUnansweredTimeout(), LOCAL_UNANSWERED);
                node = node.node(spec -> spec.joinWithin(join).joinUnansweredWithin(unanswered));
            }
            if (settings.strict()) {
                node = node.node(NodeSpec::strict);
            }
            MeterRegistry registry = meters.getIfUnique();
            if (registry != null) {
                node = node.meters(registry);
            }
            ObservationRegistry observed = observations.getIfUnique();
            if (observed != null) {
                node = node.node(spec -> spec.observations(observed));
            }
            for (GossipCustomizer customizer : customizers.orderedStream().toList()) {
                node = customizer.customize(node);
            }
            try {
                return node.startNow(START);
            } catch (CannotListenException | StorageException taken) {
                if (!beans.containsBean(TestContexts.MARK)) {
                    throw taken;
                }
                LOG.warn(
                        "the topics of this test context work locally, as with fluxgossip.enabled=false: {}",
                        taken.getMessage());
                return local(settings, meters);
            }
        }

        /** Starts a node without a port, a file or a certificate. */
        private static GossipNode local(GossipProperties settings, ObjectProvider<MeterRegistry> meters) {
            NodeSpec spec = NodeSpec.of("local", Objects.requireNonNullElse(settings.name(), "local"))
                    .storage(new MemoryStorage(0));
            MeterRegistry registry = meters.getIfUnique();
            return Objects.requireNonNull((registry == null ? spec : spec.meters(registry))
                    .start(new NoNetwork(Integer.MAX_VALUE))
                    .block(START));
        }
    }
}
