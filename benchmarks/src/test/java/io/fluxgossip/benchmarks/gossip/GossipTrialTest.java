package io.fluxgossip.benchmarks.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.benchmarks.jvm.Turns;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks how the reports of nodes become figures and cells. */
class GossipTrialTest {

    private final Observations observations = new Observations(3);

    @Test
    void delayEndsWhenTheLastNodeFirstHasTheUpdate() {
        read("= received 1 7 3000000", "a line of a log", "= written 0 7 1000000", "= received 0 7 9000000");
        assertThat(observations.missing(7)).isOne();
        assertThat(observations.delayMillis(7)).isInfinite();

        read("= received 2 7 5000000");
        assertThat(observations.delayMillis(7)).isEqualTo(4);
    }

    @Test
    void failureIsNoticedWhenEachSurvivorHasRemovedAMember() {
        read("= members 0 3 0", "= members 1 3 0", "= members 2 3 0", "= members 0 2 0");
        assertThat(observations.agreeOn(2)).isFalse();

        read("= members 1 2 0");
        assertThat(observations.agreeOn(2)).isTrue();
        assertThat(observations.removals()).isEqualTo(2);
    }

    @Test
    void tableSaysWhyATimeIsMissing() {
        String tables = GossipTables.of(
                64,
                Map.of(
                        "flux",
                        new Turns(List.of(Map.of(
                                GossipTables.SLOW_MEDIAN, 2.5, GossipTables.BUSY_MEDIAN, GossipTables.SATURATED))),
                        "serf",
                        new Turns(List.of(Map.of(GossipTables.START, Double.POSITIVE_INFINITY)))));

        assertThat(tables)
                .contains("| 5/s: median, ms |")
                .contains("| `flux` | 2.50 | cores saturated |", "| `serf` | not formed in 150 s | not measured |");
    }

    private void read(String... lines) {
        List.of(lines).forEach(observations::read);
    }
}
