package io.fluxgossip.node.connection;

import io.fluxgossip.model.OverloadedException;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.transport.internal.TokenBucket;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/**
 * Limits the rate at which this node answers the requests of one peer, with a token bucket. If several requests arrive
 * while the bucket is empty, only the newest waits, since it describes best what the peer lacks.
 */
public final class RateLimiter {

    /** The sustained rate. */
    public static final int REQUESTS_PER_SECOND = 100;

    /** The capacity of the bucket. A peer that is catching up sends many requests in a row. */
    public static final int BURST = 100;

    private static final long MILLIS_PER_TOKEN = 1_000 / REQUESTS_PER_SECOND;

    private final Loop loop;
    private final String peer;
    private final TokenBucket tokens;

    /** The request that waits for the next token; null if there is none. */
    private @Nullable MonoSink<Void> waitingRequest;

    RateLimiter(Loop loop, String peer) {
        this.loop = loop;
        this.peer = peer;
        this.tokens = new TokenBucket(BURST, MILLIS_PER_TOKEN, loop.now());
    }

    /**
     * Completes when a request may be answered. Fails with an {@link OverloadedException} if a newer request
     * arrives while this one waits.
     */
    Mono<Void> acquire() {
        return Mono.create(sink -> loop.background().submit(() -> {
            if (waitingRequest == null && tokens.take(loop.now())) {
                sink.success();
                return;
            }
            MonoSink<Void> older = waitingRequest;
            waitingRequest = sink;
            if (older == null) {
                loop.schedule(
                        () -> loop.background().submit(this::admitWaitingRequest), tokens.timeUntilToken(loop.now()));
            } else {
                older.error(new OverloadedException("more than " + REQUESTS_PER_SECOND
                        + " requests per second came from " + peer + "; only the newest of them waits"));
            }
        }));
    }

    private void admitWaitingRequest() {
        MonoSink<Void> request = waitingRequest;
        waitingRequest = null;
        if (request != null) {
            tokens.take(loop.now());
            request.success();
        }
    }
}
