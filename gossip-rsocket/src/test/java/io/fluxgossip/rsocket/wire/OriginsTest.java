package io.fluxgossip.rsocket.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Segment;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that decoded entries of one origin share one {@code NodeId} across frames, and that this cache is bounded. */
class OriginsTest {

    private final Origins origins = new Origins();

    /** Encodes and decodes a push of one entry, and returns the origin of the decoded entry. */
    private NodeId originRead(String name) {
        return originRead(name, 1);
    }

    private NodeId originRead(String name, long generation) {
        NodeId origin = new NodeId(name, generation);
        Entry entry = new Entry(Bytes.utf8("k"), Bytes.utf8("v"), new Version(5, origin));
        Message.Push push = new Message.Push("t", Delta.of(new Segment(origin, 4, 5, List.of(entry))), 0);
        ByteBuf frame = new FrameWriter(new Frame.Tell(push)).write(UnpooledByteBufAllocator.DEFAULT);
        try {
            Frame.Tell read = (Frame.Tell) FrameReader.read(frame, origins);
            Message.Push decoded = (Message.Push) read.message();
            return decoded.delta().segments().get(0).entries().get(0).origin();
        } finally {
            frame.release();
        }
    }

    @Test
    void entriesOfOneOriginShareItsNameAcrossFrames() {
        NodeId first = originRead("a");
        assertThat(originRead("a")).isSameAs(first);
        assertThat(originRead("b")).isEqualTo(new NodeId("b", 1));
    }

    @Test
    void entriesOfEarlierRunsShareTheirOriginToo() {
        originRead("a", 2);
        NodeId third = originRead("a", 3);
        NodeId second = originRead("a", 2);
        NodeId first = originRead("a", 1);
        assertThat(originRead("a", 1)).isSameAs(first).isEqualTo(new NodeId("a", 1));
        assertThat(originRead("a", 2)).isSameAs(second).isEqualTo(new NodeId("a", 2));
        assertThat(originRead("a", 3)).isSameAs(third).isEqualTo(new NodeId("a", 3));
    }

    @Test
    void originCacheStaysBoundedWithManyNames() {
        NodeId first = originRead("a");
        for (int i = 0; i < 20_000; i++) {
            originRead("n" + i);
        }
        assertThat(originRead("a")).isSameAs(first);
        assertThat(originRead("n19999")).isNotSameAs(originRead("n19999")).isEqualTo(new NodeId("n19999", 1));
    }
}
