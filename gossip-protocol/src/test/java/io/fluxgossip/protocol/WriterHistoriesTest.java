package io.fluxgossip.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Version;
import io.fluxgossip.protocol.context.Counter;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** A writer begins a new history when it cannot continue the current one, at most once in ten seconds. */
class WriterHistoriesTest {

    private static final long PAUSE = 10_000;

    private final TwoCores cores = new TwoCores();

    /** Makes b receive a write in its own history that it never made. */
    private void receiveForgedWrite(NodeId origin, long now) {
        cores.coreB.receive(
                now,
                cores.a,
                TwoCores.push(TwoCores.TOPIC, TwoCores.segment(origin, 0, (now + 1) << Version.COUNTER_BITS, "k")));
    }

    private long historiesBegun() {
        return cores.coreB.counters().get(Counter.HISTORIES_BEGUN);
    }

    private NodeId write(long now) {
        return cores.coreB
                .write(now, TwoCores.TOPIC, Bytes.utf8("own"), Bytes.EMPTY)
                .entry()
                .origin();
    }

    private Entry held(String key) {
        return Objects.requireNonNull(cores.coreB.replica(TwoCores.TOPIC).get(Bytes.utf8(key)));
    }

    @Test
    void forgedWriteMakesNodeRewriteItsEntriesUnderANewOrigin() {
        NodeId first = write(TwoCores.NOW);
        receiveForgedWrite(first, TwoCores.NOW);
        assertThat(historiesBegun()).isOne();
        assertThat(held("own").origin()).isNotEqualTo(first).isEqualTo(write(TwoCores.NOW));
    }

    /** The clock of a peer may be slightly ahead. */
    @Test
    void writeInANewHistorySupersedesTheEntryItReplaces() {
        NodeId own = write(TwoCores.NOW);
        long ahead = (TwoCores.NOW + 5_000) << Version.COUNTER_BITS;
        cores.coreB.receive(
                TwoCores.NOW, cores.a, TwoCores.push(TwoCores.TOPIC, TwoCores.segment(cores.a, 0, ahead, "own")));
        receiveForgedWrite(own, TwoCores.NOW);
        assertThat(historiesBegun()).isOne();
        write(TwoCores.NOW);
        assertThat(held("own").timestamp()).isGreaterThan(ahead);
    }

    @Test
    void forgedWritesBeginAtMostOneHistoryInTenSeconds() {
        receiveForgedWrite(write(TwoCores.NOW), TwoCores.NOW);
        receiveForgedWrite(write(TwoCores.NOW + 1), TwoCores.NOW + PAUSE - 1);
        assertThat(historiesBegun()).isOne();
        receiveForgedWrite(write(TwoCores.NOW + PAUSE), TwoCores.NOW + PAUSE);
        assertThat(historiesBegun()).isEqualTo(2);
    }
}
