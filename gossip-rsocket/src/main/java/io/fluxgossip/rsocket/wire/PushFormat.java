package io.fluxgossip.rsocket.wire;

import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Message.Push;
import io.fluxgossip.protocol.message.Segment;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes a {@link Push} in protobuf, the most frequent message: the topic, its segments, and their route.
 */
final class PushFormat {

    private static final int TOPIC = 1 << Tags.SHIFT | Tags.LENGTH;
    private static final int SEGMENTS = 2 << Tags.SHIFT | Tags.LENGTH;
    private static final int HOPS = 3 << Tags.SHIFT | Tags.VARINT;
    private static final int RELAY = 4 << Tags.SHIFT | Tags.VARINT;

    private PushFormat() {}

    static void write(Push push, FieldWriter out) {
        out.text(TOPIC, push.topic());
        SegmentFormat.writeAll(SEGMENTS, push.delta(), out);
        out.number(HOPS, push.hops());
        out.flag(RELAY, push.isForRelay());
    }

    static Push read(FieldReader in) {
        String topic = null;
        List<Segment> segments = new ArrayList<>(1);
        int hops = 0;
        boolean isForRelay = false;
        for (int tag = in.nextTag(); tag != Tags.END; tag = in.nextTag()) {
            switch (tag) {
                case TOPIC -> topic = in.topic();
                case SEGMENTS -> segments.add(in.nested(SegmentFormat::read));
                case HOPS -> hops = in.intNumber("number of hops");
                case RELAY -> isForRelay = in.flag();
                default -> in.skip(tag);
            }
        }
        return new Push(in.required("topic", topic), new Delta(segments), hops, isForRelay);
    }
}
