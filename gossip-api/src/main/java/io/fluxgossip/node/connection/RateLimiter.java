package io.fluxgossip.node.connection;

import io.fluxgossip.model.OverloadedException;
import io.fluxgossip.node.loop.Loop;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/**
 * Limits the rate at which this node answers the requests of one peer, with a token bucket. If several requests arrive
 * while the bucket is empty, only the newest waits, since it describes best what the peer lacks.
 *
 * <p>Instead of a number of tokens, the limiter stores the time at which the bucket will be full again. Each request
 * moves that time ahead by the interval of one token.
 */
public final class RateLimiter {

    /** The sustained rate. */
    public static final int REQUESTS_PER_SECOND = 100;

    /** The capacity of the bucket. A peer that is catching up sends many requests in a row. */
    public static final int BURST = 100;

    private static final long MILLIS_PER_TOKEN = 1_000 / REQUESTS_PER_SECOND;

    private final Loop loop;
    private final String peer;

    /** The time at which the bucket is full if no more tokens are taken; in the past if it is full already. */
    private long fullAtMillis;

    /** The request that waits for the next token; null if there is none. */
    private @Nullable MonoSink<Void> waitingRequest;

    RateLimiter(Loop loop, String peer) {
        this.loop = loop;
        this.peer = peer;
    }

    /**
     * Completes when a request may be answered. Fails with an {@link OverloadedException} if a newer request
     * arrives while this one waits.
     */
    Mono<Void> acquire() {
        return Mono.create(sink -> loop.background().submit(() -> {
            if (waitingRequest == null && hasToken()) {
                takeToken();
                sink.success();
                return;
            }
            MonoSink<Void> older = waitingRequest;
            waitingRequest = sink;
            if (older == null) {
                loop.schedule(() -> loop.background().submit(this::admitWaitingRequest), millisUntilToken());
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
            takeToken();
            request.success();
        }
    }

    private boolean hasToken() {
        return millisUntilToken() == 0;
    }

    private void takeToken() {
        assert loop.isWithin();
        fullAtMillis = Math.max(fullAtMillis, loop.now()) + MILLIS_PER_TOKEN;
    }

    /**
     * Returns the time until a token is available; 0 if one is. The first line limits the debt to one bucket, so that a
     * clock that was set back does not make a peer wait for the length of that step.
     */
    private long millisUntilToken() {
        assert loop.isWithin();
        fullAtMillis = Math.min(fullAtMillis, loop.now() + BURST * MILLIS_PER_TOKEN);
        return Math.max(0, fullAtMillis - loop.now() - (BURST - 1) * MILLIS_PER_TOKEN);
    }
}
