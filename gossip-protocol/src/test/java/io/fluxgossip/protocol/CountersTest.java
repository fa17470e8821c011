package io.fluxgossip.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.Counter;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.DormantTombstone;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.Segment;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Protocol events increment the counters that operators see. */
class CountersTest {

    private final TwoCores cores = new TwoCores();

    private long atB(Counter counter) {
        return cores.coreB.counters().get(counter);
    }

    @Test
    void entryIsCountedAsAppliedOnceAndThenAsDuplicate() {
        Message.Push push = cores.writeAtA("k", "v");
        cores.receiveAtB(push);
        cores.receiveAtB(push);
        cores.receiveAtB(push);
        assertThat(atB(Counter.ENTRIES_APPLIED)).isOne();
        assertThat(atB(Counter.ENTRIES_DUPLICATE)).isEqualTo(2);
        assertThat(atB(Counter.GAPS)).isZero();
    }

    @Test
    void detectedGapIncrementsGapCounter() {
        cores.writeAtA("k", "lost");
        cores.receiveAtB(cores.writeAtA("l", "v"));
        assertThat(atB(Counter.GAPS)).isOne();
    }

    @Test
    void entryRemovedByAPurgedDeleteIncrementsPurgeCounter() {
        cores.receiveAtB(cores.writeAtA("k", "v"));
        NodeId origin = cores.a;
        long timestamp = cores.coreB.replica(TwoCores.TOPIC).watermark(origin);
        DormantTombstone write = new DormantTombstone(Bytes.utf8("k").longHash(), timestamp);
        cores.receiveAtB(new Message.Push(TwoCores.TOPIC, Delta.of(Segment.end(origin, write, timestamp))));
        assertThat(cores.valueAtB("k")).isNull();
        assertThat(atB(Counter.ENTRIES_PURGED)).isOne();
    }

    @Test
    void answeredExchangeIncrementsExchangeCounter() {
        long before = atB(Counter.EXCHANGES_ANSWERED);
        cores.coreB.answer(TwoCores.NOW, cores.a, new Message.Exchange(List.of()));
        assertThat(atB(Counter.EXCHANGES_ANSWERED)).isEqualTo(before + 1);
    }
}
