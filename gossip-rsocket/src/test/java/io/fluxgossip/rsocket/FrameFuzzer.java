package io.fluxgossip.rsocket;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;

/** Fuzz target: any bytes on a connection pass as frames or end it with a reason, and each buffer is released. */
public final class FrameFuzzer implements FrameFilter.Peer {

    private final int flags;
    private boolean hasEnded;

    private FrameFuzzer(int flags) {
        this.flags = flags;
    }

    /** The first byte selects the state of the connection, and the second the size of the reads. */
    public static void fuzzerTestOneInput(byte[] input) {
        if (input.length < 2) {
            return;
        }
        FrameFilter filter = new FrameFilter(
                RSocketSpec.DEFAULT, new MemoryBudget(List.of(), RSocketSpec.DEFAULT), new FrameFuzzer(input[0]));
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.pipeline().addLast(FrameDecoder.of(channel, filter::maxFrameBytes, () -> {}), filter);
        List<ByteBuf> reads = new ArrayList<>();
        int step = 1 + 4 * Byte.toUnsignedInt(input[1]);
        for (int from = 2; from < input.length; from += step) {
            ByteBuf read = Unpooled.copiedBuffer(input, from, Math.min(step, input.length - from));
            reads.add(read);
            channel.writeInbound(read);
        }
        channel.finishAndReleaseAll();
        if (reads.stream().anyMatch(read -> read.refCnt() > 0)) {
            throw new AssertionError("a buffer was not released");
        }
    }

    @Override
    public void receiveNotice(ByteBuf message) {}

    @Override
    public boolean isOutbound() {
        return (flags & 1) != 0;
    }

    @Override
    public boolean isEstablished() {
        return (flags & 2) != 0;
    }

    @Override
    public boolean isWritable() {
        return (flags & 4) != 0;
    }

    @Override
    public int lastOwnStream() {
        return 100;
    }

    @Override
    public boolean isExpelled() {
        return hasEnded;
    }

    @Override
    public void onConnectionError(String reason) {}

    @Override
    public void close(String reason) {
        hasEnded = true;
    }

    @Override
    public void expel(String reason) {
        hasEnded = true;
    }
}
