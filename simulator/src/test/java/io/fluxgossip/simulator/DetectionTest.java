package io.fluxgossip.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fluxgossip.model.Detection;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.Mode;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.internal.NodeConfig.Selection;
import io.fluxgossip.protocol.context.Effect;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.storm.SampleSize;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Accuracy, latency and cost of failure detection. Tests that set the period use 300 ms. */
@Tag("virtual-time")
class DetectionTest {

    private static final Duration PERIOD = Duration.ofMillis(300);
    private static final Detection PROBING = Detection.probing().every(PERIOD);
    private static final Detection HEARTBEATS = Detection.heartbeats().every(PERIOD);

    /** Number of runs with 50% loss. {@code -Dgossip.seeds=20} selects 20 runs of half an hour each. */
    private static final int SEEDS = Math.min(20, Integer.getInteger("gossip.seeds", 1));

    private static final Duration LONG = Duration.ofMinutes(SEEDS > 1 ? 30 : 5);

    private static final class Cluster implements Observer {
        private final Simulation simulation;
        private final int nodes;
        private final List<Effect.MemberChanged> failures = new ArrayList<>();
        private long exchanges;
        private long notices;
        private NodeId asked = new NodeId("nobody", 0);

        Cluster(long seed, int nodes, Detection detection, Selection selection) {
            this.nodes = nodes;
            this.simulation = new Simulation(seed)
                    .membership(detection)
                    .tune(config -> config.withMaxLinks(nodes).withSelection(selection))
                    .observe(this);
            simulation.network().latency(Duration.ofMillis(1), Duration.ofMillis(20));
            simulation.startAll(NodeNames.of(nodes), TopicConfig.of("t").withMode(Mode.async(Duration.ofSeconds(10))));
            simulation.advance(Duration.ofSeconds(10));
        }

        static Cluster of(long seed, int nodes, Detection detection) {
            return new Cluster(seed, nodes, detection, Selection.SHUFFLED);
        }

        @Override
        public void memberChanged(NodeView node, Effect.MemberChanged changed) {
            if (changed.now().state() == MemberStatus.FAILED) {
                failures.add(changed);
            }
        }

        @Override
        public void sent(NodeView from, NodeId to, Message message) {
            if (message instanceof Message.Exchange) {
                asked = to;
            }
            if (message instanceof Message.Exchange || message instanceof Message.Answer) {
                exchanges++;
            } else {
                notices++;
            }
        }

        void forgetMessages() {
            exchanges = 0;
            notices = 0;
        }

        /** Crashes a node and returns the time until all other nodes report it as failed. */
        Duration kill(String name) {
            Duration start = simulation.time();
            simulation.crash(name);
            boolean all = simulation.runUntil(() -> failures.size() == nodes - 1, Duration.ofMinutes(2));
            assertThat(all).as("all say that %s has failed", name).isTrue();
            assertThat(failures)
                    .as("nobody else has failed")
                    .allMatch(failure -> failure.now().member().name().equals(name));
            return simulation.time().minus(start);
        }
    }

    /** Matches the defaults of JGroups, with which the idle traffic is compared. */
    @ParameterizedTest
    @ValueSource(ints = {5, 32})
    @Tag("long")
    void patientDetectionSuspectsSilentNodeInAMedianOf25To40Seconds(int nodes) {
        List<Duration> after = new ArrayList<>();
        for (int seed = 1; seed <= 20; seed++) {
            AtomicBoolean suspected = new AtomicBoolean();
            Simulation simulation = new Simulation(seed)
                    .membership(Detection.patient())
                    .observe(new Observer() {
                        @Override
                        public void memberChanged(NodeView node, Effect.MemberChanged changed) {
                            suspected.compareAndSet(false, changed.now().state() == MemberStatus.SUSPECTED);
                        }
                    });
            simulation.startAll(NodeNames.of(nodes));
            simulation.advance(Duration.ofMinutes(1));
            assertThat(suspected).isFalse();
            Duration begin = simulation.time();
            simulation.fail(NodeNames.of(nodes).get(1));
            simulation.runUntil(suspected::get, Duration.ofMinutes(5));
            after.add(simulation.time().minus(begin));
        }
        after.sort(null);
        assertThat(after.get(after.size() / 2)).isBetween(Duration.ofSeconds(25), Duration.ofSeconds(40));
    }

