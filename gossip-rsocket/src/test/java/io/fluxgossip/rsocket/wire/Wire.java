package io.fluxgossip.rsocket.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

/** Converts frames to and from byte arrays. */
public final class Wire {

    private Wire() {}

    public static byte[] bytes(Frame frame) {
        ByteBuf buffer = new FrameWriter(frame).write(HeapAllocator.ONLY);
        try {
            return ByteBufUtil.getBytes(buffer);
        } finally {
            buffer.release();
        }
    }

    static Frame frame(byte... bytes) {
        return FrameReader.read(Unpooled.wrappedBuffer(bytes), new Origins());
    }
}
