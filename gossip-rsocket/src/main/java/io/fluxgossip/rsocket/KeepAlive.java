package io.fluxgossip.rsocket;

import io.fluxgossip.GossipNode;
import io.netty.buffer.ByteBuf;
import io.rsocket.frame.FrameHeaderCodec;
import io.rsocket.frame.FrameType;
import io.rsocket.frame.SetupFrameCodec;
import java.time.Duration;
import java.util.function.Consumer;
import reactor.netty.Connection;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Closes a connection on which nothing has arrived for too long.
 *
 * <p>RSocket would measure with the system clock, and close healthy connections when the clock is set. So RSocket gets
 * an endless timeout on both sides, and this class uses a monotonic clock. The setup frame still contains the
 * configured time, since nodes of c2d4ab5 use it.
 */
final class KeepAlive {

    /** The longest time that a setup frame can express, some 24 days. */
    static final Duration NEVER = Duration.ofMillis(Integer.MAX_VALUE);

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    /** The version and the interval, four bytes each, stand before the time. */
    private static final int TIMEOUT_OFFSET = FrameHeaderCodec.size() + 2 * Integer.BYTES;

    private final Duration timeout;
    private final Connection socket;
    private final Consumer<String> close;

    /**
     * A connection that has just come up.
     *
     * @param close receives the reason
     */
    KeepAlive(RSocketSpec spec, Connection socket, boolean outbound, Consumer<String> close) {
        this.timeout = timeoutOf(spec);
        this.socket = socket;
        this.close = close;
        if (outbound) {
            closeAfter(timeout);
        }
    }

    /** The time of the settings, but at least two tests: one may be on its way when the time is over. */
    static Duration timeoutOf(RSocketSpec spec) {
        return atLeastTwo(spec.keepAlive(), spec.keepAliveTimeout());
    }

    private static Duration atLeastTwo(Duration interval, Duration timeout) {
        Duration two = interval.multipliedBy(2);
        return timeout.compareTo(two) < 0 ? two : timeout;
    }

    /** Tells people if the settings are changed. */
    static void explain(RSocketSpec spec) {
        Duration used = timeoutOf(spec);
        if (!used.equals(spec.keepAliveTimeout())) {
            LOG.warn(
                    "keepAliveTimeout is {} and connections are tested every {}, so {} is used",
                    spec.keepAliveTimeout(),
                    spec.keepAlive(),
                    used);
        }
    }

    private void closeAfter(Duration silence) {
        socket.onReadIdle(silence.toMillis(), () -> close.accept("nothing has arrived for " + silence));
    }

    /** A frame of RSocket, before it is written. */
    void sends(ByteBuf frame) {
        if (isSetup(frame)) {
            frame.setInt(frame.readerIndex() + TIMEOUT_OFFSET, millis(timeout));
        }
    }

    /** A frame of the peer, before RSocket reads it. */
    ByteBuf received(ByteBuf frame) {
        if (isSetup(frame)) {
            Duration interval = Duration.ofMillis(SetupFrameCodec.keepAliveInterval(frame));
            Duration ofPeer = Duration.ofMillis(SetupFrameCodec.keepAliveMaxLifetime(frame));
            closeAfter(atLeastTwo(interval, ofPeer.compareTo(timeout) < 0 ? timeout : ofPeer));
            frame.setInt(frame.readerIndex() + TIMEOUT_OFFSET, Integer.MAX_VALUE);
        }
        return frame;
    }

    private static boolean isSetup(ByteBuf frame) {
        return frame.readableBytes() >= TIMEOUT_OFFSET + Integer.BYTES
                && FrameHeaderCodec.frameType(frame) == FrameType.SETUP;
    }

    private static int millis(Duration duration) {
        return (int) Math.min(duration.toMillis(), Integer.MAX_VALUE);
    }
}
