package io.fluxgossip.rsocket.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.rsocket.wire.Frame.Refusal;
import io.fluxgossip.rsocket.wire.Frame.Unknown;
import io.fluxgossip.rsocket.wire.proto.Proto;
import io.fluxgossip.storm.SampleSize;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every kind of message is read as it was written, by this codec and by generated code. */
@Tag("virtual-time")
class FrameRoundTripTest {

    private static final int FRAMES = SampleSize.of(400, 2_000);

    @ParameterizedTest
    @EnumSource
    void frameRoundTripsWithPrecomputedSize(Kind kind) {
        TestSeeds.each(FRAMES, random -> {
            Frame frame = kind.any(random);
            ByteBuf buffer = random.nextBoolean()
                    ? new FrameWriter(frame).write(ByteBufAllocator.DEFAULT)
                    : new FrameWriter(frame).write(HeapAllocator.ONLY);
            try {
                assertThat(buffer.readableBytes()).isEqualTo(new FrameWriter(frame).size());
                assertThat(FrameReader.read(buffer, new Origins())).isEqualTo(frame);
            } finally {
                buffer.release();
            }
        });
    }

    @Test
    void retiredOriginsWithPlacesAreReadOldestFirst() throws IOException {
        Proto.Envelope.Builder envelope =
                Proto.Envelope.parseFrom(Wire.bytes(proofWithRetired("a", "b", "c"))).toBuilder();
        envelope.getAnswerBuilder().getResponsesBuilder(0).getProofBuilder().addAllRetirementPlaces(List.of(3, 1, 2));

        assertThat(Wire.frame(envelope.build().toByteArray())).isEqualTo(proofWithRetired("b", "c", "a"));
    }

    private static Frame proofWithRetired(String... names) {
        List<Segment> retired = Stream.of(names)
                .map(name -> new Segment(new NodeId(name, 1), 0, 5, List.of()))
                .toList();
        return new Frame.Tell(new Message.Answer(List.of(new DigestResponse.Proof("t", Delta.EMPTY, retired))));
    }

    /** The reader's array still holds the rest of the whole frame, which would complete the truncated one. */
    @ParameterizedTest
    @EnumSource
    void truncatedFrameIsReadAfterTheWholeOneAsInAFreshArray(Kind kind) {
        Origins origins = new Origins();
        TestSeeds.each(3, random -> {
            byte[] whole = Wire.bytes(kind.any(random));
            Wire.frame(whole);
            for (int size = 0; size < whole.length; size += 1 + size / 200) {
                byte[] truncated = Arrays.copyOf(whole, size);

                assertThat(resultOf(() -> FrameReader.read(Unpooled.wrappedBuffer(truncated), origins)))
                        .isEqualTo(resultOf(() -> FrameReader.read(truncated, truncated.length, origins)));
            }
        });
    }

    private static Object resultOf(Supplier<Frame> read) {
        try {
            return read.get();
        } catch (MalformedFrameException refused) {
            return refused.toString();
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void theGeneratedClassesReadTheSameContentAndWriteTheSameBytes(Kind kind) {
        TestSeeds.each(FRAMES, random -> {
            Frame frame = kind.any(random);
            byte[] bytes = Wire.bytes(frame);
            Proto.Envelope envelope = Proto.Envelope.parseFrom(bytes);
            assertThat(envelope).isEqualTo(ReferenceEncoder.envelope(frame));
            assertThat(envelope.getKindCase().getNumber()).isEqualTo(kind.fieldNumber);
            assertThat(envelope.toByteArray()).isEqualTo(bytes);
            assertThat(Wire.frame(envelope.toByteArray())).isEqualTo(frame);
        });
    }

    @Test
    void aReasonIsCutToOneKibibyteButNotWithinACharacter() {
        assertThat(new Refusal("x".repeat(1024)).reason()).hasSize(1024);
        assertThat(new Refusal("x".repeat(1025)).reason()).hasSize(1024);
        assertThat(new Refusal("\u20AC".repeat(342)).reason()).isEqualTo("\u20AC".repeat(341));
        assertThat(new Refusal("x" + "\uD83D\uDE00".repeat(256)).reason()).isEqualTo("x" + "\uD83D\uDE00".repeat(255));
    }

    @Test
    void halfOfASurrogatePairIsWrittenAsAQuestionMark() {
        for (String half : List.of("\uD83D", "a\uD83D", "\uDE00b", "\u20AC\uD83D\u20AC")) {
            String written = new String(half.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
            assertThat(Wire.frame(Wire.bytes(new Refusal(half)))).isEqualTo(new Refusal(written));
        }
    }

    @Test
    void aFrameOfUnknownKindIsNotWritten() {
        assertThatThrownBy(() -> new FrameWriter(new Unknown(9)).write(ByteBufAllocator.DEFAULT))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("a frame of unknown kind 9 cannot be written");
    }
}
