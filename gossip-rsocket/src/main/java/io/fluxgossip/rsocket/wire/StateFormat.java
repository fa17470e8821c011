package io.fluxgossip.rsocket.wire;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.Message.State;
import io.fluxgossip.protocol.message.Segment;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes a {@link State} in protobuf: one piece of the stream with which a node sends the entries of a
 * topic.
 */
final class StateFormat {

    private static final int TOPIC = 1 << Tags.SHIFT | Tags.LENGTH;

    /** Segments of histories that the sender holds without a gap. */
    private static final int SEGMENTS = 2 << Tags.SHIFT | Tags.LENGTH;

    /** Set in the last piece of the stream. */
    private static final int LAST = 3 << Tags.SHIFT | Tags.VARINT;

    /**
     * Segments that follow a gap in the sender's copy of a history, and do not imply that it holds the earlier writes.
     */
    private static final int BEYOND_GAPS = 4 << Tags.SHIFT | Tags.LENGTH;

    /** Only in a journal: all unproven ranges, if they have changed. */
    private static final int UNPROVEN = 5 << Tags.SHIFT | Tags.LENGTH;

    /** Only in a journal: origins in the order of their retirement, each as a segment that says nothing else. */
    private static final int RETIREMENT = 6 << Tags.SHIFT | Tags.LENGTH;

    // The field of Ranges
    private static final int RANGES = 1 << Tags.SHIFT | Tags.LENGTH;

    private StateFormat() {}

    static void write(State state, FieldWriter out) {
        out.text(TOPIC, state.topic());
        SegmentFormat.writeAll(SEGMENTS, state.delta(), out);
        out.flag(LAST, state.last());
        SegmentFormat.writeAll(BEYOND_GAPS, state.beyondGaps(), out);
        Delta unproven = state.unproven();
        if (unproven != null) {
            out.nested(UNPROVEN, unproven, (ranges, fields) -> SegmentFormat.writeAll(RANGES, ranges, fields));
        }
        state.retirement()
                .forEach(origin -> out.nested(RETIREMENT, new Segment(origin, 0, 1, List.of()), SegmentFormat::write));
    }

    static State read(FieldReader in) {
        String topic = null;
        List<Segment> segments = new ArrayList<>();
        List<Segment> beyondGaps = new ArrayList<>();
        boolean last = false;
        Delta unproven = null;
        List<NodeId> retirement = new ArrayList<>();
        for (int tag = in.nextTag(); tag != Tags.END; tag = in.nextTag()) {
            switch (tag) {
                case TOPIC -> topic = in.topic();
                case SEGMENTS -> segments.add(in.nested(SegmentFormat::read));
                case BEYOND_GAPS -> beyondGaps.add(in.nested(SegmentFormat::read));
                case LAST -> last = in.flag();
                case UNPROVEN -> unproven = in.nested(StateFormat::readRanges);
                case RETIREMENT -> retirement.add(in.nested(SegmentFormat::read).origin());
                default -> in.skip(tag);
            }
        }
        return new State(
                in.required("topic", topic), new Delta(segments), new Delta(beyondGaps), last, unproven, retirement);
    }

    private static Delta readRanges(FieldReader in) {
        List<Segment> ranges = new ArrayList<>();
        for (int tag = in.nextTag(); tag != Tags.END; tag = in.nextTag()) {
            if (tag == RANGES) {
                ranges.add(in.nested(SegmentFormat::read));
            } else {
                in.skip(tag);
            }
        }
        return new Delta(ranges);
    }
}
