package io.fluxgossip.node.pipeline;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.loop.OneTimeSignal;
import io.fluxgossip.node.loop.OrderedGate;
import io.fluxgossip.node.loop.WaitingCalls;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Keeps the calls of each thread in order, although {@code update} is repeated after a conflict. The loop applies calls
 * in their order, but a repetition is a new call. So while an update is queued, the next write of its thread to its key
 * waits in front of the loop, and all further calls of that thread wait behind that one. Without this, n queued updates
 * of one key would also need n² attempts.
 */
final class CallOrder {

    /** Whether this thread is running the function of an update, which may wait for calls of its own. */
    private static final ThreadLocal<Boolean> IS_IN_FUNCTION = ThreadLocal.withInitial(() -> false);

    /** @param key null for a call that is about no single key */
    record Caller(Thread thread, String topic, @Nullable Bytes key) {}

    private final Loop loop;
    private final Scheduler resultThreads;

    // Both maps are empty unless the loop is busy.

    /** The end of each update that has not been applied when its subscription returned. */
    private final Map<Caller, OneTimeSignal> queuedUpdates = new ConcurrentHashMap<>();

    private final Map<Thread, OrderedGate> gates = new ConcurrentHashMap<>();

    CallOrder(Loop loop) {
        this.loop = loop;
        this.resultThreads = loop.delivery().resultScheduler();
    }

    /** Returns whether no call has to wait. */
    boolean isIdle() {
        return gates.isEmpty() && queuedUpdates.isEmpty();
    }

    /** Returns a call that waits for its turn. The caller subscribes to it at once. */
    <T> Mono<T> inTurn(Caller caller, WaitingCalls.Account account, int permits, Mono<T> call) {
        if (IS_IN_FUNCTION.get()) {
            return call;
        }
        OrderedGate gate = gates.get(caller.thread);
        return gate == null || !gate.delays(caller.thread)
                ? afterUpdate(caller, call)
                : gate.inTurn(
                        caller.thread,
                        Mono.defer(() -> afterUpdate(caller, call)),
                        turn -> account.withPermits(turn, permits, loop::mayBlock));
    }

    /** If the call has to wait for an update, this closes the gate of its thread until the call has been submitted. */
    private <T> Mono<T> afterUpdate(Caller caller, Mono<T> call) {
        OneTimeSignal update = queuedUpdates.get(caller);
        if (update == null || update.hasHappened()) {
            return call;
        }
        OneTimeSignal submitted = new OneTimeSignal();
        submitted.asMono().subscribe(null, null, closeGate(caller.thread)::open);
        return update.asMono()
                .publishOn(resultThreads)
                .doOnCancel(submitted::complete)
                .then(afterSubscription(call.publishOn(resultThreads), submitted::complete));
    }

    /** The gate is closed within the atomic step, since an idle one may be removed at any time. */
    private OrderedGate closeGate(Thread thread) {
        return gates.compute(thread, (same, existing) -> {
            OrderedGate gate = existing != null ? existing : new OrderedGate(resultThreads, () -> removeIfIdle(thread));
            gate.close();
            return gate;
        });
    }

    private void removeIfIdle(Thread thread) {
        gates.computeIfPresent(thread, (same, gate) -> gate.isIdle() ? null : gate);
    }

    /**
     * Returns an update for which later writes to its key wait.
     *
     * @param attempts receives an action that has to run when an attempt has been applied
     */
    <T> Mono<T> update(Caller caller, Function<Runnable, Mono<T>> attempts) {
        OneTimeSignal ended = new OneTimeSignal();
        return afterSubscription(
                attempts.apply(ended::complete).doOnTerminate(ended::complete).doOnCancel(ended::complete), () -> {
                    if (!ended.hasHappened()) {
                        queuedUpdates.put(caller, ended);
                        ended.asMono().subscribe(null, null, () -> queuedUpdates.remove(caller, ended));
                    }
                });
    }

    static <T extends @Nullable Object> T runFunction(Supplier<T> function) {
        boolean wasInFunction = IS_IN_FUNCTION.get();
        IS_IN_FUNCTION.set(true);
        try {
            return function.get();
        } finally {
            IS_IN_FUNCTION.set(wasInFunction);
        }
    }

    /** Completes when the calls that wait here have been passed on, and their updates have ended. */
    Mono<Void> whenPassed() {
        return Mono.defer(() -> Mono.when(
                        gates.values().stream().map(OrderedGate::whenPassed).toList()))
                .then(Mono.defer(() -> Mono.when(queuedUpdates.values().stream()
                        .map(OneTimeSignal::asMono)
                        .toList())));
    }

    private static <T> Mono<T> afterSubscription(Mono<T> call, Runnable action) {
        return new Mono<>() {
            @Override
            public void subscribe(CoreSubscriber<? super T> subscriber) {
                try {
                    call.subscribe(subscriber);
                } finally {
                    action.run();
                }
            }
        };
    }
}
