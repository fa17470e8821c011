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
import org.jspecify.annotations.Nullable;

/**
 * Converts frames to payloads and back. Counts their bytes, enforces the maximum size, and releases payloads that were
 * read.
 */
record Frames(ByteBufAllocator allocator, Transport.Traffic traffic, Origins origins, int maxMessageBytes) {

    /**
     * Encodes a frame. The caller gives the payload to RSocket, which releases it.
     *
     * @throws TooLargeException if the peer would refuse the message; this is counted, and nothing was sent
     */
    Payload write(Frame frame) {
        ByteBuf written = new FrameWriter(frame).write(allocator);
        int size = written.readableBytes();
        if (size > maxMessageBytes) {
            written.release();
            TooLargeException tooLarge = new TooLargeException(size, maxMessageBytes);
            traffic.refused(tooLarge.getMessage());
            throw tooLarge;
        }
        traffic.sent(size);
        return ByteBufPayload.create(written);
    }

    /** Encodes a notice; null if it is too large. An exchange then repairs what it contained. */
    @Nullable
    Payload writeWithinLimit(Message.Notice notice) {
        try {
            return write(new Frame.Tell(notice));
        } catch (TooLargeException tooLarge) {
            return null;
        }
    }

    /**
     * The frame in a payload, which is released in any case.
     *
     * @throws MalformedFrameException if there is none; that is counted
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
            traffic.refused(malformed.getMessage());
            throw malformed;
        }
    }

    /** The answer in a payload, which must be of this kind. */
    <M extends Message> M read(Payload payload, Class<M> kind) {
        Frame frame = read(payload);
        if (frame instanceof Frame.Tell tell && kind.isInstance(tell.message())) {
            return kind.cast(tell.message());
        }
        throw new RefusedByPeerException(
                frame instanceof Frame.Refusal refusal
                        ? refusal.reason()
                        : "it answered with an unexpected type of frame");
    }

    /** A message over the limit; it was not sent. */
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

    /** The peer did not want to answer. */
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
