package io.fluxgossip.rsocket.encryption;

import io.netty.channel.Channel;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * The time for which the peer may be silent while one connection is set up. Time in which this node is busy does not
 * count: the limit passes in steps, each of which waits for the event loop. It begins again after each computation of
 * the TLS handshake, since the peer has answered then.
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