    /** Returns the time from a fault until this number of failures is reported, with the default settings. */
    private static Duration untilFailed(
            long seed, int failures, Consumer<Simulation> start, Consumer<Simulation> fault) {
        AtomicInteger failed = new AtomicInteger();
        Simulation simulation = new Simulation(seed).membership(Detection.probing());
        simulation.observe(new Observer() {
            @Override
            public void memberChanged(NodeView node, Effect.MemberChanged changed) {
                failed.addAndGet(changed.now().state() == MemberStatus.FAILED ? 1 : 0);
            }
        });
        start.accept(simulation);
        Duration begin = simulation.time();
        fault.accept(simulation);
        simulation.runUntil(() -> failed.get() == failures, Duration.ofMinutes(1));
        return simulation.time().minus(begin);
    }

    /** Returns the sorted detection times of 40 runs with five nodes that were idle for a minute before the fault. */
    private static List<Duration> untilFailedEverywhere(Consumer<Simulation> fault) {
        List<Duration> times = new ArrayList<>();
        for (int seed = 1; seed <= 40; seed++) {
            Duration rest = Duration.ofMillis(60_000 + 137L * seed);
            times.add(untilFailed(
                    seed,
                    4,
                    simulation -> {
                        simulation.startAll(NodeNames.of(5), TopicConfig.of("t"));
                        simulation.advance(rest);
                    },
                    fault));
        }
        times.sort(null);
        System.err.println("failed everywhere after " + times.get(20) + ", " + times.get(39) + " at most");
        return times;
    }

    @Test
    void killedProcessIsDetectedWithinSevenSeconds() {
        assertThat(untilFailedEverywhere(simulation -> simulation.crash("n00001")))
                .allMatch(time -> time.toMillis() < 7_000);
    }

    @Test
    void killedProcessIsDetectedInAboutTwoSecondsWithFailAfterRefusing() {
        assertThat(untilFailedEverywhere(simulation -> {
                    simulation.living().forEach(node -> node.core().failAfterRefusing(Duration.ofSeconds(1)));
                    simulation.crash("n00001");
                }))
                .allMatch(time -> time.toMillis() < 2_100);
    }

    @Test
    void silentHostIsDetectedAfterAboutTwentySeconds() {
        assertThat(untilFailedEverywhere(simulation -> simulation.fail("n00001")))
                .allMatch(time -> time.toMillis() > 17_000 && time.toMillis() < 24_000);
    }

