package io.fluxgossip.rsocket;

import io.fluxgossip.rsocket.bounds.Bound;
import io.fluxgossip.rsocket.bounds.Bounds;
import io.netty.buffer.ByteBuf;
import io.rsocket.frame.FrameType;
import io.rsocket.plugins.RequestInterceptor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * RSocket interceptor that counts the open requests of one peer, and closes the connection if they exceed
 * {@link Bound#REQUESTS}. It also reports the requests that RSocket itself rejects: messages that exceed
 * {@link RSocketSpec#maxMessageBytes()} when their fragments are joined.
 */
final class RequestLimiter implements RequestInterceptor {

    private final int maxMessageBytes;
    private final Bounds bounds;
    private final RefusalHandler refusals;
    private final AtomicInteger openRequests = new AtomicInteger();

    RequestLimiter(RSocketSpec spec, RefusalHandler refusals) {
        this.maxMessageBytes = spec.maxMessageBytes();
        this.bounds = spec.bounds();
        this.refusals = refusals;
    }

    @Override
    public void onStart(int stream, FrameType kind, @Nullable ByteBuf metadata) {
        if (openRequests.incrementAndGet() == bounds.of(Bound.REQUESTS) + 1) {
            refusals.expel(bounds.exceeded(Bound.REQUESTS));
        }
    }

    @Override
    public void onTerminate(int stream, FrameType kind, @Nullable Throwable failure) {
        openRequests.decrementAndGet();
        if (failure != null) {
            refusals.refuseMessage("a message was not taken, the limit is " + maxMessageBytes
                    + " bytes (RSocketSpec.maxMessageBytes): " + failure.getMessage());
        }
    }

    @Override
    public void onCancel(int stream, FrameType kind) {
        openRequests.decrementAndGet();
    }

    @Override
    public void onReject(Throwable reason, FrameType kind, @Nullable ByteBuf metadata) {}

    @Override
    public void dispose() {}
}
