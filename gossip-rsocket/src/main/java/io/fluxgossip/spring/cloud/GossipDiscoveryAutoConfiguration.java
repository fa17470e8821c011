package io.fluxgossip.spring.cloud;

import io.fluxgossip.GossipNode;
import io.fluxgossip.node.NodeInternals;
import io.fluxgossip.spring.GossipAutoConfiguration;
import io.fluxgossip.spring.ShutdownStep;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.web.server.context.WebServerInitializedEvent;
import org.springframework.cache.Cache;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;
import org.springframework.cloud.loadbalancer.core.CachingServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.util.Logger;
import reactor.util.Loggers;
import tools.jackson.databind.json.JsonMapper;

/**
 * Registers the web server of the application with the other members, and provides theirs to Spring Cloud. The name of
 * a service is {@code spring.application.name}.
 */
@AutoConfiguration(after = GossipAutoConfiguration.class)
@ConditionalOnClass({ReactiveDiscoveryClient.class, JsonMapper.class})
@ConditionalOnBean({GossipNode.class, GossipAutoConfiguration.class})
@ConditionalOnProperty(name = "fluxgossip.discovery", matchIfMissing = true)
public final class GossipDiscoveryAutoConfiguration {

    @Bean
    Services gossipServices(GossipNode node) {
        return new Services(node);
    }

    @Bean
    ReactiveDiscoveryClient gossipDiscoveryClient(Services services) {
        return new GossipDiscoveryClient(services);
    }

    @Bean
    DiscoveryClient gossipBlockingDiscoveryClient(Services services) {
        return new GossipDiscoveryClient.Blocking(services);
    }

    @Bean
    HeartbeatEventPublisher gossipHeartbeats(Services services, ApplicationEventPublisher events) {
        return new HeartbeatEventPublisher(services, events);
    }

    /** Where there is a web server. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(WebServerInitializedEvent.class)
    @ConditionalOnProperty(name = "spring.cloud.service-registry.auto-registration.enabled", matchIfMissing = true)
    static class Offering {

        @Bean
        ApplicationListener<WebServerInitializedEvent> gossipOffer(
                Services services, GossipNode node, Environment environment) {
            return server -> {
                boolean isForManagement = server.getApplicationContext().getServerNamespace() != null;
                String name = environment.getProperty("spring.application.name", "");
                if (!isForManagement && !name.isEmpty()) {
                    String host = WebHost.of(environment, node.address().host());
                    int port = environment.getProperty(
                            "fluxgossip.discovery-port",
                            Integer.class,
                            server.getWebServer().getPort());
                    Map<String, String> metadata = new TreeMap<>(Binder.get(environment)
                            .bind("fluxgossip.tags", Bindable.mapOf(String.class, String.class))
                            .orElseGet(Map::of));
                    Optional.ofNullable(environment.getProperty("spring.cloud.loadbalancer.zone"))
                            .ifPresent(zone -> metadata.putIfAbsent("zone", zone));
                    services.offer(name, host, port, isEncrypted(environment), metadata);
                }
            };
        }

        private static boolean isEncrypted(Environment environment) {
            return environment.getProperty("server.ssl.enabled", Boolean.class, true)
                    && Stream.of("bundle", "key-store", "certificate")
                            .anyMatch(from -> environment.containsProperty("server.ssl." + from));
        }

        /**
         * Only a {@code SpringApplication} announces its readiness, so another context accepts traffic from its start.
         */
        @Bean
        @ConditionalOnProperty(name = "fluxgossip.discovery-follows-readiness", matchIfMissing = true)
        ApplicationListener<AvailabilityChangeEvent<?>> gossipOfferReadiness(
                Services services, ObjectProvider<ApplicationArguments> arguments) {
            services.setAcceptsTraffic(arguments.stream().findAny().isEmpty());
            return change -> {
                if (change.getState() instanceof ReadinessState state) {
                    services.setAcceptsTraffic(state == ReadinessState.ACCEPTING_TRAFFIC);
                }
            };
        }

        /** Before anything else of the application ends. */
        @Bean
        ShutdownStep gossipWithdrawal(Services services) {
            return new ShutdownStep(ShutdownStep.FIRST, services::withdraw);
        }
    }

    /** Where requests are balanced. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ServiceInstanceListSupplier.class)
    static class Balancing {

        private static final Logger LOG = Loggers.getLogger(GossipNode.class);

        /** Time after which a list is evicted again, in case a request has cached the one from before the change. */
        private static final Duration SECOND_EVICTION = Duration.ofMillis(100);

        /** The load balancer caches instances for 35 s by default. Evicting them makes a change apply at once. */
        @Bean(destroyMethod = "dispose")
        Disposable gossipInstanceEviction(Services services, ListableBeanFactory beans, Environment environment) {
            boolean checksHealth = environment
                    .getProperty("spring.cloud.loadbalancer.configurations", "")
                    .equals("health-check");
            if (checksHealth
                    && !environment.getProperty(
                            "spring.cloud.loadbalancer.health-check.refetch-instances", Boolean.class, false)) {
                LOG.warn("the health checks of the load balancer find new members only with"
                        + " spring.cloud.loadbalancer.health-check.refetch-instances=true");
            }
            // Spring Cloud declares its manager as no candidate for autowiring, so it cannot be injected.
            List<Cache> lists = beans.getBeansOfType(LoadBalancerCacheManager.class).values().stream()
                    .flatMap(manager -> Stream.ofNullable(
                            manager.getCache(CachingServiceInstanceListSupplier.SERVICE_INSTANCE_CACHE_NAME)))
                    .toList();
            Collection<LoadBalancerClientFactory> balancers =
                    beans.getBeansOfType(LoadBalancerClientFactory.class).values();
            return services.changedServices()
                    .contextWrite(NodeInternals.LASTING)
                    .flatMap(service -> Mono.delay(SECOND_EVICTION)
                            .thenReturn(service)
                            .flux()
                            .startWith(service))
                    .flatMapIterable(service -> spellingsOf(service, balancers))
                    .subscribe(service -> lists.forEach(cache -> cache.evict(service)));
        }

        /** Each spelling that callers use has a load balancer, and an entry in the cache, of its own. */
        private static List<String> spellingsOf(String service, Collection<LoadBalancerClientFactory> balancers) {
            Stream<String> used = balancers.stream().flatMap(factory -> factory.getContextNames().stream());
            return Stream.concat(Stream.of(service), used.filter(service::equalsIgnoreCase))
                    .distinct()
                    .toList();
        }
    }
}
