package io.fluxgossip.spring.cache;

import io.fluxgossip.GossipNode;
import java.lang.reflect.Method;
import java.util.Set;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AbstractAdvisingBeanPostProcessor;
import org.springframework.aop.support.StaticMethodMatcherPointcutAdvisor;
import org.springframework.beans.factory.ObjectProvider;

/**
 * Lets {@code DELETE /actuator/caches} reach the caches that only other instances have used. Spring Boot's endpoint
 * clears those that the local manager lists. It is advised by name, since each version of Spring Boot has it in another
 * package.
 */
@SuppressWarnings("serial") // Spring's base class is serializable, and a post-processor is never serialized.
final class CachesEndpointPostProcessor extends AbstractAdvisingBeanPostProcessor {

    private static final Set<String> ENDPOINTS = Set.of(
            "org.springframework.boot.cache.actuate.endpoint.CachesEndpoint",
            "org.springframework.boot.actuate.cache.CachesEndpoint");

    private static final String CLEAR_ALL = "clearCaches";
    private static final String CLEAR_ONE = "clearCache";

    private final ObjectProvider<GossipNode> nodes;

    CachesEndpointPostProcessor(ObjectProvider<GossipNode> nodes) {
        this.nodes = nodes;
        StaticMethodMatcherPointcutAdvisor clearing =
                new StaticMethodMatcherPointcutAdvisor((MethodInterceptor) this::clear) {
                    @Override
                    public boolean matches(Method method, Class<?> type) {
                        return method.getName().equals(CLEAR_ALL)
                                || method.getName().equals(CLEAR_ONE);
                    }
                };
        clearing.setClassFilter(type -> ENDPOINTS.contains(type.getName()));
        this.advisor = clearing;
        setProxyTargetClass(true);
    }

    /** The endpoint returns false for a cache that it does not know, which the other instances may have. */
    private @Nullable Object clear(MethodInvocation call) throws Throwable {
        Object wasFound = call.proceed();
        if (call.getMethod().getName().equals(CLEAR_ALL)) {
            send(CachedName.ALL_CACHES);
        } else if (Boolean.FALSE.equals(wasFound)) {
            send(new CachedName((String) call.getArguments()[0], null));
            return true;
        }
        return wasFound;
    }

    private void send(CachedName name) {
        nodes.stream().filter(Evictions::mayBeOpenOn).forEach(node -> {
            try (Evictions evictions = Evictions.open(node)) {
                evictions.send(name);
            }
        });
    }
}
