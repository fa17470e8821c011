package io.fluxgossip.rsocket.encryption;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import java.util.function.Consumer;

/** Netty handler that intercepts the TLS errors that RSocket would otherwise log with their stack traces. */
final class TlsFailures extends ChannelDuplexHandler {

    private final Consumer<String> onRefused;

    /** @param onRefused receives the description of a TLS error that ends the connection */
    TlsFailures(Consumer<String> onRefused) {
        this.onRefused = onRefused;
    }

    /**
     * Reports a TLS error as a refusal. In TLS 1.3 the handshake of the client ends before the server has checked its
     * certificate, so the refusal of that certificate arrives here.
     */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!TlsErrorText.isTlsError(cause)) {
            context.fireExceptionCaught(cause);
        } else if (!TlsErrorText.isAborted(cause)) {
            onRefused.accept(TlsErrorText.of(cause));
        }
    }

    /**
     * Delays the failure of a write until the socket is closed. While TLS shuts down, writes fail although the socket
     * is still open. With the delay, RSocket sees the failure only after the close, as it does without TLS, when it has
     * stopped waiting for the write.
     */
    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        context.write(message).addListener(written -> {
            if (written.isSuccess()) {
                promise.trySuccess();
            } else {
                context.channel().closeFuture().addListener(closed -> promise.tryFailure(written.cause()));
            }
        });
    }
}
