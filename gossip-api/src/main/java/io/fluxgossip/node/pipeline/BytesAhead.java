package io.fluxgossip.node.pipeline;

import io.fluxgossip.node.loop.OrderedGate;
import io.fluxgossip.protocol.context.PendingWrite;
import io.fluxgossip.protocol.store.HeapBudget;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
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

    /** Returns writes that count from their subscription until the loop takes them, or the call ends before. */
    Batch batchOf(List<PendingWrite> writes, long heapBytes) {
        return new Batch(writes, heapBytes);
    }

    /** The writes of one call. Once they are taken, a call that waits for the journal does not retain them. */
    final class Batch {
        private final AtomicReference<List<PendingWrite>> writes;
        private final long heapBytes;

        private Batch(List<PendingWrite> writes, long heapBytes) {
            this.writes = new AtomicReference<>(writes);
            this.heapBytes = heapBytes;
        }

        void begin() {
            add(heapBytes);
        }

        /** Returns the writes; none if they were taken before. */
        List<PendingWrite> take() {
            List<PendingWrite> taken = writes.getAndSet(List.of());
            if (!taken.isEmpty()) {
                add(-heapBytes);
            }
            return taken;
        }
    }

    /** Completes when the calls that wait for room have been started. */
    Mono<Void> whenPassed() {
        return Mono.defer(() -> gate.hasCalls() ? gate.whenPassed() : Mono.empty());
    }

    /** Subscribes to a call when there is room, or when no other write is ahead. */
    <T> Mono<T> whenRoom(Mono<T> call) {
        return Mono.defer(() -> gate.isIdle() ? call : gate.pass(this, call, UnaryOperator.identity()));
    }
}
