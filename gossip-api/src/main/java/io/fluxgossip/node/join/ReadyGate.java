package io.fluxgossip.node.join;

import io.fluxgossip.Health;
import io.fluxgossip.model.NotReadyException;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.loop.OneTimeSignal;
import io.fluxgossip.node.loop.OrderedGate;
import io.fluxgossip.node.loop.WaitingCalls;
import io.fluxgossip.node.member.Waits;
import io.fluxgossip.protocol.GossipCore;
import io.fluxgossip.protocol.confirmation.Goal;
import io.fluxgossip.protocol.context.WaitStatus;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Follows the readiness of one topic, and delays conditional writes, such as {@code putIfAbsent} and {@code update},
 * until the topic is ready. Before that, this node could treat a key as absent that other members hold. Any thread may
 * wait at the gate.
 */
public final class ReadyGate {

    private static final Duration MAX_WAIT = Duration.ofSeconds(30);

    /**
     * Time after which members are asked about a topic without a waiting caller. A starting cluster is spared these
     * messages, and the first conditional write need not wait for them later, even if the node is cut off by then.
     */
    private static final long ASK_ANYWAY_MILLIS = 60_000;

    private enum State {
        CLOSED,
        OPEN,
        FAILED
    }

    private final Loop loop;
    private final GossipCore core;
    private final String topic;
    private final Supplier<Health> health;

    private final AtomicReference<State> state = new AtomicReference<>(State.CLOSED);

    /** Passes the end of {@link State#CLOSED}, with the reason of a failure, to the callers that wait for it. */
    private final OneTimeSignal opened = new OneTimeSignal();

    /** Whether a caller has waited, so that the members have been asked. */
    private final AtomicBoolean isAwaited = new AtomicBoolean();

    /** Starts the writes that have waited in their order, which new ones must not overtake when the gate has opened. */
    private final OrderedGate writes;

    private final WaitingCalls.Account waitingWrites;
    private final Disposable.Swap readiness = Disposables.swap();

    public ReadyGate(Loop loop, GossipCore core, String topic, Supplier<Health> health) {
        this.loop = loop;
        this.core = core;
        this.topic = topic;
        this.health = health;
        this.waitingWrites = loop.delayedCalls().newAccount("topic '" + topic + "'");
        this.writes = new OrderedGate(loop.delivery(), () -> {});
        writes.close();
    }

    /**
     * Begins to follow a topic that the core has opened. When it is ready, {@code onReady} runs and the gate opens.
     *
     * @param obstacles receives what keeps the topic from becoming ready; nothing when it is
     * @param admission is subscribed to when the entries have arrived, and completes within the loop
     */
    public void start(Waits waits, Consumer<List<String>> obstacles, Mono<Void> admission, Runnable onReady) {
        readiness.update(Flux.defer(() -> waits.follow(Goal.readiness(topic, isAwaited.get() ? 0 : ASK_ANYWAY_MILLIS)))
                .doOnNext(progress ->
                        obstacles.accept(progress.status() == WaitStatus.MET ? List.of() : progress.notes()))
                .any(progress -> progress.status() == WaitStatus.MET)
                .flatMap(admission::thenReturn)
                .subscribe(
                        isReady -> {
                            onReady.run();
                            if (state.getAndSet(State.OPEN) == State.CLOSED) {
                                writes.open();
                            }
                            opened.complete();
                        },
                        this::fail));
    }

    public boolean isOpen() {
        return state.get() == State.OPEN;
    }

    /** Fails all waiting and future callers with this error. Has no effect if the gate is open. */
    public void fail(Throwable reason) {
        readiness.dispose();
        opened.fail(reason);
        if (state.compareAndSet(State.CLOSED, State.FAILED)) {
            writes.open();
        }
    }

    /** Whether a caller waits in vain. Without a caller, the gate may be closed only because no member was asked. */
    public boolean isKeepingCallers() {
        return !isOpen() && isAwaited.get();
    }

    /** Asks the members at once, as for a waiting caller. */
    public void queryMembersUnlessOpen() {
        if (!isOpen() && !isAwaited.getAndSet(true)) {
            loop.submitInput(now -> core.hurry(now, topic));
        }
    }

    /** Completes on a thread for subscribers when the topic is ready. There is no time limit. */
    public Mono<Void> whenOpen() {
        return opened.asMono()
                .doOnSubscribe(subscription -> queryMembersUnlessOpen())
                .publishOn(loop.delivery());
    }

    /**
     * Subscribes to a write when the topic is ready: at once on the calling thread if it is ready already, and
     * otherwise later on a thread for results, in the order of the calls. Fails with a {@link NotReadyException} after
     * 30 s, and at once if too many calls are waiting.
     */
    public <T> Mono<T> runWhenOpen(Mono<T> write) {
        return Mono.defer(() -> {
            queryMembersUnlessOpen();
            Thread caller = Thread.currentThread();
            loop.advanceVirtualTimeUntil(() -> !writes.delays(caller), MAX_WAIT);
            if (isOpen() && !writes.delays(caller)) {
                return write;
            }
            return writes.pass(
                    caller, Mono.defer(() -> isOpen() ? write : opened.asMono().then(write)), this::limitWait);
        });
    }

    /** Completes when the writes that wait at the subscription have been started; at once if the topic is not ready. */
    public Mono<Void> whenWritesStarted() {
        return Mono.defer(() -> isOpen() ? writes.whenPassed() : Mono.empty());
    }

    private Mono<Void> limitWait(Mono<Void> wait) {
        Mono<Long> stillNotReady =
                Mono.delay(MAX_WAIT, loop.timers()).flatMap(due -> isOpen() ? Mono.never() : Mono.just(due));
        return waitingWrites.withPermits(
                wait.timeout(stillNotReady, Mono.error(this::notReadyError)),
                WaitingCalls.permitsFor(0),
                () -> isOpen() && loop.mayBlock());
    }

    private NotReadyException notReadyError() {
        return new NotReadyException(topic, MAX_WAIT, health.get().toString());
    }
}
