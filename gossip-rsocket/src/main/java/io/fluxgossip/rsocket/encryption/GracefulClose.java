package io.fluxgossip.rsocket.encryption;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.ReferenceCountUtil;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Netty handler that closes a connection so that the peer can still read why it was refused. Closing a socket with
 * unread data resets it, and the peer would lose the reason. So this handler turns a close into a shutdown of the
 * output, and discards further input. The socket is closed at the latest one second after the handler was added.
 */
public final class GracefulClose extends ChannelDuplexHandler {

    private static final long LINGER_SECONDS = 1;

    /** Whether incoming data is discarded. */
    private boolean discardsInput;

    private boolean isOutputShutDown;

    /** Writes a last message, which may be empty, and closes gracefully. Further data of the peer is discarded. */
    public static void writeAndClose(ChannelHandlerContext context, ByteBuf lastMessage) {
        GracefulClose handler = new GracefulClose();
        handler.discardsInput = true;
        context.pipeline().addFirst(handler);
        context.writeAndFlush(lastMessage).addListener(ChannelFutureListener.CLOSE);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        Future<?> _ = context.executor().schedule(() -> closeNow(context), LINGER_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) throws Exception {
        if (!isOutputShutDown && context.channel() instanceof DuplexChannel socket && socket.isActive()) {
            isOutputShutDown = true;
            discardsInput = true;
            socket.shutdownOutput().addListener(shut -> context.read());
        }
        if (isOutputShutDown) {
            context.channel().closeFuture().addListener(closed -> promise.trySuccess());
        } else {
            super.close(context, promise);
        }
    }

    private static void closeNow(ChannelHandlerContext context) {
        context.close().addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (discardsInput) {
            ReferenceCountUtil.release(message);
        } else {
            context.fireChannelRead(message);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (discardsInput) {
            context.read();
        }
        context.fireChannelReadComplete();
    }
}
