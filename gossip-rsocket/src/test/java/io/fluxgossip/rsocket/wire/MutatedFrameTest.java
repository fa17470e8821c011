package io.fluxgossip.rsocket.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.Allocations;
import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.storm.SampleSize;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Reads frames of every kind with one or more random mutations: 100,000 in a build, or as many as
 * {@code -Dgossip.frames=10000000} says.
 */
@Tag("long")
@Tag("virtual-time")
class MutatedFrameTest {

    private static final int FRAMES = Integer.getInteger("gossip.frames", SampleSize.of(100_000, 300_000));

    /** Number of mutated copies of each valid frame. Generating a valid frame takes longer than reading one. */
    private static final int MUTATIONS_PER_FRAME = 20;

    /**
     * Bytes allowed per frame for an exception with its stack trace, or for sanitizing the reason of a refusal for the
     * log.
     */
    private static final int FIXED_BYTES = 32 << 10;

    private static final int TIMES = 4;

    private static final List<Kind> KINDS = List.of(Kind.values());

    @Test
    void mutatedFrameGivesFrameOrTypedErrorWithBoundedAllocation() {
        TestSeeds.each(FRAMES / MUTATIONS_PER_FRAME, random -> {
            Kind kind = any(random);
            byte[] frame = Wire.bytes(kind.any(random));
            byte[] other = Wire.bytes(any(random).any(random));
            for (int i = 0; i < MUTATIONS_PER_FRAME; i++) {
                assertAllocationIsBounded(mutated(kind, frame, other, random));
            }
        });
    }

    private static Kind any(SplittableRandom random) {
        return KINDS.get(random.nextInt(KINDS.size()));
    }

    /**
     * Mutates a frame. Half of the results keep a correct outer length, so that the reader reaches the faults inside
     * the message.
     */
    private static byte[] mutated(Kind kind, byte[] frame, byte[] other, SplittableRandom random) throws IOException {
        if (random.nextBoolean()) {
            return Mutation.some(frame, other, random);
        }
        int begin = frame.length - HostileFrameTest.contentLength(frame);
        byte[] message = Arrays.copyOfRange(frame, begin, frame.length);
        return HostileFrameTest.field(kind.fieldNumber, Mutation.some(message, other, random));
    }

    private static void assertAllocationIsBounded(byte[] frame) throws IOException {
        long maxBytes = FIXED_BYTES + (long) TIMES * frame.length;
        if (allocatedToRead(frame) > maxBytes) {
            assertThat(FrameCostTest.toReadOrRefuse(frame)).isLessThanOrEqualTo(maxBytes);
        }
    }

    /**
     * Returns the bytes allocated by a single read, which may include class loading. Also asserts that protobuf accepts
     * each frame that is read.
     */
    private static long allocatedToRead(byte[] bytes) throws IOException {
        ByteBuf buffer = Unpooled.wrappedBuffer(bytes);
        Frame frame = null;
        Origins ofNode = new Origins();
        long before = Allocations.soFar();
        try {
            frame = FrameReader.read(buffer, ofNode);
        } catch (MalformedFrameException typed) {
            // Most mutated frames are malformed.
        }
        long allocated = Allocations.soFar() - before;
        if (frame != null) {
            HostileFrameTest.assertAgreesWithProtobuf(frame, bytes);
        }
        return allocated;
    }
}
