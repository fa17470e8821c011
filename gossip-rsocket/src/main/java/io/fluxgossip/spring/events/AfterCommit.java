package io.fluxgossip.spring.events;

import org.springframework.context.ApplicationEvent;
import org.springframework.transaction.event.TransactionalApplicationListenerAdapter;
import org.springframework.transaction.reactive.TransactionContext;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Runs an action when a {@code @TransactionalEventListener} with {@code fallbackExecution} would run. A class of its
 * own, since {@code spring-tx} is optional.
 */
final class AfterCommit {
    private AfterCommit() {}

    static void run(ApplicationEvent event, Runnable action) {
        if (isInTransaction(event)) {
            new TransactionalApplicationListenerAdapter<>(committed -> action.run()).onApplicationEvent(event);
        } else {
            action.run();
        }
    }

    /** A reactive transaction is the source of events that a {@code TransactionalEventPublisher} publishes. */
    private static boolean isInTransaction(ApplicationEvent event) {
        return (TransactionSynchronizationManager.isSynchronizationActive()
                        && TransactionSynchronizationManager.isActualTransactionActive())
                || (event.getSource() instanceof TransactionContext reactive
                        && reactive.getSynchronizations() != null
                        && reactive.isActualTransactionActive());
    }
}
