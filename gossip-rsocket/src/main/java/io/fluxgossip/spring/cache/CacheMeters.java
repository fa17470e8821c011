package io.fluxgossip.spring.cache;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.binder.cache.CaffeineCacheMetrics;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.cache.Cache;
import org.springframework.util.ClassUtils;

/** Registers the meters of caches over Caffeine, also for Spring Boot's {@code CacheMetricsRegistrar}. */
final class CacheMeters {

    private static final String BEAN = "gossipCacheMeterBinderProvider";

    /** The tag that Spring Boot derives from the name of the bean {@code gossipCacheManager}. */
    private static final Tag DERIVED = Tag.of("cache.manager", "gossip");

    /** The tag of Spring Boot's own manager, which dashboards expect. */
    private static final Tag USUAL = Tag.of("cache.manager", "cacheManager");

    private CacheMeters() {}

    /** Registers the meters of a cache unless it has them. */
    static void bind(MeterRegistry registry, Cache cache, Iterable<Tag> given) {
        Tags tags = Tags.of(USUAL)
                .and(Tags.of(given).stream().filter(tag -> !tag.equals(DERIVED)).toList());
        if (registry.find("cache.size").tags(tags).tag("cache", cache.getName()).meter() == null) {
            CaffeineCacheMetrics.monitor(
                    registry,
                    (com.github.benmanes.caffeine.cache.Cache<?, ?>) cache.getNativeCache(),
                    cache.getName(),
                    tags);
        }
    }

    /** Defines a {@code CacheMeterBinderProvider} of Spring Boot 4 or 3, if the application has that and Caffeine. */
    static void registerProvider(BeanDefinitionRegistry registry) {
        ClassLoader loader = CacheMeters.class.getClassLoader();
        Stream.of("cache.metrics", "actuate.metrics.cache")
                .map(place -> "org.springframework.boot." + place + ".CacheMeterBinderProvider")
                .filter(type -> ClassUtils.isPresent(type, loader) && !registry.containsBeanDefinition(BEAN))
                .filter(type -> ClassUtils.isPresent("com.github.benmanes.caffeine.cache.Cache", loader))
                .findFirst()
                .ifPresent(type -> {
                    RootBeanDefinition provider = new RootBeanDefinition(CacheMeters.class);
                    provider.setFactoryMethodName("provider");
                    provider.getConstructorArgumentValues().addIndexedArgumentValue(0, type);
                    provider.setTargetType(ClassUtils.resolveClassName(type, loader));
                    registry.registerBeanDefinition(BEAN, provider);
                });
    }

    @SuppressWarnings("unchecked") // the second parameter of getMeterBinder has this type
    static Object provider(String type) {
        Object identity = new Object();
        InvocationHandler handler = (proxy, method, arguments) -> method.getDeclaringClass() == Object.class
                ? method.invoke(identity, arguments)
                : binderOf((Cache) arguments[0], (Iterable<Tag>) arguments[1]);
        ClassLoader loader = CacheMeters.class.getClassLoader();
        return Proxy.newProxyInstance(loader, new Class<?>[] {ClassUtils.resolveClassName(type, loader)}, handler);
    }

    private static @Nullable MeterBinder binderOf(Cache cache, Iterable<Tag> tags) {
        return cache instanceof GossipCache
                        && cache.getNativeCache() instanceof com.github.benmanes.caffeine.cache.Cache
                ? registry -> bind(registry, cache, tags)
                : null;
    }
}
