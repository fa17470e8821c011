package io.fluxgossip.spring.cache;

import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cache.interceptor.BeanFactoryCacheOperationSourceAdvisor;
import org.springframework.cache.interceptor.CacheEvictOperation;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CachePutOperation;
import org.springframework.cache.interceptor.CacheableOperation;
import org.springframework.core.PriorityOrdered;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Wraps Spring's advice for caches, so that a cache knows the method that uses it. Spring passes a cache only keys and
 * values, but a put of {@code @CachePut} has to evict on other instances, and an eviction has to be repeated after the
 * method's transaction.
 *
 * <p>An advisor of its own could not be next to that advice in each order: a reactive transaction between the two
 * delays the rest of the call until the subscription.
 */
final class CacheAdvicePostProcessor implements BeanPostProcessor, PriorityOrdered {

    private static final Set<Class<?>> REACTIVE_TYPES = Set.of(Mono.class, Flux.class, Publisher.class);

    private final boolean evictsOnPut;
    private final @Nullable PostTransactionEvictions postTransaction;

    CacheAdvicePostProcessor(ListableBeanFactory beans, boolean evictsOnPut) {
        this.evictsOnPut = evictsOnPut;
        this.postTransaction = CacheCall.HAS_SPRING_TX ? new PostTransactionEvictions(beans) : null;
    }

    /** Before Spring's creator of proxies, which fetches the advisors. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof BeanFactoryCacheOperationSourceAdvisor advisor
                && advisor.getAdvice() instanceof CacheInterceptor advice) {
            advisor.setAdvice((MethodInterceptor) call -> invoke(advice, call));
        }
        return bean;
    }

    private @Nullable Object invoke(CacheInterceptor advice, MethodInvocation call) throws Throwable {
        Method method = call.getMethod();
        Class<?> type = AopProxyUtils.ultimateTargetClass(Objects.requireNonNull(call.getThis()));
        Collection<CacheOperation> operations = Objects.requireNonNullElse(
                Objects.requireNonNull(advice.getCacheOperationSource()).getCacheOperations(method, type), List.of());
        if (operations.stream().allMatch(CacheableOperation.class::isInstance)) {
            return advice.invoke(call);
        }
        boolean isUpdate = evictsOnPut && operations.stream().anyMatch(CachePutOperation.class::isInstance);
        DeferredEvictions evictions = new DeferredEvictions();
        Caller caller = new Caller();
        if (REACTIVE_TYPES.contains(method.getReturnType())) {
            Object result = switch (new CacheCall(isUpdate, evictions, caller).invoke(advice, call)) {
                case Mono<?> mono -> mono.doFirst(caller::onSubscribed);
                case Flux<?> flux -> flux.doFirst(caller::onSubscribed);
                case null -> null;
                case Object other -> other;
            };
            return postTransaction == null ? result : postTransaction.repeating(evictions, result);
        }
        if (evictsBeforeItsTransaction(operations, method, type)) {
            try {
                return new CacheCall(isUpdate, evictions, caller).invoke(advice, call);
            } finally {
                evictions.repeat(/* wasWithin= */ false);
            }
        }
        return new CacheCall(isUpdate, CacheCall.current().deferred(), caller).invoke(advice, call);
    }

    private boolean evictsBeforeItsTransaction(Collection<CacheOperation> operations, Method method, Class<?> type) {
        return postTransaction != null
                && operations.stream()
                        .anyMatch(one -> one instanceof CacheEvictOperation evict && evict.isBeforeInvocation())
                && postTransaction.isTransactional(method, type);
    }
}
