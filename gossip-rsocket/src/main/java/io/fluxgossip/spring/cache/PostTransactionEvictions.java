package io.fluxgossip.spring.cache;

import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.reactive.TransactionSynchronization;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import org.springframework.util.function.SingletonSupplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Repeats the evictions of a method after a transaction that its cache cannot see. A reactive one is in the context of
 * the subscriber, and one of the method itself may begin after an eviction with {@code beforeInvocation}.
 */
final class PostTransactionEvictions {

    /** Whether the method itself may begin and end a transaction, if that advice is within the one for caches. */
    private final SingletonSupplier<Boolean> hasManager;

    private final TransactionAttributeSource annotations =
            new AnnotationTransactionAttributeSource(/* publicMethodsOnly= */ false);

    PostTransactionEvictions(ListableBeanFactory beans) {
        hasManager = SingletonSupplier.of(() -> beans.getBeanNamesForType(ReactiveTransactionManager.class).length > 0);
    }

    boolean isTransactional(Method method, Class<?> type) {
        return annotations.getTransactionAttribute(method, type) != null;
    }

    /** Returns the result of a reactive method, which repeats the evictions when its transaction has ended. */
    @Nullable
    Object repeating(DeferredEvictions evictions, @Nullable Object result) {
        Mono<Runnable> whenEnded = registerWithTransaction(evictions);
        if (result instanceof Mono<?> mono) {
            return whenEnded.flatMap(atEnd -> mono.doOnTerminate(atEnd).doOnCancel(atEnd));
        }
        return result instanceof Publisher<?> stream
                ? whenEnded.flatMapMany(
                        atEnd -> Flux.from(stream).doOnTerminate(atEnd).doOnCancel(atEnd))
                : result;
    }

    /**
     * Leaves the repetition to the transaction of the subscriber if there is one, and emits what is left to do at the
     * end.
     */
    private Mono<Runnable> registerWithTransaction(DeferredEvictions evictions) {
        return TransactionSynchronizationManager.forCurrentTransaction()
                .doFirst(evictions::onSubscribed)
                .filter(TransactionSynchronizationManager::isSynchronizationActive)
                .<Runnable>map(transaction -> {
                    boolean isActual = transaction.isActualTransactionActive();
                    transaction.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public Mono<Void> afterCompletion(int status) {
                            return Mono.fromRunnable(() -> evictions.onTransactionEnded(isActual));
                        }
                    });
                    return () -> {};
                })
                .onErrorComplete(NoTransactionException.class)
                .switchIfEmpty(Mono.fromSupplier(
                        () -> hasManager.obtain() ? () -> evictions.repeat(/* wasWithin= */ false) : evictions::clear));
    }
}
