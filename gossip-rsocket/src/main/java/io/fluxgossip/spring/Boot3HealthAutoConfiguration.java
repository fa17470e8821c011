package io.fluxgossip.spring;

import io.fluxgossip.GossipNode;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.util.Map;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.util.ClassUtils;
import reactor.core.publisher.Mono;

/**
 * Adds the health indicator {@code gossip} on Spring Boot 3. Its types for health have other names, in an artifact that
 * this library is compiled against in version 4, so they are used by reflection.
 */
@AutoConfiguration(after = GossipAutoConfiguration.class)
@ConditionalOnClass(name = Boot3HealthAutoConfiguration.INDICATOR)
@ConditionalOnBean({GossipNode.class, GossipAutoConfiguration.class})
@ConditionalOnMissingBean(name = Boot3HealthAutoConfiguration.BEAN)
@ConditionalOnExpression("${management.health.gossip.enabled:${management.health.defaults.enabled:true}}")
final class Boot3HealthAutoConfiguration {
    static final String INDICATOR = "org.springframework.boot.actuate.health.ReactiveHealthIndicator";
    static final String BEAN = "gossipHealthIndicator";
    private static final String BUILDER = "org.springframework.boot.actuate.health.Health$Builder";

    private Boot3HealthAutoConfiguration() {}

    /** A bean method cannot name the type, by which Spring Boot finds the indicator. */
    @Bean
    static BeanDefinitionRegistryPostProcessor gossipHealthRegistrar() {
        return registry -> {
            if (!registry.containsBeanDefinition(BEAN)) {
                RootBeanDefinition indicator = new RootBeanDefinition(Boot3HealthAutoConfiguration.class);
                indicator.setFactoryMethodName("indicator");
                indicator.setTargetType(type(INDICATOR));
                indicator.setAutowireMode(RootBeanDefinition.AUTOWIRE_CONSTRUCTOR);
                registry.registerBeanDefinition(BEAN, indicator);
            }
        };
    }

    static Object indicator(GossipNode node) {
        Mono<Object> health = ProbeResult.of(node)
                .onErrorResume(failure -> Mono.just(new ProbeResult("DOWN", Map.of("error", failure.toString()))))
                .map(Boot3HealthAutoConfiguration::healthOf);
        return MethodHandleProxies.asInterfaceInstance(type(INDICATOR), MethodHandles.constant(Mono.class, health));
    }

    private static Object healthOf(ProbeResult readiness) {
        try {
            Class<?> type = type(BUILDER);
            Object builder = type.getConstructor().newInstance();
            type.getMethod("status", String.class).invoke(builder, readiness.status());
            type.getMethod("withDetails", Map.class).invoke(builder, readiness.details());
            return type.getMethod("build").invoke(builder);
        } catch (ReflectiveOperationException unknown) {
            throw new IllegalStateException("this version of Spring Boot 3 has an unknown " + BUILDER, unknown);
        }
    }

    private static Class<?> type(String name) {
        return ClassUtils.resolveClassName(name, Boot3HealthAutoConfiguration.class.getClassLoader());
    }
}
