package io.fluxgossip.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Dissemination;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.Topology;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Lost pushes, including the last ones, are detected by gaps and announcements. There are 25 nodes with four neighbours
 * each, 100 ms latency, 10% loss, 50 updates per second from random nodes, and a round every ten seconds.
 */
@Tag("long")
@Tag("virtual-time")
class LossTest {

    private static final int NODES = 25;
    private static final int SEEDS = 20;

    /**
     * Number of runs that may take longer than 2 s, which happens when a push and its announcement are lost to all
     * neighbours. That was so in 7 of 300 runs, so 20 runs exceed this number with a probability of 1%.
     */
    private static final int SLOW_RUNS = 2;

    private static final int UPDATES = 1_000;
    private static final String TOPIC = "t";

    @Test
    void lostPushesAreRepairedByGapsAndAnnouncementsFasterThanByRounds() {
        double patience = 0;
        int slow = 0;
        for (long seed = 1; seed <= SEEDS; seed++) {
            ArrivalRecorder alert = run(seed, true);
            ArrivalRecorder patient = run(seed, false);
            System.err.printf(
                    "a tenth lost: 99 %% within %d ms, the last after %d ms; by rounds alone the last after %d ms%n",
                    alert.millisOf(0.99), alert.millisOf(1), patient.millisOf(1));
            assertThat(alert.millisOf(0.99)).isLessThanOrEqualTo(800);
            assertThat(alert.millisOf(1)).isLessThanOrEqualTo(4_000);
            slow += alert.millisOf(1) > 2_000 ? 1 : 0;
            patience += patient.millisOf(1);
        }
        assertThat(slow).as("runs whose last took more than 2 s").isLessThanOrEqualTo(SLOW_RUNS);
        assertThat(patience / SEEDS).as("by rounds alone about an interval").isBetween(5_000.0, 20_000.0);
    }

    private static ArrivalRecorder run(long seed, boolean alert) {
        Simulation simulation = new Simulation(seed);
        ArrivalRecorder arrivals = ArrivalRecorder.in(simulation);
        simulation.network().latency(Duration.ofMillis(100)).loss(0.1);
        if (!alert) {
            simulation.tune(config -> config.withPulls(false).withAnnounceAfter(Duration.ZERO));
        }
        TopicConfig topic = TopicConfig.of(TOPIC)
                .withMode(Mode.sync().repairEvery(Duration.ofSeconds(10)))
                .withDissemination(Dissemination.flood(Topology.randomRegular(4)));
        List<SimulatedNode> nodes = simulation.startAll(NodeNames.of(NODES), topic);
        simulation.advance(Duration.ofSeconds(10));
        SplittableRandom random = simulation.randomForScenario();
        for (int i = 0; i < UPDATES; i++) {
            nodes.get(random.nextInt(NODES)).put(TOPIC, "k" + i, "v");
            simulation.advance(Duration.ofMillis(20));
        }
        simulation.advance(Duration.ofMinutes(2));
        assertThat(arrivals.count()).isEqualTo(UPDATES * (NODES - 1));
        return arrivals;
    }
}
