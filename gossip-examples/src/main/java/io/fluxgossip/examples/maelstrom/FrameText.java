package io.fluxgossip.examples.maelstrom;

import io.fluxgossip.rsocket.wire.Frame;
import io.fluxgossip.rsocket.wire.FrameReader;
import io.fluxgossip.rsocket.wire.FrameWriter;
import io.fluxgossip.rsocket.wire.MalformedFrameException;
import io.fluxgossip.rsocket.wire.Origins;
import io.fluxgossip.transport.Transport;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.Base64;

/** Encodes frames as base64 and back. Counts their bytes, and enforces the limit. */
record FrameText(Transport.Traffic traffic, Origins origins, int maxMessageBytes) {

    /**
     * Encodes a frame.
     *
     * @throws UnansweredException if it is too large for the peer
     */
    String write(Frame frame) {
        ByteBuf written = new FrameWriter(frame).write(UnpooledByteBufAllocator.DEFAULT);
        try {
            int size = written.readableBytes();
            if (size > maxMessageBytes) {
                throw new UnansweredException("a message of " + size + " bytes is over the limit, " + maxMessageBytes
                        + "; it was not sent, nothing changed");
            }
            traffic.sent(size);
            return Base64.getEncoder().encodeToString(ByteBufUtil.getBytes(written));
        } finally {
            written.release();
        }
    }

    /**
     * Decodes the frame in a letter.
     *
     * @throws UnansweredException if the letter contains no valid frame
     */
    Frame read(Letter letter) {
        try {
            byte[] bytes = Base64.getDecoder().decode(letter.frame());
            traffic.received(bytes.length);
            return FrameReader.read(Unpooled.wrappedBuffer(bytes), origins);
        } catch (MalformedFrameException | IllegalArgumentException unreadable) {
            throw new UnansweredException("not readable, from " + letter.src() + ": " + unreadable.getMessage());
        }
    }
}
