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
 * Checks each frame of a peer before RSocket sees it: only frames that the protocol allows at that moment pass, within
 * the {@link Bounds}. RSocket itself would store unfinished messages without a limit, and log a stack trace for each
 * invalid frame. Runs on the event loop of the socket.
 */
final class FrameFilter extends ChannelInboundHandlerAdapter {

    /** A fragment counts as so much at least: its buffers take that, however small it is. */
    private static final int MIN_FRAGMENT_BYTES = 1 << 10;

    /** Numbers of streams begin again from here on. */
    private static final int LAST_STREAMS = Integer.MAX_VALUE - (1 << 16);

    /** How often a peer may want to be asked whether it is there, at most. */
    static final int MIN_KEEP_ALIVE_MILLIS = 100;

    private final Bounds bounds;
    private final int maxMessageBytes;
    private final MemoryBudget memory;
    private final Peer peer;

    /** Bytes of messages that are not finished, by stream. */
    private final Map<Integer, Integer> unfinished = new HashMap<>();

    private final AtomicLong unfinishedBytes = new AtomicLong();

    private long bytesBeforeHello;
    private int lastStream;
    private boolean isSetUp;

    /** Whether a keep-alive was answered while the peer did not read. */
    private boolean owesEcho;

    /** The link as this sees it. */
    interface Peer {

        /**
         * Receives a message that needs no answer, after the hello. Most messages are of this kind, and RSocket would
         * take longer to pass one on than the node takes to apply it.
         */
        void hear(ByteBuf message);

        /** Whether this node has dialled. */
        boolean isOutbound();

        boolean isGreeted();

        /** The highest number of a stream that this node has begun. */
        int lastOwnStream();

        boolean isReading();

        /** Whether it was expelled, so that nothing of it counts any more. */
        boolean isExpelled();

        /** The other side gives the connection up. */
        void closes(String reason);

        /** Closes the connection at once. */
        void close(String reason);

        /** Before the hello: closes the connection, since the two sides do not trust each other. */
        void refuse(String reason);

        /** Closes the connection after sending the reason. */
        void expel(String reason);
    }

    FrameFilter(RSocketSpec spec, MemoryBudget memory, Peer peer) {
        this.bounds = spec.bounds();
        this.maxMessageBytes = spec.maxMessageBytes();
        this.memory = memory;
        this.peer = peer;
    }

    /** The bytes of fragments whose messages are not whole; safe from any thread. */
    long unfinishedBytes() {
        return unfinishedBytes.get();
    }

    /** The longest frame that is taken now. */
    int maxFrameBytes() {
        return peer.isGreeted()
                ? SocketLink.MAX_FRAME_BYTES
                : Math.min(bounds.of(Bound.HELLO_BYTES), SocketLink.MAX_FRAME_BYTES);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf frame = (ByteBuf) message;
        FrameHead head = FrameHead.of(frame);
        String fault = peer.isExpelled() ? null : faultOf(head, frame);
        if (fault != null) {
            peer.expel(fault);
        }
        if (peer.isExpelled() || isIdleEcho(head)) {
            frame.release();
        } else if (head.isNotice() && peer.isGreeted()) {
            try {
                peer.hear(frame.skipBytes(FrameCutter.LENGTH_BYTES + FrameHead.HEAD_BYTES));
            } finally {
                frame.release();
            }
        } else {
            context.fireChannelRead(head.isUnfinished() ? alone(context, frame) : frame);
        }
    }

    /** A copy, since a fragment that waits for others would keep all that was received with it. */
    private static ByteBuf alone(ChannelHandlerContext context, ByteBuf frame) {
        try {
            return context.alloc().buffer(frame.readableBytes()).writeBytes(frame);
        } finally {
            frame.release();
        }
    }

    /** A peer that does not read has one answer waiting that somebody is there, and needs no second one. */
    private boolean isIdleEcho(FrameHead head) {
        boolean waitsAlready = owesEcho && !peer.isReading();
        if (head.wantsEcho()) {
            owesEcho = !peer.isReading();
        }
        return head.wantsEcho() && waitsAlready;
    }

