package io.fluxgossip.rsocket.encryption;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.SslHandler;
import java.net.SocketException;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLEngine;
import reactor.core.publisher.Mono;

/**
 * Netty's TLS handler, with the computations of its handshake on another thread. A computation holds the lock of the
 * engine, which Netty needs in order to close it. So a connection that ends meanwhile is <i>abandoned</i>: its socket
 * closes without an alert, and the event loop does not wait.
 */
final class TlsHandler extends SslHandler {

    /** Passes the computations of one connection to the thread, and skips them once the connection is closed. */
    private static final class Computations implements Executor {
        private final Channel channel;
        private final Executor thread;
        private final AtomicInteger unfinished = new AtomicInteger();
        private final AtomicBoolean hasEnded = new AtomicBoolean();

        Computations(Channel channel, Executor thread) {
            this.channel = channel;
            this.thread = thread;
        }

        @Override
        public void execute(Runnable computation) {
            unfinished.incrementAndGet();
            thread.execute(() -> {
                try {
                    if (channel.isActive()) {
                        computation.run();
                    }
                } finally {
                    hasEnded.set(true);
                    unfinished.decrementAndGet();
                }
            });
        }
    }

    private final Computations computations;

    /** Belongs to the event loop. */
    private boolean isAbandoned;

    TlsHandler(SSLEngine engine, Channel channel, Executor thread) {
        this(engine, new Computations(channel, thread));
    }

    private TlsHandler(SSLEngine engine, Computations computations) {
        super(engine, computations);
        this.computations = computations;
        setHandshakeTimeoutMillis(0); // The connect timeout applies. A peer that is silent has not refused.
    }

    /** Completes on the event loop when both sides have finished the handshake. */
    Mono<Void> whenEstablished() {
        return Mono.create(sink -> handshakeFuture().addListener(done -> {
            if (isAbandoned) {
                sink.error(new ClosedChannelException());
            } else if (!done.isSuccess()) {
                sink.error(done.cause());
            } else if (engine().isInboundDone()) {
                // Netty reports success as soon as the engine is not handshaking, also if the peer has closed it.
                sink.error(new SocketException("the peer has cancelled it"));
            } else {
                sink.success();
            }
        }));
    }

    /** Returns whether a computation is unfinished, or has ended since the last call. */
    boolean takeHasComputed() {
        boolean wasComputing = isComputing();
        return computations.hasEnded.getAndSet(false) || wasComputing;
    }

    private boolean isComputing() {
        return computations.unfinished.get() > 0;
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) throws Exception {
        if (isComputing()) {
            var _ = context.close(promise);
        } else {
            super.close(context, promise);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
        if (isComputing()) {
            isAbandoned = true;
            context.fireChannelInactive();
        } else {
            super.channelInactive(context);
        }
    }

    /** The error of an abandoned computation would find no handler, so Netty would log it. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) throws Exception {
        if (!isAbandoned) {
            super.exceptionCaught(context, cause);
        }
    }
}
