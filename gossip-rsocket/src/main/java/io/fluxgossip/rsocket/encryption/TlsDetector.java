package io.fluxgossip.rsocket.encryption;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.function.Consumer;

/**
 * Netty handler that detects from the first two bytes of a peer whether it uses TLS, and calls one of two callbacks. To
 * accept the connection, the callback removes or replaces this handler, which then passes on the bytes that it has
 * buffered. If the handler stays, it discards all input. Netty has such a handler, but it would load Java's TLS classes
 * on an event loop.
 */
final class TlsDetector extends ByteToMessageDecoder {

    /** A TLS record begins with a type from 20 to 23, and then the major version 3 (RFC 8446, 5.1). */
    private static final int MIN_RECORD_TYPE = 20;

    private static final int MAX_RECORD_TYPE = 23;
    private static final int MAJOR_VERSION = 3;

    private final Consumer<ChannelHandlerContext> onTls;
    private final Consumer<ChannelHandlerContext> onPlain;
    private boolean hasDecided;

    TlsDetector(Consumer<ChannelHandlerContext> onTls, Consumer<ChannelHandlerContext> onPlain) {
        this.onTls = onTls;
        this.onPlain = onPlain;
    }

    /** Returns a handler that closes the connection if the peer uses TLS, after it has run the callback. */
    static TlsDetector refusing(Runnable onTls) {
        return new TlsDetector(
                context -> {
                    onTls.run();
                    GracefulClose.writeAndClose(context, Unpooled.EMPTY_BUFFER);
                },
                context -> context.pipeline().remove(TlsDetector.class));
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (hasDecided) {
            in.skipBytes(in.readableBytes());
        } else if (in.readableBytes() > 1) {
            hasDecided = true;
            (startsWithTlsRecord(in) ? onTls : onPlain).accept(context);
        }
    }

    /** Whether the bytes begin like a TLS record. No RSocket frame does, since its length would exceed a megabyte. */
    private static boolean startsWithTlsRecord(ByteBuf in) {
        int type = in.getByte(in.readerIndex());
        return type >= MIN_RECORD_TYPE && type <= MAX_RECORD_TYPE && in.getByte(in.readerIndex() + 1) == MAJOR_VERSION;
    }
}
