package io.fluxgossip.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.MaxMessagesRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that bytes from a socket are split into frames regardless of how they arrive, with bounded memory. */
class FrameDecoderTest {

    private static final int LENGTH_BYTES = 3;

    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(false);
    private final EmbeddedChannel channel = new EmbeddedChannel();

    FrameDecoderTest() {
        channel.config().setAllocator(allocator);
        channel.pipeline().addLast(FrameDecoder.of(channel, () -> FrameFilter.MAX_FRAME_BYTES, () -> {}));
    }

    private static byte[] content(Random random, int maxBytes) {
        byte[] content = new byte[1 + random.nextInt(maxBytes)];
        random.nextBytes(content);
        return content;
    }

    private static ByteBuf lengthPrefixed(List<byte[]> contents) {
        ByteBuf frames = Unpooled.buffer();
        contents.forEach(content -> frames.writeMedium(content.length).writeBytes(content));
        return frames;
    }

    /** Returns the next bytes in a buffer like the one that a socket read fills. */
    private ByteBuf received(ByteBuf from, int bytes) {
        return allocator.buffer(Math.max(64, bytes)).writeBytes(from, bytes);
    }

    private List<byte[]> cut() {
        List<byte[]> contents = new ArrayList<>();
        for (ByteBuf frame = channel.readInbound(); frame != null; frame = channel.readInbound()) {
            frame.skipBytes(LENGTH_BYTES);
            byte[] content = new byte[frame.readableBytes()];
            frame.readBytes(content).release();
            contents.add(content);
        }
        return contents;
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 20_000, 256 << 10})
    void framesAreReassembledFromChunksOfAnySize(int maxChunkBytes) {
        Random random = new Random(maxChunkBytes);
        List<byte[]> sent = new ArrayList<>();
        for (int frame = 0; frame < 200; frame++) {
            sent.add(content(random, frame % 3 == 0 ? FrameFilter.FRAGMENT_BYTES : 200));
        }
        ByteBuf bytes = lengthPrefixed(sent);
        List<byte[]> cut = new ArrayList<>();
        while (bytes.isReadable()) {
            channel.writeInbound(received(bytes, Math.min(bytes.readableBytes(), 1 + random.nextInt(maxChunkBytes))));
            cut.addAll(cut());
        }
        assertThat(cut.toArray(byte[][]::new)).isDeepEqualTo(sent.toArray(byte[][]::new));
        assertThat(channel.finish()).isFalse();
        assertThat(allocator.metric().usedHeapMemory()).isZero();
    }

    @Test
    void frameSentByteByByteUsesAtMostFourTimesItsSize() {
        int size = FrameFilter.FRAGMENT_BYTES;
        ByteBuf bytes = lengthPrefixed(List.of(new byte[size]));
        long maxBytes = 0;
        while (bytes.isReadable()) {
            channel.writeInbound(received(bytes, 1));
            maxBytes = Math.max(maxBytes, allocator.metric().usedHeapMemory());
        }
        assertThat(maxBytes).isBetween((long) size, 4L * size);
        assertThat(cut()).hasSize(1);
    }

    @Test
    @SuppressWarnings("deprecation") // newHandle returns this type
    void readBufferKeepsRoomForAnOrdinaryPushAfterManySmallReads() {
        RecvByteBufAllocator.Handle reads =
                channel.config().getRecvByteBufAllocator().newHandle();
        for (int read = 0; read < 100; read++) {
            reads.reset(channel.config());
            reads.attemptedBytesRead(reads.guess());
            reads.lastBytesRead(40);
            reads.readComplete();
        }

        assertThat(reads.guess()).isGreaterThanOrEqualTo(4_096);
    }

    @Test
    void onlyBytesThatEndWithinAFrameAreReportedAsAPart() {
        AtomicInteger parts = new AtomicInteger();
        EmbeddedChannel socket = new EmbeddedChannel();
        socket.pipeline().addLast(FrameDecoder.of(socket, () -> 100, parts::incrementAndGet));

        socket.writeInbound(Unpooled.wrappedBuffer(new byte[] {0, 0, 2, 7}));
        socket.writeInbound(Unpooled.wrappedBuffer(new byte[] {7}));

        assertThat(parts).hasValue(1);
        assertThat(socket.finishAndReleaseAll()).isTrue();
    }

    @Test
    void socketIsReadSeveralTimesForEachWakeUp() {
        NioSocketChannel socket = new NioSocketChannel();
        try {
            FrameDecoder.of(socket, () -> FrameFilter.MAX_FRAME_BYTES, () -> {});

            MaxMessagesRecvByteBufAllocator buffers = socket.config().getRecvByteBufAllocator();
            assertThat(buffers.maxMessagesPerRead()).isGreaterThan(1);
        } finally {
            socket.unsafe().closeForcibly();
        }
    }
}
