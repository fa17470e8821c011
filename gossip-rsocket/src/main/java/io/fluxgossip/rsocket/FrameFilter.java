package io.fluxgossip.rsocket;

import io.fluxgossip.rsocket.FrameHead.Kind;
import io.fluxgossip.rsocket.bounds.Bound;
import io.fluxgossip.rsocket.bounds.Bounds;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.TooLongFrameException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Netty handler that validates each frame of a peer before RSocket receives it. Only frames that the protocol allows at
 * that moment pass, within the {@link Bounds}. Any other frame <i>expels</i> the peer: the peer is sent the reason, the
 * connection is closed, and all further frames are discarded. RSocket itself would store fragments without a limit, and
 * log a stack trace for each invalid frame.
 *
 * <p>Limits are stricter until the connection is <i>established</i>, that is, until each node has accepted the hello
 * with which the other one introduces itself. From then on, fire-and-forget messages that fit into one frame bypass
 * RSocket. A message is <i>unfinished</i> while some of its fragments are missing.
 *
 * <p>Each connection has one filter, which runs on the event loop of the socket.
 */
final class FrameFilter extends ChannelInboundHandlerAdapter {

    /** Smallest size that is counted for a fragment, since the buffers of even a tiny one take about this much. */
    private static final int MIN_FRAGMENT_BYTES = 1 << 10;

    /**
     * Messages are split into fragments of at most this size. It is part of the protocol, so both sides agree on it.
     */
    static final int FRAGMENT_BYTES = 64 << 10;

    /** Size of the largest frame that is accepted: a fragment, with room for RSocket's headers. */
    static final int MAX_FRAME_BYTES = FRAGMENT_BYTES + 1_024;

    private final Bounds bounds;
    private final int maxMessageBytes;
    private final MemoryBudget memory;
    private final Peer peer;

    /** Bytes counted so far for each unfinished message, by stream id. */
    private final Map<Integer, Integer> unfinishedByStream = new HashMap<>();

    private final AtomicLong unfinishedBytes = new AtomicLong();

    private long bytesBeforeHello;
    private final StreamIds peerStreams = new StreamIds();
    private boolean hasReceivedSetup;

    /** Whether the answer to the latest keep-alive had to wait, because the socket was not writable. */
    private boolean isKeepAliveAnswerQueued;

    /** The state of the connection that the filter needs, and the actions that it can take. */
    interface Peer {

        /**
         * Receives a fire-and-forget message on an established connection. Most messages are of this kind, and RSocket
         * would take longer to deliver one than the node takes to apply it. The caller releases the buffer.
         */
        void receiveNotice(ByteBuf message);

        /** Whether this node has opened the connection. */
        boolean isOutbound();

        /** Whether both nodes have accepted each other's hello. */
        boolean isEstablished();

        /** Returns the highest id of a stream that this node has opened; 0 if there is none. */
        int lastOwnStream();

        /** Whether the socket has room for more data, which shows that the peer reads what it is sent. */
        boolean isWritable();

        /** Whether the peer has been expelled, so that its further frames are discarded. */
        boolean isExpelled();

        /** Reports that the peer has sent a connection error, and is closing the connection for this reason. */
        void onConnectionError(String reason);

        /** Closes the connection at once. */
        void close(String reason);

        /** Sends the reason to the peer, and then closes the connection. */
        void expel(String reason);
    }

    FrameFilter(RSocketSpec spec, MemoryBudget memory, Peer peer) {
        this.bounds = spec.bounds();
        this.maxMessageBytes = spec.maxMessageBytes();
        this.memory = memory;
        this.peer = peer;
    }

    /** Returns the bytes counted for all unfinished messages. Safe from any thread. */
    long unfinishedBytes() {
        return unfinishedBytes.get();
    }

    /** Returns the size of the largest frame that is accepted in the current state of the connection. */
    int maxFrameBytes() {
        return peer.isEstablished() ? MAX_FRAME_BYTES : Math.min(bounds.of(Bound.HELLO_BYTES), MAX_FRAME_BYTES);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf frame = (ByteBuf) message;
        FrameHead head = FrameHead.of(frame);
        String fault = peer.isExpelled() ? null : check(head, frame);
        if (fault != null) {
            peer.expel(fault);
        }
        if (peer.isExpelled() || head.isIgnorable() || skipKeepAlive(head)) {
            frame.release();
        } else if (head.isNotice() && peer.isEstablished()) {
            try {
                peer.receiveNotice(frame.skipBytes(FrameDecoder.LENGTH_BYTES + FrameHead.HEAD_BYTES));
            } finally {
                frame.release();
            }
        } else {
            context.fireChannelRead(head.hasMoreFragments() ? copyAndRelease(context, frame) : frame);
        }
    }

    /**
     * Copies a fragment and releases the original. The original is a slice of a read buffer, and would keep that whole
     * buffer in memory while it waits for the other fragments.
     */
    private static ByteBuf copyAndRelease(ChannelHandlerContext context, ByteBuf frame) {
        try {
            return context.alloc().buffer(frame.readableBytes()).writeBytes(frame);
        } finally {
            frame.release();
        }
    }

