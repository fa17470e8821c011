package io.fluxgossip.spring;

import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.reactive.AbstractReactiveTransactionManager;
import org.springframework.transaction.reactive.GenericReactiveTransaction;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import reactor.core.publisher.Mono;

/** Transaction managers for tests. */
public final class TestTransactions {
    private TestTransactions() {}

    /** Transactions without a resource. */
    public static final class Transactions extends AbstractPlatformTransactionManager {
        private final Runnable beforeCommit;

        public Transactions() {
            this(() -> {});
        }

        public Transactions(Runnable beforeCommit) {
            this.beforeCommit = beforeCommit;
        }

        @Override
        protected Object doGetTransaction() {
            return this;
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {}

        @Override
        protected void doCommit(DefaultTransactionStatus status) {
            beforeCommit.run();
        }

        @Override
        protected void doRollback(DefaultTransactionStatus status) {}
    }

    /** Reactive transactions without a resource. */
    public static final class ReactiveTransactions extends AbstractReactiveTransactionManager {
        private final Runnable beforeCommit;

        public ReactiveTransactions() {
            this(() -> {});
        }

        public ReactiveTransactions(Runnable beforeCommit) {
            this.beforeCommit = beforeCommit;
        }

        @Override
        protected Object doGetTransaction(
                org.springframework.transaction.reactive.TransactionSynchronizationManager manager) {
            return this;
        }

        @Override
        protected Mono<Void> doBegin(
                org.springframework.transaction.reactive.TransactionSynchronizationManager manager,
                Object transaction,
                TransactionDefinition definition) {
            return Mono.empty();
        }

        @Override
        protected Mono<Void> doCommit(
                org.springframework.transaction.reactive.TransactionSynchronizationManager manager,
                GenericReactiveTransaction status) {
            return Mono.fromRunnable(beforeCommit);
        }

        @Override
        protected Mono<Void> doRollback(
                org.springframework.transaction.reactive.TransactionSynchronizationManager manager,
                GenericReactiveTransaction status) {
            return Mono.empty();
        }
    }
}
