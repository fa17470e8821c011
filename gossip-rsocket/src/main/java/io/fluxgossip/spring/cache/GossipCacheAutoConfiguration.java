package io.fluxgossip.spring.cache;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.fluxgossip.GossipNode;
import io.fluxgossip.spring.GossipAutoConfiguration;
import io.fluxgossip.spring.GossipProperties;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cache.CacheManager;
import org.springframework.cache.caffeine.CaffeineCacheManager;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import reactor.util.Logger;
import reactor.util.Loggers;

/** Provides caches with Caffeine whose evictions apply to all instances. */
@AutoConfiguration(
        after = GossipAutoConfiguration.class,
        beforeName = {
            "org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration",
            "org.springframework.boot.autoconfigure.cache.CacheAutoConfiguration"
        })
@ConditionalOnBean({GossipNode.class, GossipProperties.class})
@ConditionalOnProperty("fluxgossip.caches")
public final class GossipCacheAutoConfiguration {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    /** Spring Boot would fall back on a local cache, whose evictions reach no other instance. */
    @Bean
    SmartInitializingSingleton gossipCacheCheck(ListableBeanFactory beans) {
        return () -> {
            if (beans.getBeanNamesForType(GossipCacheManager.class).length == 0) {
                LOG.warn("fluxgossip.caches has no effect, so evictions reach no other instance: it needs the"
                        + " dependencies caffeine and spring-context-support, and no other CacheManager bean");
            }
        };
    }

    @Bean
    @ConditionalOnClass({Caffeine.class, CaffeineCacheManager.class})
    @ConditionalOnMissingBean(CacheManager.class)
    GossipCacheManager gossipCacheManager(GossipNode node, Environment environment) {
        return GossipCacheManager.overCaffeine(node, environment.getProperty("spring.cache.caffeine.spec", ""));
    }
}
