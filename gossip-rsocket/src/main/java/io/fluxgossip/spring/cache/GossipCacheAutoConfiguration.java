package io.fluxgossip.spring.cache;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.CaffeineSpec;
import io.fluxgossip.GossipNode;
import io.fluxgossip.spring.GossipAutoConfiguration;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cache.CacheManager;
import org.springframework.cache.caffeine.CaffeineCacheManager;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;
import reactor.util.Logger;
import reactor.util.Loggers;

/** Provides caches with Caffeine whose evictions apply to all instances. */
@AutoConfiguration(
        after = GossipAutoConfiguration.class,
        beforeName = {
            "org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration",
            "org.springframework.boot.autoconfigure.cache.CacheAutoConfiguration"
        })
@ConditionalOnBean({GossipNode.class, GossipAutoConfiguration.class})
@ConditionalOnProperty("fluxgossip.caches")
@ConditionalOnExpression("!'${spring.cache.type:}'.equalsIgnoreCase('none')")
public final class GossipCacheAutoConfiguration {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    /**
     * Spring Boot would fall back on a local cache, whose evictions reach no other instance. A {@link
     * GossipCacheManager} within another manager is no bean, so it is recognized by the topic that it has opened.
     */
    @Bean
    SmartInitializingSingleton gossipCacheCheck(ListableBeanFactory beans, ObjectProvider<GossipNode> nodes) {
        return () -> {
            Map<String, CacheManager> managers = beans.getBeansOfType(CacheManager.class); // creates lazy ones
            if (managers.isEmpty() || nodes.stream().noneMatch(Evictions::mayBeOpenOn)) {
                throw new IllegalStateException(
                        "fluxgossip.caches needs the dependencies caffeine and spring-context-support, and no other"
                                + " CacheManager bean, or evictions would reach no other instance. To keep your own, wrap it in a GossipCacheManager");
            }
        };
    }

    /** Applies to the caches of any {@link GossipCacheManager}. Static, since it runs before there are other beans. */
    @Bean
    static CacheAdvicePostProcessor gossipCacheCalls(ListableBeanFactory beans, Environment environment) {
        return new CacheAdvicePostProcessor(
                beans, environment.getProperty("fluxgossip.evict-on-cache-put", Boolean.class, true));
    }

    @Bean
    static CachesEndpointPostProcessor gossipCachesEndpoint(ObjectProvider<GossipNode> nodes) {
        return new CachesEndpointPostProcessor(nodes);
    }

    /** A bean method cannot name the type by which Spring Boot finds the provider, since each version has another. */
    @Bean
    static BeanDefinitionRegistryPostProcessor gossipCacheMetersRegistrar() {
        return CacheMeters::registerProvider;
    }

    /** The manager, and what Spring Boot offers for one with Caffeine. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({Caffeine.class, CaffeineCacheManager.class})
    @ConditionalOnMissingBean(CacheManager.class)
    static class OverCaffeine {

        /** The types of beans with which Spring Boot's own manager is configured, and this one is not. */
        private static final List<String> IGNORED_BEANS = List.of(
                "com.github.benmanes.caffeine.cache.Caffeine",
                "com.github.benmanes.caffeine.cache.CacheLoader",
                "org.springframework.boot.cache.autoconfigure.CacheManagerCustomizer",
                "org.springframework.boot.autoconfigure.cache.CacheManagerCustomizer");

        @Bean
        GossipCacheManager gossipCacheManager(
                GossipNode node,
                Environment environment,
                ObjectProvider<CaffeineSpec> specs,
                ListableBeanFactory beans) {
            warnOfIgnoredSettings(environment, beans);
            String spec = environment.getProperty(
                    "spring.cache.caffeine.spec",
                    specs.stream()
                            .map(CaffeineSpec::toParsableString)
                            .findFirst()
                            .orElse(""));
            List<String> names = Binder.get(environment)
                    .bind("spring.cache.cache-names", Bindable.listOf(String.class))
                    .orElse(List.of());
            return GossipCacheManager.overCaffeine(node, spec, Objects.requireNonNull(names));
        }

        private static void warnOfIgnoredSettings(Environment environment, ListableBeanFactory beans) {
            IGNORED_BEANS.stream()
                    .filter(type -> ClassUtils.isPresent(type, null))
                    .flatMap(type ->
                            Stream.of(beans.getBeanNamesForType(ClassUtils.resolveClassName(type, null), true, false)))
                    .forEach(bean -> LOG.warn(
                            "the bean '{}' has no effect with fluxgossip.caches; define a GossipCacheManager over your own CacheManager instead",
                            bean));
            String type = environment.getProperty("spring.cache.type", "caffeine");
            if (!type.equalsIgnoreCase("caffeine")) {
                LOG.warn("spring.cache.type={} has no effect with fluxgossip.caches, which uses Caffeine", type);
            }
        }

        /** Registers the caches that exist at the start, with the tags that Spring Boot gives them. */
        @Bean
        MeterBinder gossipCacheMeters(GossipCacheManager manager) {
            return registry -> manager.getCacheNames()
                    .forEach(name -> CacheMeters.bind(
                            registry, Objects.requireNonNull(manager.getCache(name)), Tags.of("name", name)));
        }
    }
}
