package io.fluxgossip.rsocket;

import io.fluxgossip.node.loop.RealTimer;
import io.fluxgossip.protocol.message.Delta;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.AbstractNioChannel;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import reactor.core.publisher.Mono;
import reactor.netty.Connection;
import reactor.util.Loggers;

/**
 * Netty handler that lets the writers of a connection wait, in order, until the socket has room for more data. RSocket
 * reports that a frame was sent as soon as it is queued, so this class uses the writability of the channel.
 *
 * <p>Under load a connection also waits for its {@link PushPauses}.
 *
 * <p>The queue is used only on the event loop of the socket. One writer is released per task of that loop, and never
 * within a notification of Netty, since writing during a flush would re-enter the flush.
 */
final class WriteReadiness extends ChannelInboundHandlerAdapter {

    /**
     * Unsent bytes that Linux accepts. A backlog beyond that stays in the store, where newer values replace older ones.
     */
    private static final long MAX_UNSENT_BYTES = 16 << 10;

    private final Connection socket;
    private final PushPauses pauses = new PushPauses(System.nanoTime());

    /** The event loop of the channel. It is stored here, since a closed channel may not return it. */
    private final EventLoop loop;

    private final Runnable onReady;

    /** The writers that wait for room, in the order of their calls. */
    private final Queue<Runnable> waiting = new ArrayDeque<>();

    /** @param onReady runs once after each {@link #write}, as soon as the socket has room */
    WriteReadiness(Connection socket, Runnable onReady) {
        this.socket = socket;
        this.loop = socket.channel().eventLoop();
        this.onReady = onReady;
        limitUnsentBytes(socket.channel());
    }

    private static void limitUnsentBytes(Channel channel) {
        if (!(channel instanceof AbstractNioChannel) && channel instanceof EpollSocketChannel epoll) {
            try {
                epoll.config().setTcpNotSentLowAt(MAX_UNSENT_BYTES);
            } catch (ChannelException unsupported) {
                Loggers.getLogger(WriteReadiness.class)
                        .debug("TCP_NOTSENT_LOWAT cannot be set: {}", unsupported.toString());
            }
        }
    }

    /**
     * Runs a write on the event loop, and then {@code onReady} as soon as the socket has room. Safe from any thread.
     *
     * @param pushed the entries of a push, after which a pause may follow; empty for other messages
     */
    void write(Runnable action, Delta pushed) {
        loop.execute(() -> {
            action.run();
            long pauseNanos = pauses.nanosAfter(pushed, System.nanoTime());
            if (pauseNanos > 0) {
                pause(pauseNanos);
            } else {
                awaitRoom();
            }
        });
    }

    /**
     * A selector waits whole milliseconds: Netty 4.2 would spin instead, and 4.1 round up. So another thread times it.
     */
    private void pause(long nanos) {
        if (socket.channel() instanceof AbstractNioChannel) {
            RealTimer.runLater(() -> loop.execute(this::awaitRoom), Duration.ofNanos(nanos));
        } else {
            Future<?> _ = loop.schedule(this::awaitRoom, nanos, TimeUnit.NANOSECONDS);
        }
    }

    private void awaitRoom() {
        waiting.add(onReady);
        releaseNextIfWritable();
    }

    /** Completes on the event loop when the socket has room for one more frame. Safe from any thread. */
    Mono<Void> whenWritable() {
        return Mono.create(sink -> {
            Runnable waiter = sink::success;
            sink.onCancel(() -> loop.execute(() -> waiting.remove(waiter)));
            loop.execute(() -> {
                waiting.add(waiter);
                releaseNextIfWritable();
            });
        });
    }

    private void releaseNextIfWritable() {
        if (socket.channel().isWritable()) {
            Runnable next = waiting.poll();
            if (next != null) {
                next.run();
            }
            if (!waiting.isEmpty()) {
                loop.execute(this::releaseNextIfWritable);
            }
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (socket.channel().isWritable()) {
            loop.execute(this::releaseNextIfWritable);
        }
        context.fireChannelWritabilityChanged();
    }
}
