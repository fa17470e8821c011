package io.fluxgossip.spring.cache;

import java.util.Objects;
import java.util.Queue;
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
 */
record CacheCall(boolean isUpdate, @Nullable Queue<Repetition> deferred) {

    static final boolean HAS_SPRING_TX = ClassUtils.isPresent(
            "org.springframework.transaction.support.TransactionSynchronization", CacheCall.class.getClassLoader());

    /** Set by {@link CacheAdvicePostProcessor}; null outside of a method that evicts or updates. */
    static final ThreadLocal<@Nullable CacheCall> CURRENT = new ThreadLocal<>();

    static final CacheCall NONE = new CacheCall(false, null);

    /** What a cache does again when a transaction has ended. */
    interface Repetition {

        /** @param wasWithin whether the transaction is known to have been running when the cache was changed */
        void run(boolean wasWithin);
    }

    static CacheCall current() {
        return Objects.requireNonNullElse(CURRENT.get(), NONE);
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
