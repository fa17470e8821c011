package io.fluxgossip.node.pipeline;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.loop.OneTimeSignal;
import io.fluxgossip.node.loop.OrderedGate;
import io.fluxgossip.node.loop.WaitingCalls;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Makes a call wait in front of the loop for a queued {@code update} of its thread to its key, and all further calls of
 * that thread behind it. An update is repeated after a conflict, and the repetition is a new call of the loop. Without
 * this wait, it would be overtaken, and n queued updates of one key would need n² attempts.
 *
 * <p>A <i>caller</i> is a thread, or one run of an update's function. The file follows these steps:
 *
 * <ol>
 *   <li>An update that is not applied at once is recorded as queued.
 *   <li>The caller's next call to that key waits for it, and closes a gate at which the caller's further calls wait.
 *   <li>The function of an update may wait for calls of its own, which must not wait for the update. So it is a caller
 *       apart from its thread, whose later calls wait behind those of the function.
 *   <li>Closing a topic waits for all of these.
 * </ol>
 */
final class CallOrder {

    /** Identifies the current call of {@link #runApart} on this thread; null outside of it. */
    private static final ThreadLocal<@Nullable Object> RUN_APART = new ThreadLocal<>();

    /**
     * Who makes a call, and to which key.
     *
     * @param caller the thread, or the run of a function, among whose calls this one keeps its place
     * @param key null for a call that is about no single key
     */
    record Subject(Object caller, String topic, @Nullable Bytes key) {
        static Subject of(Thread thread, String topic, @Nullable Bytes key) {
            return new Subject(Objects.requireNonNullElse(RUN_APART.get(), thread), topic, key);
        }
    }

    private final Loop loop;
    private final Scheduler resultThreads;

    // Both maps are empty unless the loop is busy or a gate is closed.

    /** The end of each update that has not been applied when its subscription returned. */
    private final Map<Subject, OneTimeSignal> queuedUpdates = new ConcurrentHashMap<>();

    private final Map<Object, CallQueue> queues = new ConcurrentHashMap<>();

    /** The waiting calls of one caller, and the topics that they or their predecessors are for. */
    private record CallQueue(OrderedGate gate, Set<String> topics) {}

    CallOrder(Loop loop) {
        this.loop = loop;
        this.resultThreads = loop.delivery().resultScheduler();
    }

    // 1. An update is queued

    /**
     * Returns an update for which later writes to its key wait.
     *
     * @param attempts receives an action that has to run when an attempt has been applied
     */
    <T> Mono<T> update(Subject subject, Function<Runnable, Mono<T>> attempts) {
        OneTimeSignal ended = new OneTimeSignal();
        return afterSubscription(
                attempts.apply(ended::complete).doOnTerminate(ended::complete).doOnCancel(ended::complete), () -> {
                    if (!ended.hasHappened()) {
                        queuedUpdates.put(subject, ended);
                        ended.asMono().subscribe(null, null, () -> queuedUpdates.remove(subject, ended));
                    }
                });
    }

    // 2. Later calls wait

    /** Returns whether no call has to wait. */
    boolean isIdle() {
        return queues.isEmpty() && queuedUpdates.isEmpty();
    }

    /** Returns whether a call has to wait behind other calls that wait here. */
    boolean delays(Subject subject) {
        CallQueue queue = queues.get(subject.caller);
        return queue != null && queue.gate.delays(subject.caller);
    }

    /** Returns a call that waits at the gate of its caller, and then for an update of its key. Subscribe at once. */
    <T> Mono<T> afterQueuedUpdates(Subject subject, WaitingCalls.Account account, int permits, Mono<T> call) {
        Mono<T> whenFirst = Mono.defer(() -> afterUpdateOfKey(subject, call));
        CallQueue queue = queues.get(subject.caller);
        if (queue == null || !queue.gate.delays(subject.caller)) {
            return whenFirst;
        }
        queue.topics.add(subject.topic);
        return queue.gate.pass(subject.caller, whenFirst, wait -> account.withPermits(wait, permits, loop::mayBlock));
    }

    /** If the caller has queued an update of the key, this closes its gate until the call has been submitted. */
    private <T> Mono<T> afterUpdateOfKey(Subject subject, Mono<T> call) {
        OneTimeSignal update = queuedUpdates.get(subject);
        if (update == null || update.hasHappened()) {
            return call;
        }
        OneTimeSignal submitted = new OneTimeSignal();
        submitted.asMono().subscribe(null, null, closeGate(subject)::open);
        return update.asMono()
                .publishOn(resultThreads)
                .doOnCancel(submitted::complete)
                .then(afterSubscription(call.publishOn(resultThreads), submitted::complete));
    }

    /** The gate is closed within the atomic step, since an idle one may be removed at any time. */
    private OrderedGate closeGate(Subject subject) {
        return queues.compute(subject.caller, (caller, existing) -> {
                    CallQueue queue = existing != null
                            ? existing
                            : new CallQueue(
                                    new OrderedGate(resultThreads, () -> removeIfIdle(caller)),
                                    ConcurrentHashMap.newKeySet());
                    queue.topics.add(subject.topic);
                    queue.gate.close();
                    return queue;
                })
                .gate;
    }

    private void removeIfIdle(Object caller) {
        queues.computeIfPresent(caller, (same, queue) -> queue.gate.isIdle() ? null : queue);
    }

    // 3. The function of an update makes calls

    /** Runs code of the application on behalf of a call. Later calls of the caller wait behind those that it makes. */
    <T extends @Nullable Object> T runApart(Subject subject, Supplier<T> code) {
        Object outer = RUN_APART.get();
        Object run = new Object();
        RUN_APART.set(run);
        try {
            return code.get();
        } finally {
            RUN_APART.set(outer);
            CallQueue queue = queues.get(run);
            if (queue != null) {
                queue.gate.whenPassed().subscribe(null, null, closeGate(subject)::open);
            }
        }
    }

    // 4. A topic is closed

    /** Completes when the calls to a topic that wait here have been passed on, and their updates have ended. */
    Mono<Void> whenPassed(String topic) {
        Mono<Void> gates = Mono.defer(() -> Mono.when(queues.values().stream()
                .filter(queue -> queue.topics.contains(topic))
                .map(queue -> queue.gate.whenPassed())
                .toList()));
        Mono<Void> updates = Mono.defer(() -> Mono.when(queuedUpdates.entrySet().stream()
                .filter(update -> update.getKey().topic.equals(topic))
                .map(update -> update.getValue().asMono())
                .toList()));
        return gates.then(updates);
    }

    /** Runs an action when the subscription to a call has returned, so the call has run or is queued by then. */
    static <T> Mono<T> afterSubscription(Mono<T> call, Runnable action) {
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
