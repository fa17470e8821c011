package io.fluxgossip.rsocket;

import io.fluxgossip.model.GossipException;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.rsocket.wire.Frame;
import io.fluxgossip.rsocket.wire.FrameReader;
import io.fluxgossip.rsocket.wire.FrameWriter;
import io.fluxgossip.rsocket.wire.MalformedFrameException;
import io.fluxgossip.rsocket.wire.Origins;
import io.fluxgossip.transport.Transport;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.rsocket.Payload;
import io.rsocket.util.ByteBufPayload;

/**
 * Converts the {@link Frame}s of one connection to RSocket payloads and back. A frame here is one whole message of the
 * gossip protocol; RSocket may split its payload into several fragments. The codec counts the traffic, enforces the
 * maximum size of outgoing messages, and releases the payloads that it reads.
 */
final class PayloadCodec {

    private final ByteBufAllocator allocator;
    private final Transport.Traffic traffic;
    private final RefusalHandler refusals;
    private final Origins origins;
    private final int maxMessageBytes;

    PayloadCodec(ConnectionContext context, ByteBufAllocator allocator, RefusalHandler refusals) {
        this.allocator = allocator;
        this.traffic = context.host().traffic();
        this.refusals = refusals;
        this.origins = context.origins();
        this.maxMessageBytes = context.spec().maxMessageBytes();
    }

    /**
     * Encodes a frame. The caller passes the payload to RSocket, which releases it.
     *
     * @throws TooLargeException if the message exceeds {@code maxMessageBytes}; it is counted as refused, and not sent
     */
    Payload write(Frame frame) {
        ByteBuf written = new FrameWriter(frame).write(allocator);
        int size = written.readableBytes();
        if (size > maxMessageBytes) {
            written.release();
            TooLargeException tooLarge = new TooLargeException(size, maxMessageBytes);
            refusals.refuseMessage(tooLarge.getMessage());
            throw tooLarge;
        }
        traffic.sent(size);
        return ByteBufPayload.create(written);
    }

    /**
     * Decodes a payload, and releases it even if decoding fails.
     *
     * @throws MalformedFrameException if it is not a valid frame; it is counted as refused
     */
    Frame read(Payload payload) {
        try {
            return read(payload.sliceData());
        } finally {
            payload.release();
        }
    }

    /** Decodes a frame from bytes that the caller releases. */
    Frame read(ByteBuf bytes) {
        try {
            traffic.received(bytes.readableBytes());
            return FrameReader.read(bytes, origins);
        } catch (MalformedFrameException malformed) {
            refusals.refuseMessage(malformed.getMessage());
            throw malformed;
        }
    }

    /**
     * Decodes and releases the response to a request.
     *
     * @throws RefusedByPeerException if the response is a refusal, or a message of another class than {@code kind}
     */
    <M extends Message> M read(Payload payload, Class<M> kind) {
        Frame frame = read(payload);
        if (frame instanceof Frame.Tell wrapper && kind.isInstance(wrapper.message())) {
            return kind.cast(wrapper.message());
        }
        throw new RefusedByPeerException(
                frame instanceof Frame.Refusal refusal
                        ? refusal.reason()
                        : "it answered with an unexpected type of frame");
    }

    /** Thrown if a message exceeds the maximum size. The message was not sent. */
    static final class TooLargeException extends GossipException {
        private static final long serialVersionUID = 1L;

        TooLargeException(int bytes, int limit) {
            super("a message of " + bytes + " bytes is over the limit, " + limit
                    + " (RSocketSpec.maxMessageBytes); it was not sent, nothing changed");
        }

        @Override
        public boolean isTransient() {
            return false;
        }
    }

    /** Thrown if the peer answers a request with a refusal, or with an unexpected frame. */
    static final class RefusedByPeerException extends GossipException {
        private static final long serialVersionUID = 1L;

        RefusedByPeerException(String reason) {
            super("the peer refused: " + reason);
        }

        @Override
        public boolean isTransient() {
            return true;
        }
    }
}
