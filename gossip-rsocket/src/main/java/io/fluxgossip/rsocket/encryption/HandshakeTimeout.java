package io.fluxgossip.rsocket.encryption;

import io.netty.channel.Channel;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Limits how long the peer may be silent while one connection is set up.
 *
 * <p>A timer checks the connection {@value #STEPS} times within the limit. Each check runs on the event loop, so a busy
 * loop postpones the timeout. The count restarts after each TLS computation, since the peer has answered by then.
 */
public final class HandshakeTimeout {

    private static final int STEPS = 20;

    private final Duration step;
    private volatile @Nullable Channel channel;

    public HandshakeTimeout(Duration limit) {
        this.step = limit.dividedBy(STEPS);
    }

    public void watch(Channel opened) {
        channel = opened;
    }

    /** Emits once, when the time is over. */
    public Mono<?> whenExpired() {
        return Mono.delay(step)
                .flatMap(_ -> checkProgress())
                .repeat()
                .scan(0, (silentSteps, hasProgressed) -> hasProgressed ? 0 : silentSteps + 1)
                .filter(silentSteps -> silentSteps == STEPS)
                .next();
    }

    private Mono<Boolean> checkProgress() {
        Channel opened = channel;
        if (opened == null) {
            return Mono.just(false);
        }
        return Mono.fromSupplier(() -> Optional.ofNullable(opened.pipeline().get(TlsHandler.class))
                        .map(TlsHandler::takeHasComputed)
                        .orElse(false))
                .subscribeOn(Schedulers.fromExecutor(opened.eventLoop()));
    }
}
