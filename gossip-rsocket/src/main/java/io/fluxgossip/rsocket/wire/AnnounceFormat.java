package io.fluxgossip.rsocket.wire;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.Message.Announce;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Encodes and decodes an {@link Announce} in protobuf. Instead of entries it has watermarks: for some origins, the
 * timestamp up to which the sender holds their history of a topic.
 */
final class AnnounceFormat {

    private static final int TOPIC = 1 << Tags.SHIFT | Tags.LENGTH;
    private static final int HELD = 2 << Tags.SHIFT | Tags.LENGTH;
    private static final int HOPS = 3 << Tags.SHIFT | Tags.VARINT;

    private static final int PURPOSE = 4 << Tags.SHIFT | Tags.VARINT;

    /** The purposes by their numbers. An unknown number is read as the first. */
    private static final List<Announce.Purpose> PURPOSES =
            List.of(Announce.Purpose.REPORT, Announce.Purpose.OFFER, Announce.Purpose.QUERY);

    private AnnounceFormat() {}

    static void write(Announce announce, FieldWriter out) {
        out.text(TOPIC, announce.topic());
        DigestFormat.writeAll(HELD, announce.held(), out);
        out.number(HOPS, announce.hops());
        out.number(PURPOSE, PURPOSES.indexOf(announce.purpose()));
    }

    static Announce read(FieldReader in) {
        String topic = null;
        NavigableMap<NodeId, Long> held = new TreeMap<>();
        int hops = 0;
        int purpose = 0;
        for (int tag = in.nextTag(); tag != Tags.END; tag = in.nextTag()) {
            switch (tag) {
                case TOPIC -> topic = in.topic();
                case HELD -> DigestFormat.readWatermarkInto(held, in);
                case HOPS -> hops = in.intNumber("number of hops");
                case PURPOSE -> purpose = in.intNumber("purpose");
                default -> in.skip(tag);
            }
        }
        return new Announce(
                in.required("topic", topic),
                DigestFormat.toDigest(held),
                hops,
                PURPOSES.get(purpose < PURPOSES.size() ? purpose : 0));
    }
}