    /** Many answers are missing, but no node considers itself slow, because the others miss the same answers. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    @Tag("long")
    void thirdOfNodesFallingSilentIsDetectedWithinThirtySeconds(long seed) {
        List<String> names = NodeNames.of(30);
        Duration time = untilFailed(
                seed,
                20 * 10,
                simulation -> {
                    simulation.startAll(names);
                    simulation.advance(Duration.ofMinutes(1));
                },
                simulation -> names.subList(0, 10).forEach(silent -> {
                    simulation.network().assign(silent, 1);
                    simulation.fail(silent);
                }));
        System.err.println("10 of 30 nodes: failed everywhere after " + time);
        assertThat(time).isLessThan(Duration.ofSeconds(30));
    }

    @Test
    void idleNodeStartsOneExchangePerSecond() {
        AtomicInteger messages = new AtomicInteger();
        Simulation simulation = new Simulation(1).membership(Detection.probing());
        simulation.observe(new Observer() {
            @Override
            public void sent(NodeView from, NodeId to, Message message) {
                messages.incrementAndGet();
            }
        });
        simulation.startAll(NodeNames.of(5), TopicConfig.of("t"));
        simulation.advance(Duration.ofMinutes(1));
        messages.set(0);
        simulation.advance(Duration.ofMinutes(10));
        assertThat(messages.get() / 2 / 5).as("exchanges of a node").isBetween(580, 640);
        simulation.node("n00003").put("t", "k", "v");
        messages.set(0);
        simulation.advance(Duration.ofSeconds(5));
        assertThat(messages.get() / 2 / 5).as("while something happens").isGreaterThanOrEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(longs = 1)
    @Execution(ExecutionMode.CONCURRENT)
    @Tag("long")
    void heartbeatsDetectAKilledNodeUnderTenPercentLoss(long seed) {
        Cluster cluster = Cluster.of(seed, 100, HEARTBEATS);
        cluster.simulation.network().loss(0.1);
        cluster.simulation.advance(Duration.ofMinutes(3));
        assertThat(cluster.failures).as("nobody has failed").isEmpty();
        Duration took = cluster.kill("n00042");
        System.err.println("heartbeats, a tenth lost: failed everywhere after " + took);
        assertThat(took).isLessThan(Duration.ofSeconds(40));
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    @Tag("long")
    void sustainedFiftyPercentLossCausesNoFailure() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            Cluster cluster = Cluster.of(seed, 100, PROBING);
            cluster.simulation.network().loss(0.5);
            cluster.simulation.advance(LONG);
            System.err.println(
                    "half lost for " + LONG + ", seed " + seed + ": " + cluster.failures.size() + " failures");
            assertThat(cluster.failures).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    @Execution(ExecutionMode.CONCURRENT)
    @Tag("long")
    void nodeWithHundredfoldLatencyCausesNoFailureOfOtherNodes(long seed) {
        assumeTrue(seed <= SampleSize.of(1, 2));
        Cluster cluster = Cluster.of(seed, 100, PROBING);
        cluster.simulation.network().slow("n00042", 100);
        cluster.simulation.advance(Duration.ofMinutes(5));
        assertThat(cluster.failures)
                .allMatch(failure -> failure.now().member().name().equals("n00042"));
    }

    /** SWIM predicts e / (e - 1) periods if each node probes a uniformly chosen member. */
    @Test
    @Execution(ExecutionMode.CONCURRENT)
    @Tag("long")
    void meanTimeToFirstProbeMatchesSwim() {
        int kills = SampleSize.of(150, 400);
        double sum = 0;
        double squares = 0;
        Cluster cluster = new Cluster(7, 100, PROBING, Selection.UNIFORM);
        NodeId target = cluster.simulation.node("n00042").id();
        for (int i = 0; i < kills; i++) {
            cluster.simulation.advance(PERIOD.dividedBy(7));
            Duration start = cluster.simulation.time();
            cluster.asked = new NodeId("nobody", 0);
            cluster.simulation.runUntil(() -> cluster.asked.equals(target), Duration.ofSeconds(60));
            double periods =
                    Math.ceil((double) cluster.simulation.time().minus(start).toNanos() / PERIOD.toNanos());
            sum += periods;
            squares += periods * periods;
        }
        double mean = sum / kills;
        double error = Math.sqrt((squares / kills - mean * mean) / kills);
        System.err.printf("the first probe comes in period %.3f (s.e. %.3f), literature 1.58%n", mean, error);
        assertThat(mean).isCloseTo(Math.E / (Math.E - 1), within(3.5 * error));
    }

    /** Exchanges take two messages per node and period. A crashed member and lost messages cause additional ones. */
    @ParameterizedTest
    @ValueSource(ints = {20, 100, 300})
    @Execution(ExecutionMode.CONCURRENT)
    @Tag("long")
    void probeTrafficStaysBelowTwoMessagesPerNodeAndPeriod(int nodes) {
        assumeTrue(nodes <= SampleSize.of(100, 300));
        Cluster cluster = Cluster.of(3, nodes, PROBING);
        cluster.simulation.network().loss(0.1);
        cluster.simulation.crash("n00007");
        cluster.forgetMessages();
        cluster.simulation.advance(Duration.ofSeconds(30));
        double perNodeAndPeriod = cluster.notices / 100.0 / (nodes - 1);
        System.err.printf(
                "%d nodes, one killed, a tenth lost: %.2f messages per node and period, and %.2f of exchanges%n",
                nodes, perNodeAndPeriod, cluster.exchanges / 100.0 / (nodes - 1));
        assertThat(perNodeAndPeriod).isLessThan(2);
    }
}
