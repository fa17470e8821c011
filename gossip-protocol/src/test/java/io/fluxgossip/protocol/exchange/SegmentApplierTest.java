package io.fluxgossip.protocol.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.TwoCores;
import io.fluxgossip.protocol.message.DormantTombstone;
import io.fluxgossip.protocol.message.Segment;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A write follows all that its node has received. With a lower version, the other nodes would discard it. */
class SegmentApplierTest {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void writeIsNewerThanAValueOrDeleteFromAClockThatIsAhead(boolean isDormantDelete) {
        TwoCores cores = new TwoCores();
        Bytes key = Bytes.utf8("k");
        long ahead = (TwoCores.NOW + TwoCores.SECOND) << Version.COUNTER_BITS;
        Segment received = isDormantDelete
                ? new Segment(cores.a, 0, ahead, List.of(), List.of(new DormantTombstone(key.longHash(), ahead)), 0)
                : TwoCores.segment(cores.a, 0, ahead, "k");
        cores.receiveAtB(TwoCores.push(TwoCores.TOPIC, received));

        Entry written = cores.coreB
                .write(TwoCores.NOW, TwoCores.TOPIC, key, Bytes.utf8("later"))
                .entry();

        assertThat(written.timestamp()).isGreaterThan(ahead);
    }
}
