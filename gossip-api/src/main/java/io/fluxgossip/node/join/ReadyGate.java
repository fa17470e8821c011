package io.fluxgossip.node.join;

import io.fluxgossip.Health;
import io.fluxgossip.model.NotReadyException;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.loop.WaitingCalls;
import io.fluxgossip.time.SteppedTime;
import java.time.Duration;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Delays conditional writes until their topic is ready. Before that, this node could treat a key as absent that other
 * members hold.
 */
public final class ReadyGate {

    private static final Duration MAX_WAIT = Duration.ofSeconds(30);

    private final Loop loop;
    private final String topic;
    private final Supplier<Health> health;

    /** Has the peers asked, since somebody waits for the topic. */
    private final Runnable ask;

    private final Sinks.Empty<Void> opened = Sinks.empty();
    private volatile boolean open;

    /**
     * A gate that is closed.
     *
     * @param health of the node, for the error of a write that has waited in vain
     * @param ask runs when somebody begins to wait
     */
    public ReadyGate(Loop loop, String topic, Supplier<Health> health, Runnable ask) {
        this.loop = loop;
        this.topic = topic;
        this.health = health;
        this.ask = ask;
    }

    /** Within the loop: the topic is ready. */
    public void open() {
        open = true;
        opened.tryEmitEmpty();
    }

    /** Those who wait fail, unless the topic is ready. */
    public void close(Throwable reason) {
        opened.tryEmitError(reason);
    }

    private void askUnlessOpen() {
        if (!open) {
            ask.run();
        }
    }

    /** Completes when the topic is ready, on the threads of subscribers. */
    public Mono<Void> whenOpen() {
        return opened.asMono().doOnSubscribe(waiting -> askUnlessOpen()).publishOn(loop.delivery());
    }

    /** At once on the calling thread if the topic is ready; otherwise when it is, on the threads of subscribers. */
    public <T> Mono<T> pass(Mono<T> write) {
        return Mono.defer(() -> {
            askUnlessOpen();
            if (!open && loop.timers() instanceof SteppedTime time && time.isStanding()) {
                time.runUntil(() -> open || loop.isClosed(), MAX_WAIT);
            }
            if (open) {
                return write;
            }
            Mono<Void> ready = whenOpen().timeout(MAX_WAIT, Mono.error(this::notReady), loop.timers());
            return loop.parkedCalls()
                    .during(ready, WaitingCalls.placesFor(0), () -> false, topic)
                    .then(write);
        });
    }

    private NotReadyException notReady() {
        return new NotReadyException(topic, MAX_WAIT, health.get().toString());
    }
}
