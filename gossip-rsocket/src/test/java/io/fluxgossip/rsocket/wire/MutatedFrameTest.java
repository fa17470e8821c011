package io.fluxgossip.rsocket.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Frames of every kind with faults in them, several at once. So many in every build, and as many as one asks for with
 * {@code -Dgossip.frames=10000000}.
 */
@Tag("long")
class MutatedFrameTest {

    private static final int FRAMES = Integer.getInteger("gossip.frames", 300_000);

    /** To make a valid one takes longer than to read it. */
    private static final int OF_EACH = 20;

    /** A typed error takes so much with its stack, and so does the reason in a refusal, which is made fit for a log. */
    private static final int FIXED_BYTES = 32 << 10;

    private static final int TIMES = 4;

    private static final List<Kind> KINDS = List.of(Kind.values());

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    @Test
    void aMutatedFrameGivesAFrameOrATypedErrorAndTakesLittle() {
        Seeds.each(FRAMES / OF_EACH, random -> {
            Kind kind = any(random);
            byte[] frame = Wire.bytes(kind.any(random));
            byte[] other = Wire.bytes(any(random).any(random));
            for (int i = 0; i < OF_EACH; i++) {
                assertTakesLittle(mutated(kind, frame, other, random));
            }
        });
    }

    private static Kind any(SplittableRandom random) {
        return KINDS.get(random.nextInt(KINDS.size()));
    }

    /** Half of them with the right length around the message, so that the faults are found within it. */
    private static byte[] mutated(Kind kind, byte[] frame, byte[] other, SplittableRandom random) throws IOException {
        if (random.nextBoolean()) {
            return Mutation.some(frame, other, random);
        }
        int begin = frame.length - HostileFrameTest.content(frame);
        byte[] message = Arrays.copyOfRange(frame, begin, frame.length);
        return HostileFrameTest.field(kind.fieldNumber, Mutation.some(message, other, random));
    }

    private static void assertTakesLittle(byte[] frame) throws IOException {
        long most = FIXED_BYTES + (long) TIMES * frame.length;
        if (allocatedToRead(frame) > most) {
            assertThat(FrameCostTest.toReadOrRefuse(frame)).isLessThanOrEqualTo(most);
        }
    }

    /** In one run, in which classes may have been loaded as well. A frame that is read is one for protobuf, too. */
    private static long allocatedToRead(byte[] bytes) throws IOException {
        ByteBuf buffer = Unpooled.wrappedBuffer(bytes);
        Frame frame = null;
        Origins ofNode = new Origins();
        long before = THREADS.getCurrentThreadAllocatedBytes();
        try {
            frame = FrameReader.read(buffer, ofNode);
        } catch (MalformedFrameException typed) {
            // Most of them are.
        }
        long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
        if (frame != null) {
            HostileFrameTest.agreesWithGenerated(frame, bytes);
        }
        return allocated;
    }
}