    private @Nullable String faultOf(FrameHead head, ByteBuf frame) {
        String broken = head.fault().orElse(null);
        if (broken != null) {
            return broken;
        }
        bytesBeforeHello += peer.isGreeted() ? 0 : frame.readableBytes();
        if (!peer.isGreeted() && bytesBeforeHello > bounds.of(Bound.HELLO_BYTES)) {
            return bounds.exceeded(Bound.HELLO_BYTES);
        }
        if (head.stream() == 0) {
            return faultOfConnection(head, frame);
        }
        if (!isSetUp && !peer.isOutbound()) {
            return "it does not begin with a setup";
        }
        return isOutOfOrder(head) ? "a frame of type " + head.kind() + " out of order" : growth(head);
    }

    private @Nullable String faultOfConnection(FrameHead head, ByteBuf frame) {
        int content = frame.writerIndex() - head.content();
        if (head.kind() == Kind.ERROR) {
            int text = content + Integer.BYTES;
            peer.closes(frame.toString(text, frame.writerIndex() - text, StandardCharsets.UTF_8));
        } else if (head.kind() == Kind.KEEP_ALIVE) {
            boolean fits = head.content() - Long.BYTES <= bounds.of(Bound.KEEP_ALIVE_BYTES);
            return fits ? null : bounds.exceeded(Bound.KEEP_ALIVE_BYTES);
        } else {
            int keepAlive = frame.getInt(content + Integer.BYTES);
            boolean again = isSetUp || peer.isOutbound();
            isSetUp = true;
            if (again || head.flags() != 0) {
                return "a second setup, or one with metadata, a lease or a resume token";
            }
            return keepAlive < MIN_KEEP_ALIVE_MILLIS
                    ? "the keep-alive interval must be at least " + MIN_KEEP_ALIVE_MILLIS + " ms, was " + keepAlive
                    : null;
        }
        return null;
    }

    /** Requests come on new streams of the peer; answers on those of this node; parts behind the part before. */
    private boolean isOutOfOrder(FrameHead head) {
        int stream = head.stream();
        boolean ofPeer = head.isOfDialler() != peer.isOutbound();
        boolean neverBegun = ofPeer || stream > peer.lastOwnStream();
        return switch (Objects.requireNonNull(head.kind())) {
            case REQUEST_RESPONSE, FIRE_AND_FORGET, REQUEST_STREAM -> !ofPeer || !isNew(stream);
            case REQUEST_N, CANCEL -> !ofPeer;
            case PAYLOAD -> unfinished.containsKey(stream) ? !head.isUnfinished() && !head.ends() : neverBegun;
            case ERROR -> neverBegun;
            case SETUP, KEEP_ALIVE -> true;
        };
    }

    private boolean isNew(int stream) {
        boolean isNew = stream > lastStream || lastStream > LAST_STREAMS;
        lastStream = stream;
        return isNew;
    }

    /** Counts what is unfinished. */
    private @Nullable String growth(FrameHead head) {
        if (head.isUnfinished()) {
            int bytes = Math.max(MIN_FRAGMENT_BYTES, head.content());
            unfinished.merge(head.stream(), bytes, Integer::sum);
            unfinishedBytes.addAndGet(bytes);
            memory.grown();
        } else if (head.ends()) {
            Integer done = unfinished.remove(head.stream());
            unfinishedBytes.addAndGet(done == null ? 0 : -done);
        }
        if (unfinished.size() > (peer.isGreeted() ? bounds.of(Bound.UNFINISHED) : 1)) {
            return bounds.exceeded(Bound.UNFINISHED);
        }
        return unfinishedBytes.get() > (long) bounds.of(Bound.UNFINISHED_SIZE) * maxMessageBytes
                ? bounds.exceeded(Bound.UNFINISHED_SIZE)
                : null;
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof FrameCutter.TlsExpectedException) {
            peer.refuse(String.valueOf(cause.getMessage()));
        } else if (cause instanceof TooLongFrameException) {
            peer.expel(String.valueOf(cause.getMessage()));
        } else {
            context.fireExceptionCaught(cause);
        }
    }
}
