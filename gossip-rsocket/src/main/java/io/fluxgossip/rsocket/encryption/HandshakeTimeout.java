package io.fluxgossip.rsocket.encryption;

import io.netty.channel.Channel;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * The time for which the peer may be silent while one connection is set up. It begins again after each computation of
 * the TLS handshake: the peer has answered then, and has had to wait for this node's thread.
 */
public final class HandshakeTimeout {

    private final Duration limit;
    private volatile @Nullable Channel channel;

    public HandshakeTimeout(Duration limit) {
        this.limit = limit;
    }

    public void watch(Channel opened) {
        channel = opened;
    }

    /** Emits once, when the time is over. */
    public Mono<Long> whenExpired() {
        return Mono.delay(limit)
                .expand(_ -> remaining().map(Mono::delay).orElse(Mono.empty()))
                .last();
    }

    private Optional<Duration> remaining() {
        return Optional.ofNullable(channel)
                .map(opened -> opened.pipeline().get(TlsHandler.class))
                .flatMap(TlsHandler::timeSinceOwnTurn)
                .map(limit::minus)
                .filter(Duration::isPositive);
    }
}
