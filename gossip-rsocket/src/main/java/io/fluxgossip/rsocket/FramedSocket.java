package io.fluxgossip.rsocket;

import io.fluxgossip.rsocket.encryption.GracefulClose;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.rsocket.DuplexConnection;
import io.rsocket.RSocketErrorException;
import io.rsocket.frame.ErrorFrameCodec;
import io.rsocket.frame.FrameLengthCodec;
import java.net.SocketAddress;
import java.util.concurrent.Future;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.Connection;

/**
 * Writes RSocket frames to a socket at once, so that the socket knows how much data waits for the peer. The connection
 * class of RSocket would keep them in an unbounded queue.
 */
final class FramedSocket implements DuplexConnection {

    /** Netty gives this as the queue of a channel that is closed. */
    private static final long CLOSED = Long.MAX_VALUE;

    /** Up to this size, copying a frame costs less than a buffer of several parts. */
    private static final int MAX_COPIED_BYTES = 1 << 10;

    private final Connection socket;
    private final Channel channel;
    private final boolean outbound;
    private final KeepAlive keepAlive;
    private final Runnable queues;

    /** The highest number of a stream that this node has begun. */
    private volatile int lastOwnStream;

    /** @param queues called when something was written that waits for the peer to read */
    FramedSocket(Connection socket, boolean outbound, KeepAlive keepAlive, Runnable queues) {
        this.socket = socket;
        this.channel = socket.channel();
        this.outbound = outbound;
        this.keepAlive = keepAlive;
        this.queues = queues;
    }

    @Override
    public void sendFrame(int stream, ByteBuf frame) {
        if ((stream & 1) == (outbound ? 1 : 0) && stream > lastOwnStream) {
            lastOwnStream = stream;
        }
        keepAlive.sends(frame);
        // A frame that cannot be written is lost with the connection, and RSocket is notified of its end.
        Future<?> unused = channel.writeAndFlush(behindItsLength(frame));
        if (!channel.isWritable()) {
            queues.run();
        }
    }

    /** The bytes that wait for the peer to read. */
    long queuedBytes() {
        long bytes = channel.bytesBeforeWritable();
        return bytes == CLOSED ? 0 : bytes;
    }

    int lastOwnStream() {
        return lastOwnStream;
    }

    private ByteBuf behindItsLength(ByteBuf frame) {
        int bytes = frame.readableBytes();
        if (bytes <= MAX_COPIED_BYTES) {
            ByteBuf whole = alloc().buffer(FrameCutter.LENGTH_BYTES + bytes);
            frame.readBytes(whole.writeMedium(bytes), bytes);
            frame.release();
            return whole;
        }
        ByteBuf length = alloc().buffer(FrameCutter.LENGTH_BYTES).writeMedium(bytes);
        return alloc().compositeBuffer(2).addComponents(true, length, frame);
    }

    @Override
    public void sendErrorAndClose(RSocketErrorException reason) {
        ChannelHandlerContext last = channel.pipeline().lastContext();
        if (last == null) {
            socket.dispose();
        } else {
            GracefulClose.say(last, behindItsLength(ErrorFrameCodec.encode(alloc(), 0, reason)));
        }
    }

    @Override
    public Flux<ByteBuf> receive() {
        return socket.inbound().receive().map(framed -> keepAlive.received(FrameLengthCodec.frame(framed)));
    }

    @Override
    public ByteBufAllocator alloc() {
        return channel.alloc();
    }

    @Override
    public SocketAddress remoteAddress() {
        return channel.remoteAddress();
    }

    @Override
    public Mono<Void> onClose() {
        return socket.onDispose();
    }

    @Override
    public void dispose() {
        socket.dispose();
    }

    @Override
    public boolean isDisposed() {
        return socket.isDisposed();
    }
}
