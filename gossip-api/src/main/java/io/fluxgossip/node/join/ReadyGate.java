package io.fluxgossip.node.join;

import io.fluxgossip.Health;
import io.fluxgossip.model.NotReadyException;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.loop.OneTimeSignal;
import io.fluxgossip.node.loop.WaitingCalls;
import io.fluxgossip.time.SteppedTime;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;

/**
 * Delays conditional writes, such as {@code putIfAbsent} and {@code update}, until their topic is ready. Before that,
 * this node could treat a key as absent that other members hold. Each open topic has one gate, which opens once, when
 * {@link Readiness} reports the topic as ready. Any thread may wait at it.
 */
public final class ReadyGate {

    private static final Duration MAX_WAIT = Duration.ofSeconds(30);

    private final Loop loop;
    private final String topic;
    private final Supplier<Health> health;
    private final Runnable queryMembers;

    private final OneTimeSignal opened = new OneTimeSignal();
    private volatile boolean isOpen;

    /**
     * Creates a gate that is not open yet.
     *
     * @param health returns the health of the node, which explains the error of a write that has waited too long
     * @param queryMembers runs whenever a caller begins to wait, so that the topic becomes ready as soon as possible
     */
    public ReadyGate(Loop loop, String topic, Supplier<Health> health, Runnable queryMembers) {
        this.loop = loop;
        this.topic = topic;
        this.health = health;
        this.queryMembers = queryMembers;
    }

    /** Lets all waiting and future callers pass, because the topic is ready. */
    public void open() {
        assert loop.isWithin();
        isOpen = true;
        opened.complete();
    }

    /** Fails all waiting and future callers with this error. Has no effect if the gate is open. */
    public void fail(Throwable reason) {
        opened.fail(reason);
    }

    private void queryMembersUnlessOpen() {
        if (!isOpen) {
            queryMembers.run();
        }
    }

    /** Completes on a thread for subscribers when the topic is ready. There is no time limit. */
    public Mono<Void> whenOpen() {
        return opened.asMono()
                .doOnSubscribe(subscription -> queryMembersUnlessOpen())
                .publishOn(loop.delivery());
    }

    /**
     * Subscribes to a write when the topic is ready: at once on the calling thread if it is ready already, and later on
     * a thread for subscribers otherwise. Fails with a {@link NotReadyException} after 30 s, and at once if too many
     * calls are waiting.
     */
    public <T> Mono<T> runWhenOpen(Mono<T> write) {
        return Mono.defer(() -> {
            queryMembersUnlessOpen();
            // In a simulated cluster the caller drives the virtual time, so blocking on the result would never end.
            if (!isOpen && loop.timers() instanceof SteppedTime time && time.isStanding()) {
                time.runUntil(() -> isOpen || loop.isClosed(), MAX_WAIT);
            }
            if (isOpen) {
                return write;
            }
            Mono<Void> ready = whenOpen().timeout(MAX_WAIT, Mono.error(this::notReadyError), loop.timers());
            BooleanSupplier mayBlock = () -> false;
            return loop.parkedCalls()
                    .withPermits(ready, WaitingCalls.permitsFor(0), mayBlock, topic)
                    .then(write);
        });
    }

    private NotReadyException notReadyError() {
        return new NotReadyException(topic, MAX_WAIT, health.get().toString());
    }
}
