package io.fluxgossip.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.fluxgossip.model.Exchanges;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.Reconciliation;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.internal.NodeConfig.Selection;
import io.fluxgossip.model.internal.NodeConfig.Timing;
import io.fluxgossip.protocol.context.Effect;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the number of async rounds that one update needs to reach all nodes with the theory of anti-entropy. */
@Tag("long")
@Tag("virtual-time")
class EpidemicTest {

    private static final int SEEDS = 400;
    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final String TOPIC = "t";

    @ParameterizedTest
    @CsvSource({
        "25,  AUTO,      PUSH_PULL, ALIGNED,     0,  4.77",
        "100, AUTO,      PUSH_PULL, ALIGNED,     0,  6.53",
        "100, AUTO,      PUSH_PULL, EXPONENTIAL, 0,  5.13",
        "25,  HANDSHAKE, PULL,      ALIGNED,     0,  7.10",
        "25,  HANDSHAKE, PULL,      ALIGNED,     .1, 8.85",
        "25,  HANDSHAKE, PUSH,      ALIGNED,     0,  8.68",
        "25,  PER_PEER,  PULL,      ALIGNED,     0,  7.10",
        "25,  PER_PEER,  PUSH,      ALIGNED,     0,  8.68",
        "25,  AUTO,      PULL,      ALIGNED,     .1, 8.85"
    })
    void roundsToReachTheLastNodeMatchTheLiterature(
            int nodes, Reconciliation form, Exchanges exchanges, Timing timing, double loss, double expected) {
        TopicConfig topic = TopicConfig.of(TOPIC)
                .withMode(Mode.async(INTERVAL))
                .withReconciliation(form)
                .withExchanges(exchanges);
        double[] rounds = IntStream.range(0, SEEDS)
                .parallel()
                .mapToDouble(seed -> new Run(seed, nodes, topic, timing, loss).rounds())
                .toArray();
        double mean =
                IntStream.range(0, SEEDS).mapToDouble(i -> rounds[i]).average().orElseThrow();
        double squares = IntStream.range(0, SEEDS)
                .mapToDouble(i -> Math.pow(rounds[i] - mean, 2))
                .sum();
        double error = Math.sqrt(squares / (SEEDS - 1) / SEEDS);
        System.err.printf(
                "%d nodes, %s, %s, %s, loss %s: the last one in round %.3f (s.e. %.3f), computed %.2f%n",
                nodes, form, exchanges, timing, loss, mean, error, expected);
        assertThat(mean).isCloseTo(expected, within(3.5 * error + 0.005));
    }

    private static final class Run implements Observer {
        private final Simulation simulation;
        private final Timing timing;
        private final int nodes;
        private int reached;

        Run(long seed, int nodes, TopicConfig topic, Timing timing, double loss) {
            this.timing = timing;
            this.nodes = nodes;
            simulation = new Simulation(seed)
                    .tune(config -> config.withTiming(timing)
                            .withSelection(Selection.UNIFORM)
                            .withMaxLinks(nodes)
                            .withIdleAfter(Duration.ofHours(1)))
                    .observe(this);
            simulation.network().latency(Duration.ofMillis(1)).loss(loss);
            simulation.startAll(NodeNames.of(nodes), topic);
            simulation.advance(INTERVAL.multipliedBy(5));
        }

        /**
         * Returns the rounds until all nodes hold one update. Latency is short, so a round sees the state at its start.
         */
        double rounds() {
            Duration start = simulation.time();
            if (timing == Timing.ALIGNED) {
                long past = simulation.millis() % INTERVAL.toMillis();
                simulation.advance(INTERVAL.minusMillis(past).dividedBy(2));
                start = simulation.time().minusMillis(simulation.millis() % INTERVAL.toMillis());
            }
            simulation.node("n00000").put(TOPIC, "k", "v");
            assertThat(simulation.runUntil(() -> reached == nodes, INTERVAL.multipliedBy(100)))
                    .isTrue();
            double rounds = (double) simulation.time().minus(start).toNanos() / INTERVAL.toNanos();
            return timing == Timing.ALIGNED ? Math.floor(rounds) : rounds;
        }

        @Override
        public void changed(NodeView node, Effect.Changed changed) {
            reached++;
        }
    }
}
