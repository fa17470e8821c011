package io.fluxgossip.node.pipeline;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.loop.OneTimeSignal;
import io.fluxgossip.node.loop.OrderedGate;
import io.fluxgossip.node.loop.WaitingCalls;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Keeps the calls of each thread in order, although some have to wait in front of the loop. While a call waits here,
 * all further calls of its thread wait behind it. A call waits for one of two things:
 *
 * <ul>
 *   <li>The first check of its topic on a strict node; see {@link PendingChecks}.
 *   <li>A queued {@code update} of its thread to its key. An update is repeated after a conflict, and the repetition is
 *       a new call of the loop. Without this wait, n queued updates of one key would also need n² attempts.
 * </ul>
 *
 * <p>The function of an update may wait for calls of its own, so these have an order apart from their thread's.
 */
final class CallOrder {

    /** Identifies the run of an update's function on this thread; null outside such a function. */
    private static final ThreadLocal<@Nullable Object> FUNCTION_RUN = new ThreadLocal<>();

    /**
     * The author and the subject of a call.
     *
     * @param sequence the thread, or the run of a function, among whose calls this one keeps its place
     * @param key null for a call that is about no single key
     */
    record Caller(Object sequence, String topic, @Nullable Bytes key) {
        static Caller of(Thread thread, String topic, @Nullable Bytes key) {
            return new Caller(Objects.requireNonNullElse(FUNCTION_RUN.get(), thread), topic, key);
        }
    }

    private final Loop loop;
    private final Scheduler resultThreads;

    // Both maps are empty unless the loop is busy or a check is pending.

    /** The end of each update that has not been applied when its subscription returned. */
    private final Map<Caller, OneTimeSignal> queuedUpdates = new ConcurrentHashMap<>();

    private final Map<Object, OrderedGate> gates = new ConcurrentHashMap<>();

    CallOrder(Loop loop) {
        this.loop = loop;
        this.resultThreads = loop.delivery().resultScheduler();
    }

    /** Returns whether no call has to wait. */
    boolean isIdle() {
        return gates.isEmpty() && queuedUpdates.isEmpty();
    }

    /**
     * Returns a call that waits for its turn. The caller subscribes to it at once.
     *
     * @param check ends when the topic has been checked; null if the call need not wait for that
     */
    <T> Mono<T> inTurn(
            Caller caller, @Nullable OneTimeSignal check, WaitingCalls.Account account, int permits, Mono<T> call) {
        Mono<T> whenFirst = Mono.defer(() ->
                after(check, caller, Mono.defer(() -> after(queuedUpdates.get(caller), caller, call))));
        OrderedGate gate = gates.get(caller.sequence);
        return gate == null || !gate.delays(caller.sequence)
                ? whenFirst
                : gate.inTurn(caller.sequence, whenFirst, turn -> account.withPermits(turn, permits, loop::mayBlock));
    }

    /** If the signal has yet to happen, this closes the gate of the caller until the call has been submitted. */
    private <T> Mono<T> after(@Nullable OneTimeSignal signal, Caller caller, Mono<T> call) {
        if (signal == null || signal.hasHappened()) {
            return call;
        }
        OneTimeSignal submitted = new OneTimeSignal();
        submitted.asMono().subscribe(null, null, closeGate(caller.sequence)::open);
        return signal.asMono()
                .publishOn(resultThreads)
                .doOnCancel(submitted::complete)
                .then(afterSubscription(call.publishOn(resultThreads), submitted::complete));
    }

    /** The gate is closed within the atomic step, since an idle one may be removed at any time. */
    private OrderedGate closeGate(Object sequence) {
        return gates.compute(sequence, (same, existing) -> {
            OrderedGate gate =
                    existing != null ? existing : new OrderedGate(resultThreads, () -> removeIfIdle(sequence));
            gate.close();
            return gate;
        });
    }

    private void removeIfIdle(Object sequence) {
        gates.computeIfPresent(sequence, (same, gate) -> gate.isIdle() ? null : gate);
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
        Object outer = FUNCTION_RUN.get();
        FUNCTION_RUN.set(new Object());
        try {
            return function.get();
        } finally {
            FUNCTION_RUN.set(outer);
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
