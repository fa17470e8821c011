package io.fluxgossip.node.loop;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.core.scheduler.Scheduler;

/**
 * Delays calls, and later starts them in their order, one after the other on one thread. The gate is open unless it was
 * closed more often than opened. A call passes an open gate at once, unless earlier calls of its caller have not been
 * started yet. A caller is any object that stands for calls that keep their order, usually a thread. Safe for any
 * thread.
 */
public final class OrderedGate {

    private final Scheduler threads;
    private final Runnable onIdle;

    // Guarded by this object

    /** The waiting calls in their order, with their callers. Each holds permits of {@link WaitingCalls}. */
    private final Map<MonoSink<Void>, Object> waiting = new LinkedHashMap<>();

    /** The number of calls of each caller that wait or are being started. */
    private final Map<Object, Integer> countByCaller = new HashMap<>();

    private int closures;

    /** Whether a task for starting the waiting calls is scheduled or running. */
    private boolean isStarting;

    /** The thread that runs that task. Calls that it makes itself pass, since it may wait for them. */
    private @Nullable Thread starter;

    /** Whether the gate is open and has no calls. It is written under the lock. */
    private volatile boolean isIdle = true;

    /** @param onIdle runs when the gate may have become idle */
    public OrderedGate(Scheduler threads, Runnable onIdle) {
        this.threads = threads;
        this.onIdle = onIdle;
    }

    public boolean isIdle() {
        return isIdle;
    }

    /** Closes the gate until {@link #open} is called as often. */
    public synchronized void close() {
        closures++;
        isIdle = false;
    }

    public void open() {
        boolean needsStart;
        synchronized (this) {
            closures--;
            needsStart = closures == 0 && !isStarting && !waiting.isEmpty();
            isStarting |= needsStart;
            isIdle = closures == 0 && !isStarting;
        }
        if (needsStart) {
            threads.schedule(this::startWaitingCalls);
        } else {
            onIdle.run();
        }
    }

    /** Returns whether a call of this caller has to wait. */
    public boolean delays(Object caller) {
        if (isIdle) {
            return false;
        }
        synchronized (this) {
            return closures > 0
                    || (countByCaller.containsKey(caller)
                            && !Thread.currentThread().equals(starter));
        }
    }

    /**
     * Returns a call that is subscribed to when the gate lets it pass. Its result is emitted by another task, so that a
     * caller that blocks there delays no other call.
     *
     * @param limit bounds the wait, for example in time
     */
    public <T> Mono<T> pass(Object caller, Mono<T> call, UnaryOperator<Mono<Void>> limit) {
        return limit.apply(whenReleased(caller, () -> delays(caller))).then(call.publishOn(threads));
    }

    /** Returns whether a call waits here, or is being started. */
    public synchronized boolean hasCalls() {
        return !countByCaller.isEmpty();
    }

    /** Completes when the gate is open, and the calls that wait at the subscription have been started. */
    public Mono<Void> whenPassed() {
        return whenReleased(this, () -> !isIdle);
    }

    private Mono<Void> whenReleased(Object caller, BooleanSupplier hasToWait) {
        return Mono.create(sink -> {
            if (tryEnqueue(sink, caller, hasToWait)) {
                sink.onCancel(() -> cancel(sink));
            } else {
                sink.success();
            }
        });
    }

    private synchronized boolean tryEnqueue(MonoSink<Void> call, Object caller, BooleanSupplier hasToWait) {
        if (!hasToWait.getAsBoolean()) {
            return false;
        }
        waiting.put(call, caller);
        countByCaller.merge(caller, 1, Integer::sum);
        return true;
    }

    private synchronized void cancel(MonoSink<Void> call) {
        Object caller = waiting.remove(call);
        if (caller != null) {
            countDown(caller);
        }
    }

    private synchronized void countDown(Object caller) {
        countByCaller.computeIfPresent(caller, (same, count) -> count == 1 ? null : count - 1);
    }

    private void startWaitingCalls() {
        for (Map.Entry<MonoSink<Void>, Object> next = takeNext(); next != null; next = takeNext()) {
            try {
                WaitingCalls.deliverResult(next.getKey()::success);
            } catch (RuntimeException | Error ofCaller) {
                SerialLoop.logFailure(ofCaller);
            }
            countDown(next.getValue());
        }
        onIdle.run();
    }

    /** Removes the first waiting call. If there is none, or the gate has closed again, it ends the task instead. */
    private synchronized Map.@Nullable Entry<MonoSink<Void>, Object> takeNext() {
        if (closures > 0 || waiting.isEmpty()) {
            isStarting = false;
            starter = null;
            isIdle = closures == 0;
            return null;
        }
        starter = Thread.currentThread();
        Map.Entry<MonoSink<Void>, Object> first =
                Map.Entry.copyOf(waiting.entrySet().iterator().next());
        waiting.remove(first.getKey());
        return first;
    }
}
