package io.fluxgossip.spring.cache;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.fluxgossip.GossipNode;
import io.fluxgossip.spring.GossipAutoConfiguration;
import io.fluxgossip.spring.GossipProperties;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cache.CacheManager;
import org.springframework.cache.caffeine.CaffeineCacheManager;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/** Provides caches with Caffeine whose evictions apply to all instances. */
@AutoConfiguration(
        after = GossipAutoConfiguration.class,
        beforeName = {
            "org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration",
            "org.springframework.boot.autoconfigure.cache.CacheAutoConfiguration"
        })
@ConditionalOnClass({Caffeine.class, CaffeineCacheManager.class})
@ConditionalOnBean({GossipNode.class, GossipProperties.class})
@ConditionalOnProperty("fluxgossip.caches")
public final class GossipCacheAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean(CacheManager.class)
    GossipCacheManager gossipCacheManager(GossipNode node, Environment environment) {
        return GossipCacheManager.overCaffeine(node, environment.getProperty("spring.cache.caffeine.spec", ""));
    }
}
