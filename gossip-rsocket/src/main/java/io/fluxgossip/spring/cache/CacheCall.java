package io.fluxgossip.spring.cache;

import java.util.Objects;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * The call of a method for which Spring has fetched a cache. A reactive method uses the cache later and on any thread,
 * so the cache has to remember its call.
 *
 * @param isUpdate whether a put without a read before it is that of {@code @CachePut}, and evicts on other instances
 * @param deferred collects what {@link PostTransactionEvictions} repeats; null if it has nothing to do for this call
 * @param caller null outside of a method that evicts or updates
 */
record CacheCall(
        boolean isUpdate,
        @Nullable DeferredEvictions deferred,
        @Nullable Caller caller) {

    static final boolean HAS_SPRING_TX = ClassUtils.isPresent(
            "org.springframework.transaction.support.TransactionSynchronization", CacheCall.class.getClassLoader());

    /** The call of this thread; null outside of a method that evicts or updates. */
    private static final ThreadLocal<@Nullable CacheCall> CURRENT = new ThreadLocal<>();

    static final CacheCall NONE = new CacheCall(false, null, null);

    /** An eviction that a cache repeats when a transaction has ended. */
    interface Repetition {

        /**
         * Repeats the eviction.
         *
         * @param wasWithin whether the transaction is known to have been running when the cache was changed
         */
        void run(boolean wasWithin);
    }

    static CacheCall current() {
        return Objects.requireNonNullElse(CURRENT.get(), NONE);
    }

    /** Runs Spring's advice, during which this call is the {@link #current()} one. */
    @Nullable
    Object invoke(MethodInterceptor advice, MethodInvocation method) throws Throwable {
        CacheCall outer = CURRENT.get();
        CURRENT.set(this);
        try {
            return advice.invoke(method);
        } finally {
            CURRENT.set(outer);
        }
    }

    /** Runs an action after the transaction of the call or of this thread, and drops it if there is none. */
    void afterTransaction(Repetition action) {
        if (deferred != null) {
            deferred.add(action);
        }
        if (HAS_SPRING_TX) {
            OfThread.register(action);
        }
    }

    /**
     * A class of its own, since {@code spring-tx} is optional. A rollback counts too: a value may be loaded from it.
     */
    private record OfThread(Repetition action) implements TransactionSynchronization {

        static void register(Repetition action) {
            if (TransactionSynchronizationManager.isSynchronizationActive()
                    && TransactionSynchronizationManager.isActualTransactionActive()) {
                TransactionSynchronizationManager.registerSynchronization(new OfThread(action));
            }
        }

        @Override
        public void afterCompletion(int status) {
            action.run(/* wasWithin= */ true);
        }
    }
}
