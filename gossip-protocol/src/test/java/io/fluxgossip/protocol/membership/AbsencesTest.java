package io.fluxgossip.protocol.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.message.Absence;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The values and cells of an absent node are cleaned up after a time, which must not end early on any node. */
class AbsencesTest {

    private static final long MINUTE = 60_000;
    private static final NodeId GONE = new NodeId("gone", 1);
    private static final NodeId PEER = new NodeId("peer", 1);

    private final Absences witness = new Absences();
    private final Absences joiner = new Absences();

    private void queryWitness(long nowMillis) {
        witness.receive(PEER, joiner.takeAbsencesFor(PEER, nowMillis), nowMillis);
        joiner.receive(PEER, witness.takeAbsencesFor(PEER, nowMillis), nowMillis);
    }

    @Test
    void nodeThatSawTheDepartureCountsFromThenWhateverPeersReport() {
        witness.onDeparture(GONE, 100 * MINUTE);
        witness.receive(PEER, List.of(new Absence(GONE, 50 * MINUTE)), 110 * MINUTE);

        assertThat(witness.hasSeenDepartureOf(GONE)).isTrue();
        assertThat(witness.millisUntilAbsentFor(GONE, 60 * MINUTE, 110 * MINUTE))
                .isEqualTo(50 * MINUTE);
    }

    @Test
    void joinerAdoptsTheTimeOfAWitnessButWaitsAMinuteItself() {
        witness.onDeparture(GONE, 100 * MINUTE);
        assertThat(joiner.millisUntilAbsentFor(GONE, 60 * MINUTE, 120 * MINUTE)).isEqualTo(60 * MINUTE);

        queryWitness(120 * MINUTE);

        assertThat(joiner.hasSeenDepartureOf(GONE)).isFalse();
        assertThat(joiner.millisUntilAbsentFor(GONE, 60 * MINUTE, 120 * MINUTE)).isEqualTo(40 * MINUTE);
        assertThat(joiner.millisUntilAbsentFor(GONE, 10 * MINUTE, 120 * MINUTE + 1))
                .isEqualTo(MINUTE - 1);
    }
}
