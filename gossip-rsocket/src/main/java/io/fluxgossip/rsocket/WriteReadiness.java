package io.fluxgossip.rsocket;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.Queue;
import reactor.core.publisher.Mono;
import reactor.netty.Connection;

/**
 * Reports when a socket can accept more data. RSocket reports that a frame was sent as soon as it is queued, so this
 * class asks the socket.
 *
 * <p>Everything here runs on the event loop of the socket. Reports always follow in a later task of the loop, since
 * writing during a flush would re-enter it.
 */
final class WriteReadiness extends ChannelInboundHandlerAdapter {

    private final Connection socket;

    /** Kept, since a channel that is closed has none any more. */
    private final EventLoop loop;

    private final Runnable opened;

    /** The writers that wait for room, in the order of their calls. */
    private final Queue<Runnable> waiting = new ArrayDeque<>();

    /** Creates a handler that runs {@code opened} once after each {@link #write}, when the socket has room again. */
    WriteReadiness(Connection socket, Runnable opened) {
        this.socket = socket;
        this.loop = socket.channel().eventLoop();
        this.opened = opened;
    }

    /** From any thread: runs a write on the event loop, and then waits for room. */
    void write(Runnable something) {
        loop.execute(() -> {
            something.run();
            waiting.add(opened);
            openIfWritable();
        });
    }

    /** From any thread: completes on the event loop when the socket has room for one more frame. */
    Mono<Void> room() {
        return Mono.create(sink -> {
            Runnable turn = sink::success;
            sink.onCancel(() -> loop.execute(() -> waiting.remove(turn)));
            loop.execute(() -> {
                waiting.add(turn);
                openIfWritable();
            });
        });
    }

    private void openIfWritable() {
        if (socket.channel().isWritable()) {
            Runnable next = waiting.poll();
            if (next != null) {
                next.run();
            }
            if (!waiting.isEmpty()) {
                loop.execute(this::openIfWritable);
            }
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (socket.channel().isWritable()) {
            loop.execute(this::openIfWritable);
        }
        context.fireChannelWritabilityChanged();
    }
}
