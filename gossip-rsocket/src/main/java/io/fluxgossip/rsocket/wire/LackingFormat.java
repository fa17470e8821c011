package io.fluxgossip.rsocket.wire;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.DigestResponse.Lacking;
import io.fluxgossip.protocol.message.Segment;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Encodes and decodes a {@link Lacking} response in protobuf, with which a node answers the digest of a peer. */
final class LackingFormat {

    /** Segments with the entries that the peer lacks. */
    private static final int SEGMENTS = 1 << Tags.SHIFT | Tags.LENGTH;

    /** Set if the peer lacks more entries than fit into this response. */
    private static final int MORE = 2 << Tags.SHIFT | Tags.VARINT;

    /** For each origin of which the peer holds more, the timestamp up to which the answering node holds its history. */
    private static final int WANTS = 3 << Tags.SHIFT | Tags.LENGTH;

    private LackingFormat() {}

    static void write(Lacking lacking, FieldWriter out) {
        SegmentFormat.writeAll(SEGMENTS, lacking.delta(), out);
        out.flag(MORE, lacking.more());
        DigestFormat.writeAll(WANTS, lacking.wants(), out);
    }

    static Lacking read(String topic, FieldReader in) {
        List<Segment> segments = new ArrayList<>();
        boolean more = false;
        NavigableMap<NodeId, Long> wants = new TreeMap<>();
        for (int tag = in.nextTag(); tag != Tags.END; tag = in.nextTag()) {
            switch (tag) {
                case SEGMENTS -> segments.add(in.nested(SegmentFormat::read));
                case MORE -> more = in.flag();
                case WANTS -> DigestFormat.readWatermarkInto(wants, in);
                default -> in.skip(tag);
            }
        }
        return new Lacking(topic, new Delta(segments), more, DigestFormat.toDigest(wants));
    }
}
