package io.fluxgossip.rsocket.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.rsocket.wire.Frame.Refusal;
import io.fluxgossip.rsocket.wire.Frame.Unknown;
import io.fluxgossip.rsocket.wire.proto.Proto;
import io.fluxgossip.storm.SampleSize;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks that any input yields either a frame or a {@code MalformedFrameException}, and leaves the buffer unchanged.
 */
@Tag("virtual-time")
class HostileFrameTest {

    private static final int FRAMES = SampleSize.of(200, 1_000);

    /** Lengths that exceed the remaining bytes of every frame in this test. */
    private static final long[] HUGE = {
        Integer.MAX_VALUE,
        Integer.MAX_VALUE + 1L,
        (1L << 32) - 1,
        (1L << 32) + 1,
        Long.MAX_VALUE,
        Long.MIN_VALUE,
        -1,
        1 << 20
    };

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void randomBytesGiveAFrameOrATypedError(Kind kind) {
        TestSeeds.each(FRAMES, random -> {
            byte[] bytes = new byte[random.nextInt(300)];
            random.nextBytes(bytes);
            read(bytes, random);
            read(field(kind.fieldNumber, bytes), random);
        });
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void aFrameThatIsCutAnywhereGivesATypedError(Kind kind) {
        TestSeeds.each(FRAMES / 20, random -> {
            byte[] bytes = Wire.bytes(ofMiddleSize(kind, random));
            for (int length = 0; length < bytes.length; length++) {
                assertThat(read(Arrays.copyOf(bytes, length), random))
                        .as("cut to %d", length)
                        .isNull();
            }
        });
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void aMessageThatIsCutAnywhereGivesAFrameOrATypedError(Kind kind) {
        TestSeeds.each(FRAMES / 20, random -> {
            byte[] bytes = Wire.bytes(ofMiddleSize(kind, random));
            int header = bytes.length - contentLength(bytes);
            for (int end = header; end < bytes.length; end++) {
                read(field(kind.fieldNumber, Arrays.copyOfRange(bytes, header, end)), random);
            }
        });
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void flippedBitsGiveAFrameOrATypedError(Kind kind) {
        TestSeeds.each(FRAMES, random -> {
            byte[] bytes = Wire.bytes(kind.any(random));
            for (int i = 1 + random.nextInt(6); i > 0; i--) {
                bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
            }
            read(bytes, random);
        });
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void aLengthBeyondTheFrameGivesATypedError(Kind kind) {
        TestSeeds.each(FRAMES, random -> {
            byte[] bytes = Wire.bytes(kind.any(random));
            assertThat(read(withReplacedLength(bytes, HUGE[random.nextInt(HUGE.length)], random), random))
                    .isNull();
        });
    }

    @ParameterizedTest
    @EnumSource
    void aLengthOneBeyondWhatIsLeftGivesATypedError(Kind kind) {
        TestSeeds.each(FRAMES, random -> {
            byte[] bytes = new byte[1 + random.nextInt(100)];
            byte[] frame = field(kind.fieldNumber, bytes);
            assertThat(read(Arrays.copyOf(frame, frame.length - 1), random)).isNull();
        });
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void aWrongWireTypeGivesAFrameOrATypedError(Kind kind) {
        TestSeeds.each(FRAMES, random -> {
            byte[] bytes = Wire.bytes(kind.any(random));
            var tags = FrameOffsets.of(bytes).tags();
            bytes[tags.get(random.nextInt(tags.size()))] ^= (byte) (1 + random.nextInt(7));
            read(bytes, random);
        });
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void messagesNestedWithoutEndGiveAFrameOrATypedError(Kind kind) {
        TestSeeds.each(FRAMES, random -> {
            byte[] bytes = {};
            for (int depth = random.nextInt(60); depth > 0; depth--) {
                bytes = field(1 + random.nextInt(5), bytes);
            }
            read(field(kind.fieldNumber, bytes), random);
        });
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void groupsNestedWithoutEndGiveATypedError(Kind kind) {
        TestSeeds.each(FRAMES, random -> {
            byte[] groups = new byte[1 + random.nextInt(10_000)];
            Arrays.fill(groups, (byte) ((1 + random.nextInt(15)) << Tags.SHIFT | 3));
            assertThat(read(groups, random)).isNull();
            assertThat(read(field(kind.fieldNumber, groups), random)).isNull();
        });
    }

    private static @Nullable Frame read(byte[] bytes, SplittableRandom random) throws IOException {
        ByteBuf buffer = buffer(bytes, random);
        int start = buffer.readerIndex();
        Frame frame;
        try {
            frame = FrameReader.read(buffer, new Origins());
        } catch (MalformedFrameException typed) {
            assertThat(typed.isTransient()).isFalse();
            assertThat(typed)
                    .hasMessageMatching(
                            "malformed frame, at byte \\d+ of " + bytes.length + ": (?s:.+); all of it was dropped");
            return null;
        } finally {
            assertThat(buffer.refCnt()).isOne();
            assertThat(buffer.readerIndex()).isEqualTo(start);
            assertThat(buffer.readableBytes()).isEqualTo(bytes.length);
            buffer.release();
        }
        assertAgreesWithProtobuf(frame, bytes);
        return frame;
    }

    /**
     * Asserts that protobuf accepts the frame too. A more lenient reader would accept what other implementations
     * refuse.
     */
    static void assertAgreesWithProtobuf(Frame frame, byte[] bytes) throws IOException {
        if (frame instanceof Refusal) {
            return; // the end of an overlong reason is not validated
        }
        Proto.Envelope envelope = Proto.Envelope.parseFrom(bytes);
        if (frame instanceof Unknown) {
            assertThat(envelope.getKindCase()).isEqualTo(Proto.Envelope.KindCase.KIND_NOT_SET);
        } else {
            assertThat(Wire.frame(Wire.bytes(frame))).isEqualTo(frame);
            assertThat(Wire.frame(ReferenceEncoder.envelope(frame).toByteArray()))
                    .isEqualTo(frame);
        }
    }

    /** Wraps the bytes in a random one of the buffer types that the network can deliver. */
    private static ByteBuf buffer(byte[] bytes, SplittableRandom random) {
        int middle = random.nextInt(bytes.length + 1);
        return switch (random.nextInt(5)) {
            case 0 -> Unpooled.wrappedBuffer(bytes);
            case 1 ->
                Unpooled.copiedBuffer(new byte[] {1, 2, 3}, bytes, new byte[] {4})
                        .setIndex(3, 3 + bytes.length);
            case 2 -> Unpooled.directBuffer(Math.max(1, bytes.length)).writeBytes(bytes);
            case 3 -> Unpooled.wrappedBuffer(bytes).asReadOnly();
            default ->
                Unpooled.wrappedBuffer(Arrays.copyOf(bytes, middle), Arrays.copyOfRange(bytes, middle, bytes.length));
        };
    }

    /** Returns the largest of several random frames that has at most 150 bytes. */
    private static Frame ofMiddleSize(Kind kind, SplittableRandom random) {
        Frame largest = null;
        int size = 0;
        for (int tries = 0; tries < 20 || largest == null; tries++) {
            Frame frame = kind.any(random);
            int next = new FrameWriter(frame).size();
            if (next <= 150 && next > size) {
                largest = frame;
                size = next;
            }
        }
        return largest;
    }

    /** Returns the length of the message inside the envelope. */
    static int contentLength(byte[] frame) throws IOException {
        var in = CodedInputStream.newInstance(frame);
        in.readTag();
        return in.readRawVarint32();
    }

    static byte[] field(int number, byte[] content) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        out.writeByteArray(number, content);
        out.flush();
        return bytes.toByteArray();
    }

    /** Replaces a random length prefix, at any depth, with the given length. */
    static byte[] withReplacedLength(byte[] frame, long length, SplittableRandom random) throws IOException {
        var lengths = FrameOffsets.of(frame).lengths();
        int offset = lengths.get(random.nextInt(lengths.size()));
        int end = offset;
        while (frame[end++] < 0) {}
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        out.writeRawBytes(frame, 0, offset);
        out.writeUInt64NoTag(length);
        out.writeRawBytes(frame, end, frame.length - end);
        out.flush();
        return bytes.toByteArray();
    }
}
