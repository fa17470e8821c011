package io.fluxgossip.node.pipeline;

import io.fluxgossip.node.loop.OrderedGate;
import io.fluxgossip.protocol.store.HeapBudget;
import java.util.function.UnaryOperator;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * The heap of the encoded writes of a node that wait without permits: the batches that {@link BatchWriter}s have
 * submitted ahead, and large maps. Safe for any thread.
 */
final class BytesAhead {

    /** Limit on these writes, since the entries that are being fetched may need the whole budget. */
    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 4;

    private final HeapBudget budget;

    /** Delays the encoding of large maps while earlier writes leave no room. */
    private final OrderedGate gate;

    // Guarded by this object
    private long bytes;
    private boolean isGateClosed;

    BytesAhead(HeapBudget budget, Scheduler threads) {
        this.budget = budget;
        this.gate = new OrderedGate(threads, () -> {});
    }

    HeapBudget budget() {
        return budget;
    }

    synchronized boolean hasRoom() {
        return bytes < Math.min(MAX_BYTES, budget.maxBytes() - budget.usedBytes());
    }

    void add(long change) {
        boolean wasClosed;
        boolean isClosed;
        synchronized (this) {
            bytes += change;
            wasClosed = isGateClosed;
            isClosed = bytes > 0 && !hasRoom();
            isGateClosed = isClosed;
            if (isClosed && !wasClosed) {
                gate.close();
            }
        }
        if (wasClosed && !isClosed) {
            gate.open(); // It may start the waiting calls on this thread, so the lock is not held.
        }
    }

    /** Subscribes to a call when there is room, or when no other write is ahead. */
    <T> Mono<T> whenRoom(Mono<T> call) {
        return Mono.defer(() -> gate.isIdle() ? call : gate.pass(this, call, UnaryOperator.identity()));
    }
}
