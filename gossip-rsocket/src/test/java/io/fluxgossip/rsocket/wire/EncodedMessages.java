package io.fluxgossip.rsocket.wire;

import io.fluxgossip.protocol.message.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.function.Function;

/** Returns the bytes of a message on the wire. {@code .ci/same} passes this class to the storm of all features. */
public final class EncodedMessages implements Function<Message, byte[]> {

    @Override
    public byte[] apply(Message message) {
        ByteBuf encoded = new FrameWriter(new Frame.Tell(message)).write(UnpooledByteBufAllocator.DEFAULT);
        try {
            return ByteBufUtil.getBytes(encoded);
        } finally {
            encoded.release();
        }
    }
}
