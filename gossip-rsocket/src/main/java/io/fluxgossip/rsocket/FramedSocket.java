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
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.Connection;

/**
 * Adapts a TCP socket to RSocket's {@link DuplexConnection}: adds the length prefix to outgoing frames, and removes it
 * from incoming ones.
 *
 * <p>Frames are written to the channel at once, so the writability of the channel shows how much data waits for the
 * peer. RSocket's own connection class would keep them in an unbounded queue.
 */
final class FramedSocket implements DuplexConnection {

    /** The value of {@link Channel#bytesBeforeWritable()} for a closed channel. */
    private static final long CLOSED = Long.MAX_VALUE;

    /** A frame up to this size is copied after its length prefix, since that costs less than a composite buffer. */
    private static final int MAX_COPIED_BYTES = 1 << 10;

    private final Connection socket;
    private final Channel channel;
    private final boolean outbound;
    private final KeepAlive keepAlive;
    private final Runnable onQueued;

    /** The highest id of a stream that this node has opened; 0 if there is none. */
    private volatile int lastOwnStream;

    /**
     * @param outbound whether this node has opened the connection
     * @param onQueued called after each write that leaves the socket unwritable, so that data waits for the peer
     */
    FramedSocket(Connection socket, boolean outbound, KeepAlive keepAlive, Runnable onQueued) {
        this.socket = socket;
        this.channel = socket.channel();
        this.outbound = outbound;
        this.keepAlive = keepAlive;
        this.onQueued = onQueued;
    }

    @Override
    public void sendFrame(int stream, ByteBuf frame) {
        // The node that has opened the connection uses the odd stream ids, and the other node the even ones.
        boolean isOwnStream = (stream & 1) == (outbound ? 1 : 0);
        if (isOwnStream && stream > lastOwnStream) {
            lastOwnStream = stream;
        }
        keepAlive.onOutgoingFrame(frame);
        // A frame that cannot be written is lost with the connection, and RSocket is notified of its end.
        var _ = channel.writeAndFlush(withLengthPrefix(frame));
        if (!channel.isWritable()) {
            onQueued.run();
        }
    }

    /** Returns how many bytes the peer has to read until the socket is writable; 0 if it is writable or closed. */
    long queuedBytes() {
        long bytes = channel.bytesBeforeWritable();
        return bytes == CLOSED ? 0 : bytes;
    }

    int lastOwnStream() {
        return lastOwnStream;
    }

    private ByteBuf withLengthPrefix(ByteBuf frame) {
        int bytes = frame.readableBytes();
        if (bytes <= MAX_COPIED_BYTES) {
            ByteBuf copy = alloc().buffer(FrameDecoder.LENGTH_BYTES + bytes);
            frame.readBytes(copy.writeMedium(bytes), bytes);
            frame.release();
            return copy;
        }
        ByteBuf length = alloc().buffer(FrameDecoder.LENGTH_BYTES).writeMedium(bytes);
        return alloc().compositeBuffer(2).addComponents(true, length, frame);
    }

    @Override
    public void sendErrorAndClose(RSocketErrorException reason) {
        ChannelHandlerContext lastContext = channel.pipeline().lastContext();
        if (lastContext == null) {
            socket.dispose();
        } else {
            GracefulClose.writeAndClose(lastContext, withLengthPrefix(ErrorFrameCodec.encode(alloc(), 0, reason)));
        }
    }

    @Override
    public Flux<ByteBuf> receive() {
        return socket.inbound().receive().map(framed -> keepAlive.onIncomingFrame(FrameLengthCodec.frame(framed)));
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
