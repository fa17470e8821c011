package io.fluxgossip.node.journal;

import io.fluxgossip.node.loop.OneTimeSignal;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Delays the results of writes while the journal does not keep up. The writes are applied, but a caller that waits for
 * each result is slowed down.
 */
final class Backpressure {

    /** Completes when the journal keeps up again; null while it does. */
    private volatile @Nullable OneTimeSignal release;

    /** Safe from any thread. */
    Mono<Void> whenReleased(Scheduler delivery) {
        OneTimeSignal signal = release;
        return signal == null ? Mono.empty() : signal.asMono().publishOn(delivery);
    }

    void set(boolean isNeeded) {
        OneTimeSignal signal = release;
        if (isNeeded && signal == null) {
            release = new OneTimeSignal();
        } else if (!isNeeded && signal != null) {
            release = null;
            signal.complete();
        }
    }
}
