package io.fluxgossip.rsocket.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.TestSeeds;
import io.fluxgossip.model.Entry;
import io.fluxgossip.protocol.message.Run;
import io.fluxgossip.protocol.message.WireSize;
import org.junit.jupiter.api.Test;

/** The core cuts deltas to a budget without encoding them. Checks that its size estimates are upper bounds. */
class WireSizeTest {

    private static final int FIELD = 1 << Tags.SHIFT | Tags.LENGTH;

    @Test
    void segmentPartsNeverExceedSizeEstimateOfCore() {
        TestSeeds.each(5_000, random -> new RandomValues(random).delta().runs().forEach(WireSizeTest::check));
    }

    private static void check(Run run) {
        FieldWriter counter = new FieldWriter();
        counter.nested(FIELD, run, RunFormat::write);
        int header = counter.size();
        long last = run.after();
        for (Entry entry : run.entries()) {
            int size = size(entry, entry.timestamp() - last);
            assertThat(size).isLessThanOrEqualTo(WireSize.entry(entry));
            header -= size;
            last = entry.timestamp();
        }
        header -= WireSize.DORMANT_TOMBSTONE * run.deleted().size();
        header -= WireSize.OVERSIZED * run.oversized().size();
        assertThat(header).isLessThanOrEqualTo(WireSize.runHeader(run.origin()));
    }

    private static int size(Entry entry, long step) {
        FieldWriter counter = new FieldWriter();
        counter.nested(FIELD, entry, step, EntryFormat::write);
        return counter.size();
    }
}
