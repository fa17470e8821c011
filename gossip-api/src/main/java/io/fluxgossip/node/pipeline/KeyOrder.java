package io.fluxgossip.node.pipeline;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.loop.OrderedGate;
import io.fluxgossip.node.loop.WaitingCalls;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Mono;

/**
 * Keeps the writes of one thread to one key of a topic in order, although {@code update} is repeated after a conflict.
 * The loop applies calls in their order, but a repetition is a new call. So while an update is queued, the later writes
 * of its thread to its key wait in front of the loop. Without this, n queued updates would also need n² attempts.
 */
final class KeyOrder {

    private record Writer(Thread caller, Bytes key) {}

    private final Loop loop;
    private final WaitingCalls.Account waitingWrites;

    /** The gates that are not idle. There are none unless the loop is busy. */
    private final Map<Writer, OrderedGate> gates = new ConcurrentHashMap<>();

    KeyOrder(Loop loop, WaitingCalls.Account waitingWrites) {
        this.loop = loop;
        this.waitingWrites = waitingWrites;
    }

    /** Returns a write that waits for the earlier updates. The caller subscribes to it at once. */
    <T> Mono<T> afterUpdates(Thread caller, Bytes key, int permits, Mono<T> write) {
        OrderedGate gate = gates.isEmpty() ? null : gates.get(new Writer(caller, key));
        return gate == null || !gate.holdsBack(caller)
                ? write
                : gate.inTurn(caller, write, turn -> waitingWrites.withPermits(turn, permits, loop::mayBlock));
    }

    /**
     * Works like {@link #afterUpdates}, and holds later writes back until this one is applied or has ended.
     *
     * @param attempts receives an action that has to run when an attempt has been applied
     */
    <T> Mono<T> update(Thread caller, Bytes key, Function<Runnable, Mono<T>> attempts) {
        Mono<T> holding = new Mono<>() {
            @Override
            public void subscribe(CoreSubscriber<? super T> subscriber) {
                Hold hold = new Hold(new Writer(caller, key));
                attempts.apply(hold::end)
                        .doOnTerminate(hold::end)
                        .doOnCancel(hold::end)
                        .subscribe(subscriber);
                hold.beginUnlessEnded();
            }
        };
        return afterUpdates(caller, key, WaitingCalls.permitsFor(key.size()), holding);
    }

    private void removeIfIdle(Writer writer) {
        gates.computeIfPresent(writer, (same, gate) -> gate.isIdle() ? null : gate);
    }

    /** The hold of one update. Most updates have ended when their subscription returns, and need no gate. */
    private final class Hold {

        private final Writer writer;
        private boolean hasEnded;
        private @Nullable OrderedGate held;

        Hold(Writer writer) {
            this.writer = writer;
        }

        synchronized void beginUnlessEnded() {
            if (!hasEnded) {
                // The gate is closed within the atomic step, since an idle one may be removed at any time.
                held = gates.compute(writer, (same, existing) -> {
                    OrderedGate gate = existing != null
                            ? existing
                            : new OrderedGate(loop.delivery().resultScheduler(), () -> removeIfIdle(same));
                    gate.hold();
                    return gate;
                });
            }
        }

        synchronized void end() {
            if (held != null && !hasEnded) {
                held.release();
            }
            hasEnded = true;
        }
    }
}
