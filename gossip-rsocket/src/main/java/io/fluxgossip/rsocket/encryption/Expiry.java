package io.fluxgossip.rsocket.encryption;

import io.fluxgossip.model.internal.Durations;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Produces the daily warning that the certificate of this node expires soon or has expired. */
final class Expiry {

    private static final Duration WARNING_INTERVAL = Duration.ofDays(1);

    private Expiry() {}

    /** Emits a warning once a day, starting at {@code warnBefore} before the expiry, or at once if that has passed. */
    static Flux<String> warnings(Instant expiresAt, Duration warnBefore, Scheduler timers) {
        Duration untilFirstWarning = Duration.between(now(timers), expiresAt.minus(warnBefore));
        return Flux.interval(
                        untilFirstWarning.isNegative() ? Duration.ZERO : untilFirstWarning, WARNING_INTERVAL, timers)
                .onBackpressureDrop()
                .map(day -> now(timers).isBefore(expiresAt)
                        ? "its certificate expires at " + expiresAt + ", and no new one has been found"
                        : "its certificate has expired at " + expiresAt + ", and no connection can be opened with it");
    }

    /** Emits once, just after the expiry. */
    static Mono<Long> whenExpired(Instant expiresAt, Scheduler timers) {
        Duration left =
                Durations.bounded(Duration.between(now(timers), expiresAt).plusSeconds(1));
        return Mono.delay(left.isNegative() ? Duration.ZERO : left, timers);
    }

    private static Instant now(Scheduler timers) {
        return Instant.ofEpochMilli(timers.now(TimeUnit.MILLISECONDS));
    }
}
