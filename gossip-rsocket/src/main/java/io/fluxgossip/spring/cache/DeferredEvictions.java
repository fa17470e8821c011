package io.fluxgossip.spring.cache;

import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/**
 * The evictions of one call that wait for the end of its transaction. A cancellation can end the transaction before the
 * cache is changed, so an eviction that is added afterwards is repeated at once. Safe for any thread.
 */
final class DeferredEvictions {

    private final Queue<CacheCall.Repetition> waiting = new ConcurrentLinkedQueue<>();
    private volatile boolean hasTransactionEnded;

    void add(CacheCall.Repetition eviction) {
        waiting.add(eviction);
        if (hasTransactionEnded) {
            repeat(/* wasWithin= */ true);
        }
    }

    /** Called for each subscription to the result of the call, since a retry has a transaction of its own. */
    void onSubscribed() {
        hasTransactionEnded = false;
    }

    /** Runs the waiting evictions; see {@link CacheCall.Repetition#run}. */
    void repeat(boolean wasWithin) {
        Stream.generate(waiting::poll).takeWhile(Objects::nonNull).forEach(one -> one.run(wasWithin));
    }

    /** @param wasActual false if only synchronization was active, without a transaction of a resource */
    void onTransactionEnded(boolean wasActual) {
        hasTransactionEnded = wasActual;
        repeat(wasActual);
    }

    void clear() {
        waiting.clear();
    }
}