    /**
     * Returns whether this frame is a keep-alive request that is to be discarded, and records whether its answer has to
     * wait. A peer that does not read needs only one waiting answer; further ones would only fill the queue.
     */
    private boolean skipKeepAlive(FrameHead head) {
        boolean isAnswerWaiting = isKeepAliveAnswerQueued && !peer.isWritable();
        if (head.isKeepAliveRequest()) {
            isKeepAliveAnswerQueued = !peer.isWritable();
        }
        return head.isKeepAliveRequest() && isAnswerWaiting;
    }

    /** Counts a frame against the limits, and returns why it is not allowed; null if it is. */
    private @Nullable String check(FrameHead head, ByteBuf frame) {
        String headerFault = head.fault().orElse(null);
        if (headerFault != null) {
            return headerFault;
        }
        if (!peer.isEstablished()) {
            bytesBeforeHello += frame.readableBytes();
        }
        if (!peer.isEstablished() && bytesBeforeHello > bounds.of(Bound.HELLO_BYTES)) {
            return bounds.exceeded(Bound.HELLO_BYTES);
        }
        if (head.isIgnorable()) {
            return null;
        }
        if (head.stream() == 0) {
            return checkConnectionFrame(head, frame);
        }
        if (!hasReceivedSetup && !peer.isOutbound()) {
            return "it does not begin with a setup";
        }
        return isOutOfOrder(head) ? "a frame of type " + head.kind() + " out of order" : countFragments(head);
    }

    /** Checks a frame on stream 0: an error, a keep-alive or a setup. Returns its fault; null if it has none. */
    private @Nullable String checkConnectionFrame(FrameHead head, ByteBuf frame) {
        int bodyIndex = frame.writerIndex() - head.bodyBytes();
        if (head.kind() == Kind.ERROR) {
            int textIndex = bodyIndex + Integer.BYTES; // after the error code
            peer.onConnectionError(frame.toString(textIndex, frame.writerIndex() - textIndex, StandardCharsets.UTF_8));
            return null;
        }
        if (head.kind() == Kind.KEEP_ALIVE) {
            int dataBytes = head.bodyBytes() - Long.BYTES; // after the last received position
            return dataBytes <= bounds.of(Bound.KEEP_ALIVE_BYTES) ? null : bounds.exceeded(Bound.KEEP_ALIVE_BYTES);
        }
        int keepAliveMillis = frame.getInt(bodyIndex + Integer.BYTES); // after the version
        boolean isSecondSetup = hasReceivedSetup || peer.isOutbound();
        hasReceivedSetup = true;
        if (isSecondSetup || head.flags() != 0) {
            return "a second setup, or one with metadata, a lease or a resume token";
        }
        return keepAliveMillis < RSocketSpec.MIN_KEEP_ALIVE_MILLIS
                ? "the keep-alive interval must be at least " + RSocketSpec.MIN_KEEP_ALIVE_MILLIS + " ms, was "
                        + keepAliveMillis
                : null;
    }

    /**
     * Whether a frame does not fit the state of its stream. A request must open a new stream of the peer. Demand and
     * cancellation must be on a stream of the peer, and responses and errors on a stream that this node has opened. A
     * payload on a stream with an unfinished message must continue or finish that message.
     */
    private boolean isOutOfOrder(FrameHead head) {
        int stream = head.stream();
        boolean isPeersStream = head.isClientStream() != peer.isOutbound();
        boolean wasOpenedHere = !isPeersStream && stream <= peer.lastOwnStream();
        return switch (Objects.requireNonNull(head.kind())) {
            case REQUEST_RESPONSE, FIRE_AND_FORGET, REQUEST_STREAM -> !isPeersStream || !peerStreams.open(stream);
            case REQUEST_N, CANCEL -> !isPeersStream;
            case PAYLOAD ->
                unfinishedByStream.containsKey(stream)
                        ? !head.hasMoreFragments() && !head.endsMessage()
                        : !wasOpenedHere;
            case ERROR -> !wasOpenedHere;
            case SETUP, KEEP_ALIVE -> true;
        };
    }

    /**
     * Updates the unfinished messages with this frame, and returns the limit that they exceed; null if there is none.
     * Until the connection is established, only one message may be unfinished.
     */
    private @Nullable String countFragments(FrameHead head) {
        if (head.hasMoreFragments()) {
            int bytes = Math.max(MIN_FRAGMENT_BYTES, head.bodyBytes());
            unfinishedByStream.merge(head.stream(), bytes, Integer::sum);
            unfinishedBytes.addAndGet(bytes);
            memory.checkTotal();
        } else if (head.endsMessage()) {
            Integer finishedBytes = unfinishedByStream.remove(head.stream());
            unfinishedBytes.addAndGet(finishedBytes == null ? 0 : -finishedBytes);
        }
        int maxUnfinished = peer.isEstablished() ? bounds.of(Bound.UNFINISHED) : 1;
        if (unfinishedByStream.size() > maxUnfinished) {
            return bounds.exceeded(Bound.UNFINISHED);
        }
        return unfinishedBytes.get() > (long) bounds.of(Bound.UNFINISHED_SIZE) * maxMessageBytes
                ? bounds.exceeded(Bound.UNFINISHED_SIZE)
                : null;
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof TooLongFrameException) {
            peer.expel(String.valueOf(cause.getMessage()));
        } else {
            context.fireExceptionCaught(cause);
        }
    }
}
