package io.fluxgossip.rsocket.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.model.Entry;
import io.fluxgossip.protocol.message.Segment;
import io.fluxgossip.protocol.message.WireSize;
import org.junit.jupiter.api.Test;

/** The core cuts deltas to a budget without encoding them. Checks that its size estimates are upper bounds. */
class WireSizeTest {

    private static final int FIELD = 1 << Tags.SHIFT | Tags.LENGTH;

    @Test
    void segmentPartsNeverExceedSizeEstimateOfCore() {
        TestSeeds.each(
                5_000, random -> new RandomValues(random).delta().segments().forEach(WireSizeTest::check));
    }

    private static void check(Segment segment) {
        FieldWriter counter = new FieldWriter();
        counter.nested(FIELD, segment, SegmentFormat::write);
        int header = counter.size();
        long last = segment.after();
        for (Entry entry : segment.entries()) {
            int size = size(entry, entry.timestamp() - last);
            assertThat(size).isLessThanOrEqualTo(WireSize.entry(entry));
            header -= size;
            last = entry.timestamp();
        }
        header -= WireSize.DORMANT_TOMBSTONE * segment.deleted().size();
        header -= WireSize.OVERSIZED * segment.oversized().size();
        assertThat(header).isLessThanOrEqualTo(WireSize.segmentHeader(segment.origin()));
    }

    private static int size(Entry entry, long step) {
        FieldWriter counter = new FieldWriter();
        counter.nested(FIELD, entry, step, EntryFormat::write);
        return counter.size();
    }
}
